/**
 * The server's interface for clients: one class for each gRPC service of etcd's v3 API, which only translates
 * between gRPC and the packages that check and execute requests; and the ports of these services, which also serve
 * plain HTTP.
 */
package io.raftkv.server.api;
