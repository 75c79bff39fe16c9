/**
 * One replica of a keyspace, from the store to the gRPC services. The first keyspace, the others and the tester's
 * simulation all open it in the same way: {@link io.raftkv.server.replica.Replica#open}.
 */
package io.raftkv.server.replica;
