package io.raftkv.jepsen.junit;

import io.raftkv.jepsen.workload.Command;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.Queryable;
import io.raftkv.raft.session.ClientSessions;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;

/** States with typical mistakes, written by a model, and correct ones that look alike. {@link OwnStatesTest} runs them. */
class StateExamples {

    /** Counts the visits of pages. A command is a page, or its negative to forget it; a question is a page. */
    static class Visits implements InMemoryStateMachine.State<Object>, Queryable<Object> {
        final Map<Long, Long> visits = new HashMap<>();

        @Override
        public Object apply(ByteBuffer command) {
            long page = command.getLong();
            return page < 0 ? Objects.requireNonNullElse(visits.remove(-page), 0L) : visit(page);
        }

        Object visit(long page) {
            return visits.merge(page, 1L, Long::sum);
        }

        @Override
        public Object query(ByteBuffer question) {
            return visits.getOrDefault(question.getLong(), 0L);
        }

        @Override
        public void save(DataOutput out) throws IOException {
            out.writeInt(visits.size());
            for (var page : visits.entrySet()) {
                out.writeLong(page.getKey());
                out.writeLong(page.getValue());
            }
        }

        @Override
        public void load(DataInput in) throws IOException {
            visits.clear();
            read(in);
        }

        void read(DataInput in) throws IOException {
            for (int left = in.readInt(); left > 0; left--) {
                visits.put(in.readLong(), in.readLong());
            }
        }
    }

    static class Stamped extends Visits {
        @Override
        Object visit(long page) {
            visits.put(magnitude(page), Instant.now().getEpochSecond());
            return 0L;
        }
    }

    static class Lottery extends Visits {
        @Override
        Object visit(long page) {
            return visits.merge(page, ThreadLocalRandom.current().nextLong(1_000), Long::sum);
        }
    }

    /** Without equals and hashCode. */
    static final class Visitor {
        final long page;

        Visitor(long page) {
            this.page = page;
        }
    }

    static class FirstOfASet implements InMemoryStateMachine.State<Object> {
        final Set<Visitor> waiting = new HashSet<>();

        @Override
        public Object apply(ByteBuffer command) {
            waiting.add(new Visitor(command.getLong()));
            if (waiting.size() < 5) {
                return 0L;
            }
            Visitor next = waiting.iterator().next();
            waiting.remove(next);
            return next.page;
        }

        @Override
        public void save(DataOutput out) throws IOException {
            out.writeInt(waiting.size());
            for (Visitor visitor : waiting) {
                out.writeLong(visitor.page);
            }
        }

        @Override
        public void load(DataInput in) throws IOException {
            waiting.clear();
            for (int left = in.readInt(); left > 0; left--) {
                waiting.add(new Visitor(in.readLong()));
            }
        }
    }

    /** Its table is larger than that of a map that was loaded, so equal maps iterate in another order. */
    static class Roomy extends Visits {
        private final long startedAt = System.nanoTime();
        private long appliedHere;

        @Override
        Object visit(long page) {
            if (appliedHere++ == 0) {
                LongStream.range(1_000, 2_000).forEach(other -> visits.put(other, startedAt));
                LongStream.range(1_000, 2_000).forEach(visits::remove);
            }
            return super.visit(page);
        }
    }

    static class FirstOfAMap extends Visits {
        @Override
        Object visit(long page) {
            var _ = super.visit(page);
            return visits.keySet().iterator().next();
        }

        @Override
        void read(DataInput in) throws IOException {
            LongStream.range(1_000, 2_000).forEach(other -> visits.put(other, 0L));
            visits.clear();
            super.read(in);
        }
    }

    static class Unsaved extends Visits {
        private long lastPage;

        @Override
        Object visit(long page) {
            lastPage = page;
            return super.visit(page);
        }

        @Override
        public Object query(ByteBuffer question) {
            return lastPage;
        }
    }

    static class Uncleared extends Visits {
        @Override
        public void load(DataInput in) throws IOException {
            read(in);
        }
    }

    /** Answers each question with the sum of all visits, which it computes only after a change. */
    static class Cached extends Visits {
        private long sum = -1;

        @Override
        public Object apply(ByteBuffer command) {
            sum = -1;
            return super.apply(command);
        }

        @Override
        public Object query(ByteBuffer question) {
            if (sum < 0) {
                sum = visits.values().stream().mapToLong(Long::longValue).sum();
            }
            return sum;
        }
    }

    static class ClearedCache extends Cached {
        @Override
        public void load(DataInput in) throws IOException {
            super.load(in);
            super.sum = -1;
        }
    }

    static class SharedResult extends Visits {
        private final List<Object> result = new ArrayList<>();

        @Override
        Object visit(long page) {
            result.clear();
            result.add(super.visit(page));
            return result;
        }
    }

    static class Throwing extends Visits {
        @Override
        Object visit(long page) {
            return 100 / (page - 30) + (Long) super.visit(page);
        }
    }

    static class ShortSave extends Visits {
        @Override
        public void save(DataOutput out) throws IOException {
            out.writeInt(visits.size());
        }
    }

    static class FailingSave extends Visits {
        @Override
        public void save(DataOutput out) {
            throw new UnsupportedOperationException("not yet");
        }
    }

    /** Saves when it was saved, which is no part of its state. */
    static class Dated extends Visits {
        private long savedAt;

        @Override
        public void save(DataOutput out) throws IOException {
            super.save(out);
            out.writeLong(System.nanoTime());
        }

        @Override
        public void load(DataInput in) throws IOException {
            super.load(in);
            savedAt = in.readLong();
        }

        long savedAt() {
            return savedAt;
        }
    }

    /** Diverges in an object that has neither readable fields nor equals. */
    static class Hidden extends Visits {
        private final Random loaded = new Random(0);

        @Override
        public void save(DataOutput out) throws IOException {
            super.save(out);
            out.writeLong(System.nanoTime());
        }

        @Override
        public void load(DataInput in) throws IOException {
            super.load(in);
            loaded.setSeed(in.readLong());
        }
    }

    record Page(long number) {}

    static class LotteryOfRecords extends Lottery {
        @Override
        Object visit(long page) {
            return new Page((Long) super.visit(page));
        }
    }

    static class ThrowingQuery extends Visits {
        @Override
        public Object query(ByteBuffer question) {
            return visits.get(question.getLong()) + 0;
        }
    }

    /** The result of an addition depends on all earlier ones, so each unknown outcome doubles the possible states. */
    static final class Total implements InMemoryStateMachine.State<Object> {
        private long total;

        @Override
        public Object apply(ByteBuffer command) {
            total += command.getLong();
            return total;
        }

        @Override
        public void save(DataOutput out) throws IOException {
            out.writeLong(total);
        }

        @Override
        public void load(DataInput in) throws IOException {
            total = in.readLong();
        }
    }

    static final class Silent implements InMemoryStateMachine.State<ByteBuffer> {
        @Override
        public ByteBuffer apply(ByteBuffer command) {
            return null;
        }

        @Override
        public void save(DataOutput out) {}

        @Override
        public void load(DataInput in) {}
    }

    static final class OfServer extends Visits {
        private final long server;

        OfServer(long server) {
            this.server = server;
        }

        @Override
        Object visit(long page) {
            visits.put(0L, server);
            return super.visit(page);
        }
    }

    private static long magnitude(long page) {
        return Math.abs(page);
    }

    private static Command<Object> visit(RandomGenerator random) {
        long page = 15 * random.nextLong(1, 9) * (random.nextInt(4) == 0 ? -1 : 1);
        return Command.of("visit", page, ByteBuffer.allocate(Long.BYTES).putLong(0, page));
    }

    private static Command<Object> visitOrRead(RandomGenerator random) {
        Command<Object> visit = visit(random);
        return random.nextInt(3) == 0 ? Command.query("read", visit.value(), visit.payload()) : visit;
    }

    static void run(SimulatedTest test, ClientsOf<Object> clients) {
        clients.runAgainstItself(StateExamples::visitOrRead);
        test.runFor(Duration.ofSeconds(6));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void hidden(SimulatedTest test) {
        run(test, test.clientsOfState(Hidden::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void nullInASession(SimulatedTest test) {
        test.clientsOfState(() -> new ClientSessions(new Silent()))
                .runAgainstItself(random -> Command.of("nothing", null, ByteBuffer.allocate(0)));
        test.runFor(Duration.ofSeconds(3));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void clock(SimulatedTest test) {
        run(test, test.clientsOfState(Stamped::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void randomNumbers(SimulatedTest test) {
        run(test, test.clientsOfState(Lottery::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void orderAfterLoad(SimulatedTest test) {
        run(test, test.clientsOfState(FirstOfAMap::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void missingField(SimulatedTest test) {
        run(test, test.clientsOfState(Unsaved::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void unclearedLoad(SimulatedTest test) {
        run(test, test.clientsOfState(Uncleared::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void mutableResult(SimulatedTest test) {
        run(test, test.clientsOfState(SharedResult::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void exception(SimulatedTest test) {
        run(test, test.clientsOfState(Throwing::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void shortSave(SimulatedTest test) {
        run(test, test.clientsOfState(ShortSave::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void failingSave(SimulatedTest test) {
        run(test, test.clientsOfState(FailingSave::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void otherBytes(SimulatedTest test) {
        run(test, test.clientsOfState(Roomy::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void dated(SimulatedTest test) {
        run(test, test.clientsOfState(Dated::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void orderOfASet(SimulatedTest test) {
        test.clientsOfState(FirstOfASet::new).runAgainstItself(StateExamples::visit);
        test.runFor(Duration.ofSeconds(6));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void serverId(SimulatedTest test) {
        run(test, test.clientsOf((server, disk) -> new InMemoryStateMachine<>(disk, new OfServer(server))));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void datedWithOwnEquality(SimulatedTest test) {
        test.clientsOfState(Dated::new)
                .comparing(Dated.class, state -> state.visits)
                .runAgainstItself(StateExamples::visit);
        test.runFor(Duration.ofSeconds(3));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void retriedWithoutSessions(SimulatedTest test) {
        run(test, test.clientsOfState(Visits::new).retrying());
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void unclearedCache(SimulatedTest test) {
        run(test, test.clientsOfState(Cached::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void clearedCache(SimulatedTest test) {
        run(test, test.clientsOfState(ClearedCache::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void partWithoutEquals(SimulatedTest test) {
        run(test, test.clientsOfState(Dated::new).comparing(Dated.class, state -> new Visitor(state.visits.size())));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void partOfAnotherClass(SimulatedTest test) {
        run(test, test.clientsOfState(Visits::new).comparing(String.class, String::length));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void throwingQuery(SimulatedTest test) {
        run(test, test.clientsOfState(ThrowingQuery::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void records(SimulatedTest test) {
        test.clientsOfState(LotteryOfRecords::new)
                .runAgainstItself(random -> Command.of("visit", new Page(0), ByteBuffer.allocate(Long.BYTES)));
        test.runFor(Duration.ofSeconds(3));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void unflipped(SimulatedTest test) {
        test.clientsOfState(Silent::new)
                .runAgainstItself(random ->
                        Command.of("visit", 1, ByteBuffer.allocate(Long.BYTES).putLong(1)));
        test.runFor(Duration.ofSeconds(3));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void manyUnknownOutcomes(SimulatedTest test) {
        test.clientsOfState(Total::new).runAgainstItself(random -> {
            long amount = random.nextInt(99);
            return Command.of("add", amount, ByteBuffer.allocate(Long.BYTES).putLong(0, amount));
        });
        test.nemesis().inject("partition-one+power-loss");
        test.runFor(Duration.ofSeconds(20));
    }
}
