package io.raftkv.jepsen.node;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.model.UnsuitableEventException;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.node.internal.Body;
import io.raftkv.jepsen.node.internal.EventQueue;
import io.raftkv.jepsen.node.internal.Node;
import io.raftkv.jepsen.node.internal.NodeFaults;
import io.raftkv.jepsen.node.internal.NodeMessage;
import io.raftkv.jepsen.node.internal.NodeRequest;
import io.raftkv.jepsen.node.internal.NodeWorkload;
import io.raftkv.jepsen.node.internal.NodeWorkloads;
import io.raftkv.jepsen.node.internal.ProtocolViolation;
import io.raftkv.jepsen.node.internal.RequestKinds;
import io.raftkv.jepsen.recovery.Recovery;
import io.raftkv.jepsen.report.MessageRow;
import io.raftkv.jepsen.report.ReplayableWorld;
import io.raftkv.jepsen.run.NodeProgram;
import io.raftkv.jepsen.run.Operations;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.internal.Examination;
import io.raftkv.jepsen.run.internal.Recorder;
import io.raftkv.jepsen.run.internal.Roles;
import io.raftkv.jepsen.run.internal.Rounds;
import io.raftkv.raft.sim.Fault;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One run: the nodes start, clients work while faults happen, everything is healed, and the nodes are asked a last time. */
final class NodeRun implements ReplayableWorld, Node.Context {

    private static final long SECOND = 1_000_000_000;

    private static final int LINES_OF_LOG = 10;

    /** How the runtimes of Go, Rust, Java and JavaScript begin the report of a crash, which a long stack trace follows. */
    private static final Pattern CRASH =
            Pattern.compile("(panic: |fatal error: |thread .* panicked|Exception in thread|\\w*Error: ).*");

    /** The tester's clock may lose one part in so many. */
    private static final int SLIP_SHARE = 5;

    /** How many times longer than planned a run may take, on top of {@link NodeWorld#patience}. */
    private static final int MAX_SLOWDOWN = 10;

    /** The run makes too little progress, for which either the program or the machine may be to blame. */
    private static final class TooSlow extends RuntimeException {
        private static final long serialVersionUID = 1;

        TooSlow(String message) {
            super(message);
        }
    }

    private final long begunAt = System.nanoTime();
    private final Plan plan;
    private final NodeProgram program;
    private final NodeWorld world;
    private final BooleanSupplier isSearchOver;
    private final NodeWorkload workload;
    private final EventQueue events = new EventQueue();
    private final Recorder recorder = new Recorder(events::now);
    private final List<Node> nodes = new CopyOnWriteArrayList<>();
    private final NodeFaults faults;
    private final Roles roles;
    private final NodeNetwork network;
    private final Clients clients;
    private final NodeFiles files;

    private Map<String, String> logs = Map.of();
    private List<Finding> found = List.of();
    private Timing timing = Timing.VIRTUAL;
    private @Nullable Verdict lastVerdict;
    private UnaryOperator<Verdict> withLimit = UnaryOperator.identity();
    private int checkedEvents;
    private long lastMessageId;

    /** Messages between nodes and services, without those for the final writes, which are not in the history. */
    private long messagesOfOperations;

    private long reportedAt = System.nanoTime();

    NodeRun(Plan plan, NodeProgram program, NodeWorld world, BooleanSupplier isSearchOver) {
        this.isSearchOver = isSearchOver;
        this.plan = plan;
        this.program = program;
        this.world = world;
        this.workload = NodeWorkloads.create(plan.spec(), program);
        if (plan.schedule().steps().stream().anyMatch(step -> step.fault() instanceof Fault.PowerLoss)) {
            workload.expectPowerLoss();
        }
        for (int place = 0; place < plan.spec().nodes(); place++) {
            nodes.add(new Node(place + 1L, program.nodeName(place), this));
        }
        this.faults = new NodeFaults(events, nodes, plan.spec().seed(), this::draw, this::cutPower);
        this.roles = new Roles(faults);
        this.network = new NodeNetwork(events, nodes, plan.spec(), program.latency(), faults);
        this.clients = new Clients(plan, workload, nodes, events, network, recorder);
        this.files = new NodeFiles(program.command(), nodes, plan.schedule());
    }

    private boolean cutPower(Node node) {
        workload.afterPowerLoss();
        return files.cutPower(node);
    }

    private void draw(MessageRow row) {
        network.add(row);
    }

    @Override
    public String name() {
        return SavedRun.NODES;
    }

    @Override
    public Plan plan() {
        return plan;
    }

    @Override
    public boolean attempt(Runnable steps, List<Finding> findings) {
        try {
            steps.run();
            return true;
        } catch (TooSlow slow) {
            findings.add(new Finding("test", new Verdict.Unknown(String.valueOf(slow.getMessage()))));
            if (checked() instanceof Verdict.Invalid soFar && !workload.mayHeal(soFar)) {
                findings.add(new Finding(workload.checker().name(), soFar));
            }
        } catch (ProtocolViolation violation) {
            findings.add(new Finding("protocol", verdict(violation)));
        }
        return false;
    }

    @Override
    public void runClientsAndFaults() {
        faults.restart(nodes);
        events.ignorePause();
        runRound(1);
        // A shrunk run may lack writes on purpose.
        boolean isRepeatable = plan.operations() instanceof Operations.All && Rounds.canRepeat(plan.schedule());
        for (int round = 2; round <= Rounds.MAX && isRepeatable && !hasEndangeredWrites(); round++) {
            runRound(round);
        }
    }

    private void runRound(int round) {
        long length = plan.spec().time().toNanos();
        for (Step planned : plan.schedule().steps()) {
            events.at((round - 1) * length + planned.at().toNanos(), () -> {
                Step step = roles.cast(planned);
                recorder.fault(step);
                faults.inject(step);
                faults.effectOf(step).ifPresent(recorder::describeFault);
                events.ignorePause();
            });
        }
        clients.workUntil(round * length);
        if (round == 1) {
            keepWatch();
        }
        runUntil(events.hasPassed(round * length - events.now()));
    }

    private boolean hasEndangeredWrites() {
        return plan.schedule().steps().isEmpty() || NodeRequest.hasWrittenIfAsked(Rounds.untilFaultsEnded(history()));
    }

    private void keepWatch() {
        files.checkLogs();
        if (System.nanoTime() - reportedAt >= 10 * SECOND
                && events.now() < plan.spec().time().toNanos()) {
            reportedAt = System.nanoTime();
            world.progress()
                    .accept("seed " + plan.spec().seed() + ": " + events.now() / SECOND + " s of "
                            + plan.spec().time().toSeconds() + " s");
        }
        events.after(SECOND / 10, this::keepWatch);
    }

    private void runUntil(BooleanSupplier isDone) {
        events.runUntil(
                isDone,
                () -> timing == Timing.REAL || (timing == Timing.IN_STEP && !world.hurries()),
                () -> nodes.forEach(Node::listen));
    }

    @Override
    public void heal() {
        recorder.healed();
        faults.healAll();
        events.ignorePause();
    }

    @Override
    public void checkRecovery(List<Finding> findings) {
        messagesOfOperations = -1;
        var recovery = new Recovery(new NodeProbe(
                program,
                workload,
                nodes,
                clients,
                events,
                this::runUntil,
                recorder,
                this::checked,
                () -> messagesOfOperations = network.betweenServers()));
        Verdict verdict = recovery.check();
        recovery.durability().ifPresent(findings::add);
        withLimit = recovery::withLimit;
        if (messagesOfOperations < 0) {
            messagesOfOperations = network.betweenServers();
        }
        nodes.forEach(Node::listen);
        findings.add(new Finding("recovery", unlessTesterWasSlow(verdict)));
    }

    /** The verdict on the history so far, which is computed once for each length. */
    private Verdict checked() {
        History history = recorder.history();
        if (lastVerdict == null || history.events().size() != checkedEvents) {
            lastVerdict = check(history);
            checkedEvents = history.events().size();
        }
        return lastVerdict;
    }

    private Verdict check(History history) {
        try {
            return workload.checker().check(history);
        } catch (UnsuitableEventException wrong) {
            return new Verdict.Invalid(
                    "an answer does not fit the workload: " + wrong.expected(), Set.of("malformed"), List.of((int)
                            wrong.event()));
        }
    }

    @Override
    public History history() {
        return recorder.history();
    }

    @Override
    public boolean hasStruck(String nemesis) {
        return faults.hasStruck(nemesis);
    }

    @Override
    public long idleClients() {
        return clients.neverBegun();
    }

    @Override
    public void judge(Verdict tested, List<Finding> findings) {
        History history = history();
        long operations = Math.max(1, history.operations().size());
        findings.addFirst(new Finding(
                "protocol",
                new Verdict.Valid(String.format(
                        Locale.ROOT,
                        "the nodes sent each other %d messages, %.1f for each operation",
                        messagesOfOperations,
                        (double) messagesOfOperations / operations))));
        Verdict served = Examination.both(tested, new RequestKinds(history, workload.requiredKinds()).verdict());
        if (!hasEndangeredWrites()) {
            served = NodeRequest.hasWritten(history)
                    ? Rounds.NOTHING_ENDANGERED
                    : Examination.both(served, Rounds.NOTHING_ENDANGERED);
        }
        if (nodes.size() > 1 && workload.isReplicated() && !network.hasSharedAnything()) {
            served = Examination.both(
                    served,
                    new Verdict.Unknown("nothing was replicated: the nodes sent no message to each other or to a"
                            + " service; test a program without replication with --nodes 1"));
        }
        findings.addFirst(new Finding("test", served));
        if (program.availability() > 0) {
            findings.add(new Finding("availability", unlessTesterWasSlow(availability(history))));
        }
        findings.add(new Finding(workload.checker().name(), withLimit.apply(checked())));
    }

    @Override
    public void tearDown(List<Finding> findings) {
        try (files) {
            found = findings;
            logs = files.logs();
        }
    }

    @Override
    public NodeResult runTrace() {
        var result = new TestResult(plan.spec(), plan.schedule(), history(), found);
        var names = LongStream.rangeClosed(1, nodes.size() + 2L)
                .mapToObj(network::nameOf)
                .toList();
        return new NodeResult(result, timing, clients.strays(), network.rows(), names, logs);
    }

    @Override
    public String whyHistoriesDiffer() {
        return timing == Timing.IN_STEP && nodes.stream().anyMatch(Node::hasRaced)
                ? "the nodes only responded to messages, but one with several threads got several at once, so the same seed"
                        + " may give another run"
                : timing.toString();
    }

    @Override
    public List<String> notes() {
        if (history().events().isEmpty()) {
            return List.of();
        }
        var notes = new ArrayList<>(clients.strays());
        if (wasSlow()) {
            notes.add(slowness());
        }
        notes.replaceAll(note -> "note: " + note);
        notes.add("timing: " + whyHistoriesDiffer());
        return List.copyOf(notes);
    }

    /** Whether the tester's clock has fallen so far behind that the nodes' own timers may have run out too early. */
    private boolean wasSlow() {
        return timing == Timing.REAL && events.slip() > Math.max(SECOND, events.now() / SLIP_SHARE);
    }

    private String slowness() {
        return String.format(
                Locale.ROOT,
                "this machine is too slow or too busy: in %.1f s, the tester's clock fell %.1f s behind that of the nodes,"
                        + " so their timers ran out early; lower --rate, or use ticks",
                events.now() / 1e9,
                events.slip() / 1e9);
    }

    /** For checks that a correct program can fail if its timeouts are too short for the delays. */
    private Verdict unlessTesterWasSlow(Verdict verdict) {
        return verdict instanceof Verdict.Invalid && wasSlow()
                ? new Verdict.Unknown(verdict.explanation() + ", but " + slowness())
                : verdict;
    }

    private Verdict availability(History history) {
        var operations = history.operations();
        long served = operations.stream().filter(Clients::wasServed).count();
        String text = served + " of " + operations.size() + " operations were served";
        return served >= program.availability() * operations.size()
                ? new Verdict.Valid(text)
                : new Verdict.Invalid(text + ", less than --availability " + program.availability());
    }

    private Verdict verdict(ProtocolViolation violation) {
        var lines = files.logs().getOrDefault(violation.node(), "").lines().toList();
        int last = Math.max(0, lines.size() - LINES_OF_LOG);
        int crash = IntStream.range(0, lines.size())
                .filter(at -> violation.kind().equals("ended")
                        && CRASH.matcher(lines.get(at)).matches())
                .max()
                .orElse(last);
        String log = lines.stream()
                .skip(Math.min(crash, last))
                .limit(LINES_OF_LOG)
                .map(line ->
                        "\n  " + violation.node() + " logged: " + ProtocolViolation.quote(line.replace("\t", "    ")))
                .collect(Collectors.joining());
        return new Verdict.Invalid(violation.getMessage() + log, Set.of(violation.kind()), List.of());
    }

    @Override
    public EventQueue events() {
        return events;
    }

    @Override
    public ProcessBuilder command(Node node, int start) {
        var random = new SplittableRandom(plan.spec().seed() * 1_000_003 + start * 1_009L + node.id()).split();
        return files.command(node, random.nextInt(1, Integer.MAX_VALUE));
    }

    @Override
    public List<Body> introduction(Node node) {
        var init = Body.of(
                "init",
                "node_id",
                node.name(),
                "node_ids",
                nodes.stream().map(Node::name).toList());
        return Stream.concat(Stream.of(init), workload.introduction().stream()).toList();
    }

    @Override
    public Duration timeout() {
        return world.patience();
    }

    @Override
    public void send(Node node, NodeMessage message) {
        long spent = System.nanoTime() - begunAt;
        long planned = Math.max(events.now(), plan.spec().time().toNanos());
        if (spent - world.patience().toNanos() > MAX_SLOWDOWN * planned
                || (timing == Timing.VIRTUAL && spent > planned && isSearchOver.getAsBoolean())) {
            throw new TooSlow(
                    "the run was given up after " + spent / SECOND + " s, in which it reached second "
                            + events.now() / SECOND + " with " + network.betweenServers()
                            + " messages between nodes and services; look for messages that go round in a circle, or lower --rate");
        }
        network.send(node, message, clients::receive);
    }

    @Override
    public long nextMessageId() {
        return lastMessageId++;
    }

    @Override
    public Timing timing() {
        return timing;
    }

    @Override
    public void need(Timing needed) {
        timing = needed.compareTo(timing) > 0 ? needed : timing;
    }
}
