package io.raftkv.jepsen.process;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.Event;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.history.PlainJson;
import io.raftkv.jepsen.model.UnsuitableEventException;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.node.NodeRequest;
import io.raftkv.jepsen.node.NodeRequest.Reply;
import io.raftkv.jepsen.node.NodeWorkload;
import io.raftkv.jepsen.node.NodeWorkloads;
import io.raftkv.jepsen.report.MessageRow;
import io.raftkv.jepsen.report.Retelling;
import io.raftkv.jepsen.run.ClientProcess;
import io.raftkv.jepsen.run.Examination;
import io.raftkv.jepsen.run.Operations;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.Recorder;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.World;
import io.raftkv.jepsen.system.SystemClient;
import io.raftkv.jepsen.system.SystemDescription;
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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One run of a described system, in real time. The time of its history and logs is 0 when the clients begin. */
final class SystemRun implements World, Retelling {
    /** How long servers that may lag behind have to agree, once they serve again. */
    private static final Duration TO_CONVERGE = ProcessRecovery.LIMIT.dividedBy(3);

    private static final Duration BETWEEN_ROUNDS = Duration.ofMillis(500);
    private static final Duration TIME_TO_SPEAK = Duration.ofSeconds(10);

    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(10);
    private static final int MOST_NAMED = 4;
    private static final String NO_WRITE = "no server has accepted a write";

    private final SystemWorld world;
    private final Plan plan;
    private final Consumer<String> progress;
    private final TempDirectory temp;
    private final NodeWorkload workload;
    private final SystemMachines machines;
    private final SystemServers servers;
    private final SystemFaults faults;
    private final ServerAnswers answers;
    private final ProcessNemesis nemesis;
    private final RunTimer timer = new RunTimer();
    private final TimedLog clientLog = new TimedLog();
    private final Recorder recorder = new Recorder(this::now);

    /** Client {@code i} stays with server {@code i} modulo their number. There is at least one for each server. */
    private final List<AttachedClient> clients = new ArrayList<>();

    private final List<ClientProcess> processes = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Map<Integer, String> serverOfProcess = new ConcurrentHashMap<>();
    private final AtomicLong turns = new AtomicLong();
    private final AtomicReference<@Nullable RuntimeException> failureOfClient = new AtomicReference<>();
    private volatile long begun = System.nanoTime();
    private volatile boolean isOver;
    private boolean hasWrittenAgain;

    /** The servers that answered the latest final reads. */
    private Set<String> answering = Set.of();

    SystemRun(SystemWorld world, Plan plan, Consumer<String> progress, TempDirectory temp) {
        this.world = world;
        this.plan = plan;
        this.progress = progress;
        this.temp = temp;
        TestSpec spec = plan.spec();
        SystemDescription system = world.system();
        this.workload = NodeWorkloads.create(spec, system.program());
        this.machines = new SystemMachines(system, spec.nodes(), world.network(), temp);
        var clocks = new FaketimeClocks();
        boolean setsClocks = plan.schedule().steps().stream().map(Step::fault).anyMatch(SystemFaults::isOfClocks);
        this.servers = new SystemServers(
                system, machines, clocks, setsClocks, spec.seed(), names -> recorder.observed("leaders", names));
        temp.atEnd(servers::close);
        temp.atEnd(timer.executor()::shutdownNow);
        this.faults = new SystemFaults(system, machines.network());
        this.nemesis =
                new ProcessNemesis(servers, machines.network(), clocks, faults, timer.executor(), timer::failedLater);
        for (int number = 0; number < Math.max(spec.clients(), spec.nodes()); number++) {
            ServerLocation server = machines.places().get(number % spec.nodes());
            var client = new AttachedClient(server.name(), () -> connect(server), system.timeout());
            clients.add(client);
            temp.atEnd(client::close);
        }
        this.answers = new ServerAnswers(clients, servers, world.connector() == null);
        temp.atEnd(() -> isOver = true);
    }

    private long now() {
        return System.nanoTime() - begun;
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
    public Plan plan() {
        return plan;
    }

    /** Servers that do not start are no violation, because the description is the likely cause. */
    @Override
    public boolean setUp(List<Finding> findings) {
        for (Step step : plan.schedule().steps()) {
            String objection = nemesis.objection(step.fault());
            if (!objection.isEmpty()) {
                throw new HarnessException(step.nemesis() + " cannot be done here: " + objection);
            }
        }
        progress.accept("starting " + servers.ids().size() + " servers");
        servers.ids().forEach(servers::prepare);
        servers.ids().forEach(servers::restart);
        servers.ids().forEach(id -> requireAtStart(() -> servers.whyNotReady(id)));
        servers.bootstrap();
        requireAtStart(this::whyNoneServes);
        requireAtStart(servers::whyNoLeader);
        return true;
    }

    private void requireAtStart(Supplier<String> objection) {
        String last = await(() -> {
            var exits = servers.unexpectedExits();
            if (!exits.isEmpty()) {
                throw new HarnessException(world.system().file() + ": before any fault, " + exits.getFirst());
            }
            return objection.get();
        });
        if (!last.isEmpty()) {
            throw new HarnessException(
                    world.system().file() + ": " + ProcessRecovery.LIMIT.toSeconds() + " s after the start, " + last);
        }
    }

    /** Waits until nothing is objected, and says now and then what is. Returns the last objection. */
    private String await(Supplier<String> objection) {
        var state = new Object() {
            private String last = "";
            private long speakAt = System.nanoTime() + TIME_TO_SPEAK.toNanos();
        };
        ProcessRecovery.await(() -> {
            state.last = objection.get();
            if (!state.last.isEmpty() && System.nanoTime() - state.speakAt > 0) {
                state.speakAt = System.nanoTime() + 2 * TIME_TO_SPEAK.toNanos();
                progress.accept("still waiting, because " + state.last);
            }
            return state.last.isEmpty();
        });
        return state.last;
    }

    /** Asks all clients at once for something that changes nothing, and is not a part of the history. */
    private String whyNoneServes() {
        var replies = new ConcurrentHashMap<AttachedClient, Reply>();
        clients.stream()
                .map(client -> inBackground(() -> replies.put(client, client.ask(workload.probe()))))
                .toList()
                .forEach(RunTimer::join);
        requireSoundClients();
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

    private Thread inBackground(Runnable work) {
        return Thread.ofPlatform().name("client").daemon().start(() -> {
            try {
                work.run();
            } catch (RuntimeException broken) {
                failureOfClient.compareAndSet(null, broken);
            }
        });
    }

    private void requireSoundClients() {
        RuntimeException failure = failureOfClient.get();
        if (failure != null) {
            throw failure;
        }
    }

    @Override
    public void runClientsAndFaults() {
        TestSpec spec = plan.spec();
        begun = System.nanoTime();
        timer.start(plan.schedule(), step -> {
            try {
                faults.count(step, onHit -> timer.inject(step, nemesis, recorder, onHit));
            } catch (RuntimeException broken) {
                timer.failed("the step '" + step + "' failed: " + broken.getMessage());
            }
        });
        for (int number = 0; number < spec.clients(); number++) {
            int client = number;
            var process = new ClientProcess(recorder, client, Operations.processesPerRound(spec.clients()));
            var random = new SplittableRandom(spec.seed() * 1_000_003 + client);
            processes.add(process);
            Runnable operation = () -> {
                // A deposed leader answers wrongly only in the first moment after a pause, and only a request that is
                // younger
                // than its successor's writes. So readers keep their connections, and ask just before it resumes.
                while (onlyReads(client) && servers.staysPaused(client % spec.nodes() + 1) && !isOver) {
                    ProcessRecovery.pause(BETWEEN_LOOKS);
                }
                perform(clients.get(client), process, next(client, random));
            };
            threads.add(inBackground(
                    () -> ClientThread.pace(spec.rate() / (double) spec.clients(), random, () -> isOver, operation)));
        }
        RunTimer.letPass(spec.time(), turns::get, line -> {
            requireSoundClients();
            progress.accept(line);
        });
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
    public void heal() {
        timer.await(() -> {
            faults.countTraffic();
            nemesis.healAll();
            recorder.healed();
        });
        isOver = true;
        threads.forEach(RunTimer::join);
        requireSoundClients();
    }

    @Override
    public void checkRecovery(List<Finding> findings) {
        progress.accept("everything is healed; waiting for the final reads, " + ProcessRecovery.LIMIT.toSeconds()
                + " s at most");
        // The numbers of these processes follow those of the clients, and never meet them as both count up.
        int round = Operations.processesPerRound(plan.spec().clients());
        int count = plan.spec().nodes();
        var readers = IntStream.range(0, count)
                .mapToObj(i -> new ClientProcess(recorder, plan.spec().clients() + i * round, count * round))
                .toList();
        String objection = await(() -> {
            servers.ids().forEach(servers::restart);
            return servers.ids().stream()
                    .map(servers::whyNotReady)
                    .filter(reason -> !reason.isEmpty())
                    .findFirst()
                    .orElseGet(() -> readFinally(readers));
        });
        findings.add(new Finding("recovery", objection.isEmpty() ? converge(readers) : notRecovered(objection)));
        var exits = servers.unexpectedExits();
        findings.add(new Finding(
                "processes",
                exits.isEmpty()
                        ? new Verdict.Valid("no server ended by itself")
                        : new Verdict.Invalid(exits.getFirst())));
        findings.add(new Finding(SystemWorld.FAULTS, timer.verdict(faults.summary())));
        answers.verdict(answering).ifPresent(verdict -> findings.add(new Finding(SystemWorld.ANSWERS, verdict)));
    }

    /** Repeats the final reads of sets and counters until they are right and confirmed. The checker judges wrong ones. */
    private Verdict converge(List<ClientProcess> readers) {
        var recovered = new Verdict.Valid("the servers were ready again, and a write and the final reads succeeded");
        if (!workload.converges()) {
            return recovered;
        }
        long end = now() + TO_CONVERGE.toNanos();
        while (true) {
            String silence = confirm(readers);
            if (now() >= end) {
                return silence.isEmpty()
                        ? recovered
                        : new Verdict.Invalid("the final reads were right once, but " + silence);
            }
            if (silence.isEmpty() && check() instanceof Verdict.Valid) {
                return recovered;
            }
            ProcessRecovery.pause(BETWEEN_ROUNDS);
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
                : new Verdict.Invalid(
                        ProcessRecovery.LIMIT.toSeconds() + " s after the last fault was healed, " + objection);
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
    public boolean hasStruck(String nemesis) {
        return faults.hasStruck(nemesis);
    }

    @Override
    public long idleClients() {
        return processes.stream().filter(process -> process.began() == 0).count();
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
    public void tearDown(List<Finding> findings) {
        temp.close();
    }

    /** The tester does not understand the messages. */
    @Override
    public List<MessageRow> rows(long from, long to) {
        return List.of();
    }

    @Override
    public Map<String, String> logs() {
        var logs = new LinkedHashMap<String, String>();
        servers.ids()
                .forEach(
                        id -> logs.put(servers.place(id).name(), servers.log(id).text(begun)));
        logs.put("clients", clientLog.text(begun));
        return logs;
    }
}
