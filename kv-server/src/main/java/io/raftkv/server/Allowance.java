package io.raftkv.server;

import io.micrometer.core.instrument.MeterRegistry;
import io.raftkv.raft.node.Environment;
import io.raftkv.server.watch.WatchMemory;
import java.util.concurrent.Executor;

/**
 * What a machine gives to the replica of one keyspace.
 *
 * @param environment runs its node, and the loops that work for clients
 * @param chores runs the loops that only check something regularly
 * @param readers runs reads of the store
 * @param passwords hashes and checks passwords; rejects work if too much is waiting
 * @param resultBytes limits what is built for clients before their connections can be charged: the responses of one batch
 *     of writes, and the events of one revision. Its watches may take half as much
 * @param uncommittedBytes how much its leader accepts before it is committed
 * @param watches limits the memory of watches, together with those of other keyspaces
 * @param registry receives the meters of its parts
 */
record Allowance(
        Environment environment,
        Environment chores,
        Executor readers,
        Executor passwords,
        long resultBytes,
        long uncommittedBytes,
        WatchMemory watches,
        MeterRegistry registry) {}
