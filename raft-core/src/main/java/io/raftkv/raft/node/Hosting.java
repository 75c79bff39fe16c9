package io.raftkv.raft.node;

import io.raftkv.raft.core.Input;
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
                new HostedPacing(new Quiescence(host, raft, core, now), new ProposalBatcher(host, raft)));
    }

    private record HostedPacing(Quiescence quiescence, ProposalBatcher batcher) implements Pacing {

        /** The connections of a host often bring several messages for a group at once, which then share a turn. */
        @Override
        public void messageArrived(Loop loop) {
            loop.takeTurnAfterwards();
        }

        @Override
        public void beginTurn(long now) {
            quiescence.wake(now);
        }

        @Override
        public void notice(Input input, long now) {
            quiescence.notice(input, now);
        }

        @Override
        public boolean quiesces(long now, boolean isBusy) {
            return quiescence.begins(now, isBusy);
        }

        @Override
        public boolean mayHoldBack() {
            return batcher.mayHoldBack();
        }

        @Override
        public boolean holdsBack(long now, int proposals, long bytes) {
            return batcher.holdsBack(now, proposals, bytes);
        }

        @Override
        public long nextDeadline(long ofCore) {
            return batcher.nextDeadline(ofCore);
        }

        @Override
        public void endTurn(long now) {
            batcher.observe(now);
        }
    }
}
