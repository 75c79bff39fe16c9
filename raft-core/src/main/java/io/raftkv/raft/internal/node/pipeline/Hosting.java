package io.raftkv.raft.internal.node.pipeline;

import io.raftkv.raft.core.Raft;
import io.raftkv.raft.internal.node.interceptor.Pacing;
import io.raftkv.raft.internal.node.interceptor.Quiescence;
import io.raftkv.raft.internal.node.status.ObservedCore;
import io.raftkv.raft.internal.node.status.RaftMetrics;
import io.raftkv.raft.internal.storage.JournaledLog;
import io.raftkv.raft.internal.storage.RaftStorage;
import io.raftkv.raft.node.Environment;
import io.raftkv.raft.node.Host;

/** The two parts in which a node with a {@link Host} differs from one without. No other class asks whether there is one. */
record Hosting(LogFsync log, Pacing pacing) {

    static Hosting of(
            Environment environment, RaftStorage storage, Raft raft, ObservedCore core, RaftMetrics metrics, long now) {
        Host host = environment.host();
        if (host == null) {
            return new Hosting(new DirectFsync(storage, raft.self(), environment::nanoTime, metrics), Pacing.IMMEDIATE);
        }
        var journaled = JournaledLog.open(environment.disk(), storage);
        return new Hosting(
                new JournalFsync(host, storage, journaled, environment::nanoTime, metrics),
                new Quiescence(host, raft, core, now));
    }
}
