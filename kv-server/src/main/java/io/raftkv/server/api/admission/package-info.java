/**
 * The checks that a request passes before its service sees it, as gRPC interceptors: limits, the need for a leader, users
 * and permissions. {@code replica.ReplicaServices} lists them in their order.
 */
package io.raftkv.server.api.admission;
