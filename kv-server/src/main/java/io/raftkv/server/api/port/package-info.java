/**
 * The ports for clients: their connections, TLS, and the choice between gRPC and HTTP.
 */
package io.raftkv.server.api.port;
