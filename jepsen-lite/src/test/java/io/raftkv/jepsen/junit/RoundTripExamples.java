package io.raftkv.jepsen.junit;

import io.raftkv.jepsen.junit.StateExamples.Visits;
import java.io.DataOutput;
import java.io.IOException;

/** Model-written states whose {@code load} does not restore everything. {@link OwnStatesTest} runs them. */
class RoundTripExamples {

    /** Saves when it was last changed, and does not load it. So loaded states are equal, although replicas differ. */
    static class ShortLoad extends Visits {
        private long changedAt;

        @Override
        Object visit(long page) {
            changedAt = System.nanoTime();
            return super.visit(page);
        }

        @Override
        public void save(DataOutput out) throws IOException {
            super.save(out);
            out.writeLong(changedAt);
        }
    }

    /** Saves when it was created, for whoever examines the file. */
    static class WithStart extends Visits {
        private final transient long startedAt = System.nanoTime();

        @Override
        public void save(DataOutput out) throws IOException {
            super.save(out);
            out.writeLong(startedAt);
        }
    }

    /** Likewise, when it was saved. */
    static class WithTrailer extends Visits {
        @Override
        public void save(DataOutput out) throws IOException {
            super.save(out);
            out.writeLong(System.nanoTime());
        }
    }

    /** Has a field that is neither saved nor part of any answer. */
    static class Audited extends Visits {
        long total;

        @Override
        Object visit(long page) {
            total++;
            return super.visit(page);
        }
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void shortLoad(SimulatedTest test) {
        StateExamples.run(test, test.clientsOfState(ShortLoad::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void unreadStart(SimulatedTest test) {
        StateExamples.run(test, test.clientsOfState(WithStart::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void unreadTrailer(SimulatedTest test) {
        StateExamples.run(test, test.clientsOfState(WithTrailer::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void unsavedPart(SimulatedTest test) {
        StateExamples.run(test, test.clientsOfState(Audited::new).comparing(Audited.class, state -> state.total));
    }
}
