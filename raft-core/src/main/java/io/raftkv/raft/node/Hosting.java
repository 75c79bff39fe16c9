package io.raftkv.raft.node;

import io.raftkv.raft.core.Raft;
import io.raftkv.raft.storage.JournaledLog;
import io.raftkv.raft.storage.RaftStorage;

/** The two parts in which a node with a {@link Host} differs from one without. No other class asks whether there is one. */
record Hosting(DurableLog log, Pacing pacing) {

    static Hosting of(
            Environment environment, RaftStorage storage, Raft raft, ObservedCore core, RaftMetrics metrics, long now) {
        Host host = environment.host();
        if (host == null) {
            return new Hosting(new OwnLog(storage, raft.self(), environment::nanoTime, metrics), Pacing.IMMEDIATE);
        }
        var journaled = JournaledLog.open(environment.disk(), storage);
        return new Hosting(
                new HostedLog(host, storage, journaled, environment::nanoTime, metrics),
                new Quiescence(host, raft, core, now));
    }
}
