package io.raftkv.server.keyspace;

import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Loop;
import java.util.List;

/** This machine's part in running keyspaces: two loops, which run only while the catalog lists a keyspace. */
public final class ControlPlane implements AutoCloseable {

    private final List<Loop> loops;

    private ControlPlane(List<Loop> loops) {
        this.loops = loops;
    }

    /**
     * Begins to follow the catalog. Returns at once.
     *
     * @param environment that of the first keyspace's node, whose clock it must read. Its loops may block
     */
    public static ControlPlane start(
            Environment environment, FirstKeyspace first, LocalReplicas replicas, ControlSettings settings) {
        var loops = List.of(
                new CatalogFollower(environment, first, replicas, settings.failureDomain()).loop(),
                new Controller(environment, first, settings).loop());
        for (Loop loop : loops) {
            first.store().onCatalogChange(loop::wake);
            loop.start();
        }
        return new ControlPlane(loops);
    }

    /**
     * Returns when {@link LocalReplicas} will no longer be called. The replicas keep running; their owner stops them.
     */
    @Override
    public void close() {
        loops.forEach(Loop::close);
    }
}
