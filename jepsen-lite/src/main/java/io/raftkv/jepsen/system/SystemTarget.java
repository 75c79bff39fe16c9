package io.raftkv.jepsen.system;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.model.UnsuitableEventException;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.net.ProcessNetwork;
import io.raftkv.jepsen.node.NodeRequest;
import io.raftkv.jepsen.node.NodeRequest.Reply;
import io.raftkv.jepsen.node.NodeWorkload;
import io.raftkv.jepsen.node.NodeWorkloads;
import io.raftkv.jepsen.os.ClockControl;
import io.raftkv.jepsen.os.FaketimeClocks;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.os.TestedProcess;
import io.raftkv.jepsen.os.TimedLog;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.real.ClientThreads;
import io.raftkv.jepsen.real.ProcessNemesis;
import io.raftkv.jepsen.real.RunContext;
import io.raftkv.jepsen.real.RunTimer;
import io.raftkv.jepsen.real.ServerProcesses;
import io.raftkv.jepsen.real.Target;
import io.raftkv.jepsen.real.TargetFaults;
import io.raftkv.jepsen.run.ClientProcess;
import io.raftkv.jepsen.run.Examination;
import io.raftkv.jepsen.run.Operations;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.Recorder;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The servers of a described system. The time of the history and logs is 0 when the clients begin. */
final class SystemTarget implements Target {
    /** How long servers that may lag behind have to agree, once they serve again. */
    private static final Duration TO_CONVERGE = Poll.LIMIT.dividedBy(3);

    private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(500);

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(10);
    private static final int MOST_NAMED = 4;
    private static final String NO_WRITE = "no server has accepted a write";

    private final SystemWorld world;
    private final Plan plan;
    private final Consumer<String> progress;
    private final NodeWorkload workload;
    private final SystemMachines machines;
    private final SystemServers servers;
    private final ServerAnswers answers;
    private final RunTimer timer;
    private final ClockControl clocks = new FaketimeClocks();
    private final TimedLog clientLog = new TimedLog();
    private final Recorder recorder;

    /** Client {@code i} stays with server {@code i} modulo their number. There is at least one for each server. */
    private final List<AttachedClient> clients = new ArrayList<>();

    private final Map<Integer, String> serverOfProcess = new ConcurrentHashMap<>();
    private final AtomicLong turns = new AtomicLong();
    private boolean hasWrittenAgain;

    /** The servers that answered the latest final reads. */
    private Set<String> answering = Set.of();

    SystemTarget(SystemWorld world, RunContext run) {
        this.world = world;
        this.plan = run.plan();
        this.progress = run.progress();
        this.timer = run.timer();
        this.recorder = run.recorder();
        TempDirectory temp = run.temp();
        TestSpec spec = plan.spec();
        SystemDescription system = world.system();
        this.workload = NodeWorkloads.create(spec, system.program());
        this.machines = new SystemMachines(system, spec.nodes(), world.network(), temp);

        boolean setsClocks = plan.schedule().steps().stream().map(Step::fault).anyMatch(ProcessNemesis::isOfClocks);
        this.servers = new SystemServers(
                system, machines, clocks, setsClocks, spec.seed(), names -> recorder.observed("leaders", names));
        temp.atEnd(servers.table()::close);
        for (int number = 0; number < Math.max(spec.clients(), spec.nodes()); number++) {
            ServerLocation server = machines.places().get(number % spec.nodes());
            var client = new AttachedClient(server.name(), () -> connect(server), system.timeout());
            clients.add(client);
            temp.atEnd(client::close);
        }
        this.answers = new ServerAnswers(clients, servers, world.connector() == null);
    }

    private SystemClient connect(ServerLocation server) throws Exception {
        if (world.connector() != null) {
            return world.connector().connect(machines.forClient(server));
        }
        TestedProcess process = machines.start(world.system().client(), server, false, Map.of(), false);
        clientLog.follow(process.process().getErrorStream(), "of " + server.name() + ": ", line -> {});
        return new ClientProgram(process);
    }

    @Override
    public String name() {
        return SavedRun.SYSTEM;
    }

    @Override
    public ServerProcesses servers() {
        return servers;
    }

    @Override
    public ProcessNetwork network() {
        return machines.network();
    }

    @Override
    public ClockControl clocks() {
        return clocks;
    }

    @Override
    public TargetFaults faults() {
        return new SystemFaults(world.system());
    }

    /** Servers that do not start are no violation, because the description is the likely cause. */
    @Override
    public Verdict launch() {
        progress.accept("starting " + servers.ids().size() + " servers");
        servers.ids().forEach(servers::prepare);
        servers.ids().forEach(servers::restart);
        servers.ids().forEach(id -> requireAtStart(() -> servers.whyNotReady(id)));
        servers.bootstrap();
        requireAtStart(this::whyNoneServes);
        requireAtStart(servers::whyNoLeader);
        timer.reset();
        return new Verdict.Valid("the servers are ready");
    }

    private void requireAtStart(Supplier<String> objection) {
        String last = Poll.untilPasses(
                Poll.LIMIT,
                () -> {
                    var exits = servers.table().crashes();
                    if (!exits.isEmpty()) {
                        throw new HarnessException(world.system().file() + ": before any fault, " + exits.getFirst());
                    }
                    return objection.get();
                },
                progress);
        if (!last.isEmpty()) {
            throw new HarnessException(
                    world.system().file() + ": " + Poll.LIMIT.toSeconds() + " s after the start, " + last);
        }
    }

    /** Asks all clients at once for something that changes nothing, and is not a part of the history. */
    private String whyNoneServes() {
        var replies = new ConcurrentHashMap<AttachedClient, Reply>();
        var threads = new ClientThreads();
        clients.forEach(client -> threads.start(() -> replies.put(client, client.ask(workload.probe()))));
        threads.join();
        if (replies.values().stream().anyMatch(reply -> reply.answer() != null)) {
            return "";
        }
        Exception first =
                Objects.requireNonNull(replies.get(clients.getFirst())).failure();
        return "no client has answered "
                + PlainJson.write(workload.probe().body().fields()) + " with ok; that of n1: "
                + Objects.requireNonNull(first).getMessage()
                + (String.valueOf(first.getMessage()).equals("timed out") ? " (does it flush its output?)" : "")
                + clientLog.end(6);
    }

    @Override
    public Runnable client(int number, ClientProcess process, RandomGenerator random) {
        return () -> {
            // A deposed leader answers wrongly only just after a pause, and only to a request that is younger
            // than its successor's writes. So readers keep their connections, and ask just before it resumes.
            while (onlyReads(number)
                    && servers.table().isPaused(number % plan.spec().nodes() + 1)) {
                Poll.pause(BETWEEN_LOOKS);
            }
            perform(clients.get(number), process, next(number, random));
        };
    }

    @Override
    public Finding faultFinding(Verdict effects) {
        return new Finding(SystemWorld.FAULTS, effects);
    }

    /**
     * At a server that is cut off, each client is soon stuck in a write, and none would see a stale register. So every second client
     * of each server only reads.
     */
    private boolean onlyReads(int client) {
        return client / plan.spec().nodes() % 2 == 1;
    }

    private NodeRequest next(int client, RandomGenerator random) {
        var turn = new NodeWorkload.Turn(client, turns.getAndIncrement(), random);
        synchronized (workload) {
            return onlyReads(client) ? workload.nextOfReader(turn) : workload.next(turn);
        }
    }

    private EventType perform(AttachedClient client, ClientProcess process, NodeRequest request) {
        serverOfProcess.put(process.number(), client.server());
        process.invoke(request);
        Reply reply = answers.ask(client, request);
        return process.complete(reply.answer(), reply.failure());
    }

    @Override
    public void checkRecovery(List<Finding> findings) {
        progress.accept("everything is healed; waiting for the final reads, " + Poll.LIMIT.toSeconds() + " s at most");
        // The numbers of these processes follow those of the clients, and never meet them as both count up.
        int round = Operations.processesPerRound(plan.spec().clients());
        int count = plan.spec().nodes();
        var readers = IntStream.range(0, count)
                .mapToObj(i -> new ClientProcess(recorder, plan.spec().clients() + i * round, count * round))
                .toList();
        String objection = Poll.untilPasses(
                Poll.LIMIT,
                () -> {
                    servers.ids().forEach(servers::restart);
                    return servers.ids().stream()
                            .map(servers::whyNotReady)
                            .filter(reason -> !reason.isEmpty())
                            .findFirst()
                            .orElseGet(() -> readFinally(readers));
                },
                progress);
        findings.add(new Finding("recovery", objection.isEmpty() ? converge(readers) : notRecovered(objection)));

        answers.verdict(answering).ifPresent(verdict -> findings.add(new Finding(SystemWorld.ANSWERS, verdict)));
    }

    /** Repeats the final reads of sets and counters until they are right and confirmed. The checker judges wrong ones. */
    private Verdict converge(List<ClientProcess> readers) {
        var recovered = new Verdict.Valid("the servers were ready again, and a write and the final reads succeeded");
        if (!workload.converges()) {
            return recovered;
        }
        long end = timer.now() + TO_CONVERGE.toNanos();
        while (true) {
            String silence = confirm(readers);
            if (timer.now() >= end) {
                return silence.isEmpty()
                        ? recovered
                        : new Verdict.Invalid("the final reads were right once, but " + silence);
            }
            if (silence.isEmpty() && check() instanceof Verdict.Valid) {
                return recovered;
            }
            Poll.pause(BETWEEN_ROUNDS);
            var unused = readFinally(readers);
        }
    }

    /** Asks again while the answers are right. Returns the reason if it asked and no round was answered, else "". */
    private String confirm(List<ClientProcess> readers) {
        var objections = new ArrayList<String>();
        while (objections.size() < NodeWorkload.CONFIRMATIONS && check() instanceof Verdict.Valid) {
            objections.add(readFinally(readers));
        }
        return objections.isEmpty() || objections.contains("") ? "" : objections.getLast();
    }

    /** If writes never worked, the client is the likely cause, and the faults are not. */
    private Verdict notRecovered(String objection) {
        return !NodeRequest.hasWritten(history()) && objection.startsWith(NO_WRITE)
                ? new Verdict.Unknown("before and after the faults, " + objection + "; see logs/clients.log")
                : new Verdict.Invalid(Poll.LIMIT.toSeconds() + " s after the last fault was healed, " + objection);
    }

    /** Asks each server. One that answers everything is enough, because many systems serve only at their leader. */
    private String readFinally(List<ClientProcess> readers) {
        String silence = whyNoneServes();
        if (!silence.isEmpty()) {
            return silence;
        }
        for (int i = 0; i < readers.size() && !hasWrittenAgain; i++) {
            hasWrittenAgain = perform(clients.get(i), readers.get(i), anyWrite()) == EventType.OK;
        }
        if (!hasWrittenAgain) {
            return NO_WRITE + Examination.lastError(history());
        }
        var answered = new HashSet<String>();
        for (int i = 0; i < readers.size(); i++) {
            if (answersFinalRequests(clients.get(i), readers.get(i))) {
                answered.add(clients.get(i).server());
            }
        }
        if (answered.isEmpty()) {
            return "no server has answered all final reads" + Examination.lastError(history());
        }
        answering = answered;
        return "";
    }

    private boolean answersFinalRequests(AttachedClient client, ClientProcess reader) {
        int tries = 1;
        for (NodeRequest request : workload.finalRequests(client.server())) {
            EventType outcome = EventType.FAIL;
            for (int i = 0; i < tries && outcome == EventType.FAIL; i++) {
                outcome = perform(client, reader, request);
            }
            if (outcome != EventType.OK) {
                return false;
            }
            tries = NodeWorkload.FINAL_TRIES;
        }
        return true;
    }

    private NodeRequest anyWrite() {
        var random = new SplittableRandom(plan.spec().seed() + turns.get());
        synchronized (workload) {
            return workload.anyWrite(() -> new NodeWorkload.Turn(0, turns.getAndIncrement(), random));
        }
    }

    private Verdict check() {
        try {
            return workload.checker().check(history());
        } catch (UnsuitableEventException wrong) {
            throw new HarnessException("an answer of a client does not fit the workload: " + wrong.getMessage(), wrong);
        }
    }

    /** A deposed leader may answer once with old data, and then no more. That read was not final. */
    @Override
    public History history() {
        return new History(recorder.history().events().stream()
                .map(event -> event.function().equals("final-read") && !answering.contains(event.key())
                        ? new Event(
                                event.timeNanos(),
                                event.process(),
                                event.type(),
                                "read",
                                event.key(),
                                event.value(),
                                event.error())
                        : event)
                .toList());
    }

    @Override
    public void judge(Verdict tested, List<Finding> findings) {
        findings.add(new Finding("test", Examination.both(tested, NodeWorkloads.everyKindServed(history()))));
        findings.add(new Finding(workload.checker().name(), withServers(check())));
    }

    /** Says who was asked, and when, because the checkers know only processes and events. */
    private Verdict withServers(Verdict verdict) {
        if (!(verdict instanceof Verdict.Invalid(var explanation, var kinds, var named))) {
            return verdict;
        }
        List<Event> events = history().events();
        String servers = named.stream()
                .map(events::get)
                .filter(event -> event.type() == EventType.OK)
                .limit(MOST_NAMED)
                .map(event -> String.format(
                        Locale.ROOT,
                        "\n  %s answered process %d at %.3f s",
                        serverOfProcess.get(event.process()),
                        event.process(),
                        event.timeNanos() / 1e9))
                .collect(Collectors.joining());
        return new Verdict.Invalid(explanation + servers, kinds, named);
    }

    @Override
    public Map<String, String> logs() {
        var logs = new LinkedHashMap<String, String>();
        servers.ids()
                .forEach(
                        id -> logs.put(servers.place(id).name(), servers.log(id).text(timer.zero())));
        logs.put("clients", clientLog.text(timer.zero()));
        return logs;
    }
}
