package io.raftkv.jepsen.node.internal;

import io.raftkv.jepsen.checker.AppendChecker;
import io.raftkv.jepsen.checker.Checker;
import io.raftkv.jepsen.checker.ConsistencyModel;
import io.raftkv.jepsen.checker.CounterChecker;
import io.raftkv.jepsen.checker.DurabilityChecker;
import io.raftkv.jepsen.checker.EchoChecker;
import io.raftkv.jepsen.checker.EventualSetChecker;
import io.raftkv.jepsen.checker.SequentialChecker;
import io.raftkv.jepsen.checker.SetChecker;
import io.raftkv.jepsen.checker.UniqueIdsChecker;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.TestSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The workloads for programs, with Maelstrom's names and messages. */
public final class NodeWorkloads {

    private record Entry(String name, String description, BiFunction<TestSpec, NodeProgram, NodeWorkload> maker) {}

    private static final List<Entry> ALL = List.of(
            new Entry("echo", "each text comes back", (spec, program) -> new Echo()),
            new Entry("unique-ids", "no id is generated twice", (spec, program) -> new UniqueIds()),
            new Entry("broadcast", "every acknowledged message reaches all nodes", Spreading::broadcast),
            new Entry("g-set", "every acknowledged element reaches all nodes", (spec, program) -> Spreading.set()),
            new Entry("g-counter", "all nodes end with the sum of the additions", (spec, program) -> new Counter(0)),
            new Entry("pn-counter", "the same with subtractions", (spec, program) -> new Counter(-5)),
            new Entry("lin-kv", "read, write and cas are linearizable", (spec, program) -> new Registers(program)),
            new Entry(
                    "txn-list-append",
                    "transactions on lists keep a consistency model",
                    (spec, program) -> new Transactions("append", program, new AppendChecker(program.consistency()))),
            new Entry(
                    "txn-rw-register",
                    "transactions on registers keep a consistency model",
                    (spec, program) ->
                            new Transactions("w", program, AppendChecker.ofRegisters(program.consistency()))),
            new Entry(
                    "kafka",
                    "polls of logs with offsets skip, reorder and lose nothing",
                    (spec, program) -> new KafkaWorkload(program)));

    /** Not for programs, because Maelstrom has no messages for them. */
    private static final List<Entry> OF_SYSTEMS = List.of(
            new Entry("set", "additions and reads are linearizable", (spec, program) -> new StrictSet(Spreading.set())),
            new Entry("lock", "no former holder of a lock can write", (spec, program) -> new FencedLockWorkload()));

    private NodeWorkloads() {}

    /** The names, each with one line about what must hold. */
    public static Map<String, String> descriptions() {
        var all = new LinkedHashMap<String, String>();
        ALL.forEach(entry -> all.put(entry.name(), entry.description()));
        return all;
    }

    /**
     * The workload of a test.
     *
     * @throws IllegalArgumentException if there is none of this name
     */
    public static NodeWorkload create(TestSpec spec, NodeProgram program) {
        return Stream.concat(ALL.stream(), OF_SYSTEMS.stream())
                .filter(entry -> entry.name().equals(spec.workload()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no workload '" + spec.workload() + "' for programs, only "
                                + String.join(", ", descriptions().keySet())))
                .maker()
                .apply(spec, program);
    }

    /** A program that refuses one kind of request altogether keeps every rule about it, but has not been tested. */
    public static Verdict everyKindServed(History history) {
        return new RequestKinds(history, List.of()).verdict();
    }

    private static final class Echo implements NodeWorkload {
        @Override
        public NodeRequest next(Turn turn) {
            return echo("Please echo " + turn.number());
        }

        private static NodeRequest echo(String text) {
            return new NodeRequest("echo", null, text, Body.of("echo", "echo", text), answer -> answer.value("echo"));
        }

        @Override
        public List<NodeRequest> finalRequests(String node) {
            return List.of(echo("Goodbye, " + node));
        }

        @Override
        public Checker checker() {
            return new EchoChecker();
        }

        @Override
        public boolean isReplicated() {
            return false;
        }
    }

    private record StrictSet(Spreading requests) implements NodeWorkload {
        @Override
        public NodeRequest next(Turn turn) {
            return requests.next(turn);
        }

        @Override
        public NodeRequest nextOfReader(Turn turn) {
            return requests.read("read", null);
        }

        @Override
        public List<NodeRequest> finalRequests(String node) {
            return List.of(requests.read("read", null));
        }

        @Override
        public Checker checker() {
            return new SetChecker();
        }
    }

    private static final class UniqueIds implements NodeWorkload {
        private static final NodeRequest GENERATE =
                new NodeRequest("generate", null, null, Body.of("generate"), answer -> answer.value("id"));

        @Override
        public NodeRequest next(Turn turn) {
            return GENERATE;
        }

        @Override
        public List<NodeRequest> finalRequests(String node) {
            return List.of(GENERATE);
        }

        @Override
        public Checker checker() {
            return new UniqueIdsChecker();
        }

        @Override
        public boolean isReplicated() {
            return false;
        }
    }

    /** Adds elements with requests of {@code type}, and reads all of them from the field {@code all}. */
    private record Spreading(String type, String element, String all, List<Body> introduction) implements NodeWorkload {

        static Spreading set() {
            return new Spreading("add", "element", "value", List.of());
        }

        static Spreading broadcast(TestSpec spec, NodeProgram program) {
            var neighbours = new HashMap<String, List<String>>();
            for (int node = 0; node < spec.nodes(); node++) {
                var others = program.topology().neighbours(node, spec.nodes());
                neighbours.put(
                        program.nodeName(node),
                        others.stream().map(program::nodeName).toList());
            }
            var topology = Body.of("topology", "topology", neighbours);
            return new Spreading("broadcast", "message", "messages", List.of(topology));
        }

        /** Reads get longer with each addition, so they become rarer in a long run. */
        @Override
        public NodeRequest next(Turn turn) {
            long age = turn.number() / 2_000;
            return turn.random().nextLong(2 + age * age) == 0
                    ? read("read", null)
                    : NodeRequest.of("add", null, turn.number(), Body.of(type, element, turn.number()));
        }

        private NodeRequest read(String function, @Nullable String node) {
            return new NodeRequest(function, node, null, Body.of("read"), answer -> answer.list(all));
        }

        @Override
        public List<NodeRequest> finalRequests(String node) {
            return List.of(read("final-read", node));
        }

        @Override
        public Checker checker() {
            return new EventualSetChecker();
        }

        @Override
        public boolean converges() {
            return true;
        }
    }

    private record Counter(long leastDelta) implements NodeWorkload {
        @Override
        public NodeRequest next(Turn turn) {
            long delta = turn.random().nextLong(leastDelta, 5);
            return turn.random().nextBoolean()
                    ? read("read", null)
                    : NodeRequest.of("add", null, delta, Body.of("add", "delta", delta));
        }

        private static NodeRequest read(String function, @Nullable String node) {
            return new NodeRequest(function, node, null, Body.of("read"), answer -> answer.number("value"));
        }

        @Override
        public List<NodeRequest> finalRequests(String node) {
            return List.of(read("final-read", node));
        }

        @Override
        public Checker checker() {
            return new CounterChecker();
        }

        @Override
        public boolean converges() {
            return true;
        }
    }

    private static final class Registers implements NodeWorkload {
        private static final long VALUES = 5;
        private static final long UNUSED_KEY = Integer.MAX_VALUE;

        private final Keys keys;

        private final boolean isSequential;

        /** The checks of sequential consistency and of power loss need values that are written only once. */
        private boolean hasUniqueValues;

        /** The last such value that was sent to each key, which a cas has a chance to find. */
        private final Map<Long, Long> lastSent = new HashMap<>();

        Registers(NodeProgram program) {
            isSequential = program.consistency() == ConsistencyModel.SEQUENTIAL;
            hasUniqueValues = isSequential;
            keys = new Keys(program, 3, 100);
        }

        @Override
        public void expectPowerLoss() {
            hasUniqueValues = true;
        }

        @Override
        public void afterPowerLoss() {
            keys.retire();
        }

        @Override
        public NodeRequest next(Turn turn) {
            long from = turn.random().nextLong(VALUES);
            long to = turn.random().nextLong(VALUES);
            int kind = turn.random().nextInt(5);
            if (kind < 2) {
                return read(keys.toRead(turn));
            }
            long key = keys.toWrite(turn);
            if (hasUniqueValues) {
                from = lastSent.getOrDefault(key, from);
                to = VALUES + turn.number();
                lastSent.put(key, to);
            }
            return kind < 4 ? write(key, to) : cas(key, from, to);
        }

        private static NodeRequest write(long key, long value) {
            return NodeRequest.of("write", "" + key, value, Body.of("write", "key", key, "value", value));
        }

        private static NodeRequest cas(long key, long from, long to) {
            return NodeRequest.of(
                    "cas", "" + key, List.of(from, to), Body.of("cas", "key", key, "from", from, "to", to));
        }

        @Override
        public NodeRequest nextOfReader(Turn turn) {
            return read(keys.mostWritten(turn));
        }

        private static NodeRequest read(long key) {
            return new NodeRequest(
                    "read", "" + key, null, Body.of("read", "key", key), answer -> answer.value("value"));
        }

        @Override
        public List<NodeRequest> finalRequests(String node) {
            return keys.written().stream().map(Registers::read).toList();
        }

        @Override
        public NodeRequest probe() {
            return read(0);
        }

        @Override
        public Optional<NodeRequest> uncheckedWrite() {
            return Optional.of(write(UNUSED_KEY, 0));
        }

        @Override
        public Checker checker() {
            return isSequential ? new SequentialChecker() : new LinKvChecker();
        }

        @Override
        public Optional<DurabilityChecker.Data> data() {
            return Optional.of(
                    isSequential ? DurabilityChecker.Data.MERGED_REGISTERS : DurabilityChecker.Data.REGISTERS);
        }

        @Override
        public List<String> requiredKinds() {
            return List.of("read", "write", "cas");
        }

        @Override
        public List<NodeRequest> demonstration(String kind, Supplier<Turn> turns) {
            long key = keys.fresh();
            // A compare-and-set that fails must not count against the other kinds.
            return kind.equals("cas")
                    ? List.of(write(key, 1), cas(key, 1, 2), read(key))
                    : List.of(write(key, 1), read(key));
        }

        @Override
        public Duration timeout() {
            return Duration.ofSeconds(1);
        }
    }

    private static final class Transactions implements NodeWorkload {
        private final String write;
        private final int maxLength;
        private final Keys keys;
        private final Checker checker;
        private final ConsistencyModel model;

        Transactions(String write, NodeProgram program, Checker checker) {
            this.write = write;
            this.maxLength = program.maxTxnLength();
            this.keys = new Keys(program, 5, 16);
            this.checker = checker;
            this.model = program.consistency();
        }

        @Override
        public NodeRequest next(Turn turn) {
            var steps = new ArrayList<List<?>>();
            int length = turn.random().nextInt(maxLength) + 1;
            for (int i = 0; i < length; i++) {
                steps.add(
                        turn.random().nextBoolean()
                                ? read(keys.toRead(turn))
                                : List.of(write, keys.toWrite(turn), turn.number() * maxLength + i + 1));
            }
            return request(steps);
        }

        @Override
        public void afterPowerLoss() {
            keys.retire();
        }

        private static List<?> read(long key) {
            return Arrays.asList("r", key, null);
        }

        private static NodeRequest request(List<List<?>> steps) {
            return new NodeRequest("txn", null, steps, Body.of("txn", "txn", steps), answer -> {
                List<?> done = answer.list("txn");
                if (done.size() != steps.size()
                        || !IntStream.range(0, steps.size()).allMatch(i -> isAnswerTo(steps.get(i), done.get(i)))) {
                    throw answer.wrong("txn", "the steps " + PlainJson.write(steps) + " with their reads filled in");
                }
                return done;
            });
        }

        private static boolean isAnswerTo(List<?> step, @Nullable Object done) {
            int fixed = "r".equals(step.getFirst()) ? 2 : 3;
            return done instanceof List<?> parts
                    && parts.size() == 3
                    && parts.subList(0, fixed).equals(step.subList(0, fixed));
        }

        @Override
        public List<NodeRequest> finalRequests(String node) {
            return keys.written().stream()
                    .map(key -> request(List.of(read(key))))
                    .toList();
        }

        @Override
        public NodeRequest probe() {
            return request(List.of(read(0)));
        }

        @Override
        public Checker checker() {
            return checker;
        }

        @Override
        public Optional<DurabilityChecker.Data> data() {
            if (write.equals("append")) {
                return Optional.of(DurabilityChecker.Data.LISTS);
            }
            // The weaker models can be kept by servers that accept writes during a partition, and merge them later.
            return Optional.of(
                    model.compareTo(ConsistencyModel.SNAPSHOT_ISOLATION) < 0
                            ? DurabilityChecker.Data.MERGED_REGISTERS
                            : DurabilityChecker.Data.REGISTERS);
        }

        @Override
        public boolean readsUncommitted() {
            return model == ConsistencyModel.READ_UNCOMMITTED;
        }

        @Override
        public List<String> requiredKinds() {
            return List.of(RequestKinds.WRITING_TXN);
        }
    }
}
