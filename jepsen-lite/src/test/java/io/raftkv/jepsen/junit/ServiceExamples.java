package io.raftkv.jepsen.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.determinism.SequentialState;
import io.raftkv.jepsen.determinism.Subject;
import io.raftkv.jepsen.junit.StateExamples.Visits;
import io.raftkv.jepsen.workload.Command;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.InMemoryStateMachine.State;
import io.raftkv.raft.node.OnDiskState;
import io.raftkv.raft.node.Queryable;
import io.raftkv.raft.node.RaftListener;
import io.raftkv.raft.node.VersionedState;
import io.raftkv.raft.service.Leadership;
import io.raftkv.raft.session.ClientSessions;
import io.raftkv.raft.sim.internal.ObservedStateMachine;
import java.io.BufferedOutputStream;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Model-written states on disk, jobs and listeners, with and without bugs. {@link OwnServicesTest} runs them. */
class ServiceExamples {
    static final List<String> HISTORIES = new ArrayList<>();

    /** Correct: the slot of a counter is not saved, and no result shows it. */
    static class Slots implements State<Long> {
        final long[] counts = new long[16];
        final Map<Long, Integer> slots = new HashMap<>();

        long add(long key, long count) {
            return counts[slots.computeIfAbsent(key, same -> slots.size())] += count;
        }

        @Override
        public Long apply(ByteBuffer command) {
            return add(1024 * command.getLong(), 1);
        }

        @Override
        public void save(DataOutput out) throws IOException {
            out.writeInt(slots.size());
            for (var slot : slots.entrySet()) {
                out.writeLong(slot.getKey());
                out.writeLong(counts[slot.getValue()]);
            }
        }

        @Override
        public void load(DataInput in) throws IOException {
            slots.clear();
            Arrays.fill(counts, 0);
            for (int left = in.readInt(); left > 0; left--) {
                add(in.readLong(), in.readLong());
            }
        }
    }

    static class Expiring extends Visits {
        @Override
        Object visit(long page) {
            visits.values().removeIf(count -> Instant.now().getEpochSecond() < count);
            return super.visit(page);
        }
    }

    static class ClockInAField extends Visits {
        private final LongSupplier clock = System::currentTimeMillis;

        @Override
        Object visit(long page) {
            return switch ((int) page) {
                case 1, 1_000 -> 0L;
                default -> clock.getAsLong() > 0 ? super.visit(page) : 0L;
            };
        }
    }

    /** Its value is the length of a file. */
    static class Tally implements OnDiskState<ByteBuffer>, Queryable<ByteBuffer> {
        Path file;
        OutputStream out;
        long value;

        @Override
        public void open(Path directory) throws IOException {
            file = directory.resolve("tally");
            out = new BufferedOutputStream(
                    Files.newOutputStream(file, StandardOpenOption.CREATE, StandardOpenOption.APPEND));
            value = Files.size(file);
        }

        @Override
        public ByteBuffer apply(ByteBuffer command) {
            try {
                out.write(1);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return bytes(++value);
        }

        @Override
        public ByteBuffer query(ByteBuffer question) {
            return bytes(value);
        }

        @Override
        public void checkpoint(Path directory) throws IOException {
            out.flush();
            Files.copy(file, Files.createDirectory(directory).resolve("tally"));
        }

        @Override
        public void close() throws IOException {
            out.close();
        }
    }

    static class Unflushed extends Tally {
        @Override
        public void checkpoint(Path directory) throws IOException {
            Files.copy(file, Files.createDirectory(directory).resolve("tally"));
        }
    }

    static class Linked extends Tally {
        @Override
        public void checkpoint(Path directory) throws IOException {
            out.flush();
            Files.createLink(Files.createDirectory(directory).resolve("tally"), file);
        }
    }

    static class Stale extends Tally {
        @Override
        public void open(Path directory) throws IOException {
            long former = value;
            super.open(directory);
            value += former;
        }
    }

    /** Throws at a token that is smaller than an earlier one. Clients send 0. */
    static class Tokens implements State<ByteBuffer>, Queryable<ByteBuffer> {
        long greatest;

        @Override
        public ByteBuffer apply(ByteBuffer command) {
            long token = command.getLong();
            if (token != 0) {
                assertThat(token).isGreaterThanOrEqualTo(greatest);
                greatest = token;
            }
            return bytes(greatest);
        }

        @Override
        public ByteBuffer query(ByteBuffer question) {
            return bytes(greatest);
        }

        @Override
        public void save(DataOutput out) throws IOException {
            out.writeLong(greatest);
        }

        @Override
        public void load(DataInput in) throws IOException {
            greatest = in.readLong();
        }
    }

    private static ByteBuffer bytes(long number) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
    }

    private static ClientsOf<ByteBuffer> clients(SimulatedTest test, Supplier<State<ByteBuffer>> states) {
        return test.clientsOfState(() -> new ClientSessions(states.get()));
    }

    private static void run(SimulatedTest test, String faults, ClientsOf<ByteBuffer> clients) {
        clients.runAgainstItself(random ->
                random.nextBoolean() ? Command.of("add", null, bytes(0)) : Command.query("read", null, bytes(0)));
        test.nemesis().inject(faults);
        test.runFor(Duration.ofSeconds(faults.equals("none") ? 5 : 20));
    }

    private static void tick(Leadership leader) throws InterruptedException {
        for (; ; leader.sleep(Duration.ofMillis(100))) {
            leader.propose(bytes(leader.fencingToken()));
        }
    }

    @ClusterTest(seeds = 2, shrinkSeconds = 0)
    void otherLayout(SimulatedTest test) {
        test.clientsOfState(Slots::new).runAgainstItself(random -> {
            long key = random.nextInt(16);
            return Command.of("use", key, bytes(key));
        });
        test.runFor(Duration.ofSeconds(10));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void expiring(SimulatedTest test) {
        StateExamples.run(test, test.clientsOfState(Expiring::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void clockInAField(SimulatedTest test) {
        StateExamples.run(test, test.clientsOfState(ClockInAField::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void allowedClock(SimulatedTest test) {
        StateExamples.run(test, test.clientsOfState(Expiring::new).allowingClock());
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void falselyDurable(SimulatedTest test) {
        test.<Long>clientsOf(
                        (server, disk) -> new ObservedStateMachine<>(new InMemoryStateMachine<>(disk, new Slots())) {
                            @Override
                            protected void beforeApply(List<LogEntry> commands) {}

                            @Override
                            public void persist() {}

                            @Override
                            public long durableIndex() {
                                return appliedIndex();
                            }
                        })
                .run(new SequentialState<>(
                        new Subject<>((server, disk) -> new InMemoryStateMachine<>(disk, new Slots())),
                        random -> Command.of("use", null, bytes(0))));
        test.nemesis().inject("power-loss");
        test.runFor(Duration.ofSeconds(30));
    }

    @ClusterTest(seeds = 2, shrinkSeconds = 0)
    void onDisk(SimulatedTest test) {
        run(
                test,
                "partition-one+power-loss",
                clients(test, Tally::new)
                        .comparing(Tally.class, state -> state.value)
                        .whileLeader(ServiceExamples::tick));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void unflushed(SimulatedTest test) {
        run(test, "none", clients(test, Unflushed::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void linked(SimulatedTest test) {
        run(test, "none", clients(test, Linked::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void stale(SimulatedTest test) {
        run(test, "none", clients(test, Stale::new));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void unflushedAtACrash(SimulatedTest test) {
        run(test, "power-loss", clients(test, Unflushed::new).withoutComparing());
    }

    @ClusterTest(seeds = 4, shrinkSeconds = 0)
    void fencedJobs(SimulatedTest test) {
        var told = new TreeSet<Long>();
        var ran = new TreeSet<Long>();
        run(
                test,
                List.of("partition-one", "pause", "kill", "partition-one+power-loss")
                        .get(Math.floorMod(test.seed(), 4)),
                clients(test, Tokens::new)
                        .listener(server -> new RaftListener() {
                            @Override
                            public void becameLeader(long fencingToken) {
                                told.add(fencingToken);
                            }
                        })
                        .whileLeader(leader -> {
                            if (ran.add(leader.fencingToken())) {
                                throw new IOException("the first run of each term fails");
                            }
                            tick(leader);
                        }));

        assertThat(ran).isNotEmpty().isSubsetOf(told);
        HISTORIES.add(test.history().events().toString());
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void sleepingJob(SimulatedTest test) {
        run(test, "none", clients(test, Tokens::new).whileLeader(leader -> Thread.sleep(Duration.ofDays(1))));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void throwingJob(SimulatedTest test) {
        run(
                test,
                "none",
                clients(test, Tokens::new)
                        .whileLeader(leader -> leader.query(bytes(0)).getLong(1)));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void throwingListener(SimulatedTest test) {
        run(test, "none", clients(test, Tokens::new).listener(server -> new RaftListener() {
            @Override
            public void becameLeader(long fencingToken) {
                throw new AssertionError("not me");
            }
        }));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void neverWorkingJob(SimulatedTest test) {
        run(test, "none", clients(test, Tokens::new).whileLeader(leader -> {
            throw new IOException("no such report");
        }));
    }

    /** Adds ten instead of one from this version on. Version 2 saves a longer number. */
    static final class Steps implements VersionedState<Long>, Queryable<Long> {
        private final int maxVersion;
        private final int changedFrom;
        private int version = 1;
        private long value;

        Steps(int maxVersion, int changedFrom) {
            this.maxVersion = maxVersion;
            this.changedFrom = changedFrom;
        }

        @Override
        public int maxVersion() {
            return maxVersion;
        }

        @Override
        public void useVersion(int inForce) {
            version = inForce;
        }

        @Override
        public void migrate(int toVersion) {
            value *= 10;
        }

        @Override
        public Long apply(ByteBuffer command, Context context) {
            value += context.version() >= changedFrom ? 10 : 1;
            return value;
        }

        @Override
        public Long query(ByteBuffer question) {
            return value;
        }

        @Override
        public void save(DataOutput out) throws IOException {
            if (version == 1) {
                out.writeInt((int) value);
            } else {
                out.writeLong(value);
            }
        }

        @Override
        public void load(DataInput in) throws IOException {
            value = version == 1 ? in.readInt() : in.readLong();
        }
    }

    private static void upgrade(SimulatedTest test, int changedFrom, Duration time) {
        test.clientsOfState(() -> new Steps(1, 2))
                .runAgainstItself(random -> random.nextBoolean()
                        ? Command.of("add", 1L, ByteBuffer.allocate(1))
                        : Command.query("read", null, ByteBuffer.allocate(0)));
        test.runFor(Duration.ofSeconds(3));
        test.rollingUpgrade(() -> new Steps(2, changedFrom), time);
    }

    @ClusterTest(seeds = 2, shrinkSeconds = 0)
    void versionedUpgrade(SimulatedTest test) {
        upgrade(test, 2, Duration.ofSeconds(10));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void ruleChangedEarly(SimulatedTest test) {
        upgrade(test, 1, Duration.ofSeconds(10));
    }

    @ClusterTest(seeds = 1, shrinkSeconds = 0)
    void hastyUpgrade(SimulatedTest test) {
        upgrade(test, 2, Duration.ofMillis(10));
    }
}
