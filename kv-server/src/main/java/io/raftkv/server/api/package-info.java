/**
 * One class for each gRPC service of etcd's v3 API, which only translates between gRPC and the packages that check and
 * execute requests.
 */
package io.raftkv.server.api;
