package io.raftkv.jepsen.process;

import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.EventType;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.nemesis.Moment;
import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.run.ClientProcess;
import io.raftkv.jepsen.run.Examination;
import io.raftkv.jepsen.run.Operations;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.Recorder;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.World;
import io.raftkv.jepsen.workload.Attempt;
import io.raftkv.jepsen.workload.GrpcStore;
import io.raftkv.jepsen.workload.JsonStore;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.Workload;
import io.raftkv.jepsen.workload.Workloads;
import io.raftkv.raft.sim.Fault;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** One run with servers as processes, in real time. */
final class ProcessRun implements World {

    private static final Duration BETWEEN_FINAL_READS = Duration.ofMillis(100);

    /** The most servers that can join in addition to those at the start. */
    private static final int NEWCOMERS = 2;

    private final TestSpec spec;
    private final Schedule schedule;
    private final Consumer<String> progress;
    private final TempDirectory temp;
    private final AtomicBoolean keepsLogs;
    private final List<ServerLocation> places;
    private final ProcessNetwork network;
    private final RealServers servers;
    private final ProcessNemesis nemesis;
    private final ProcessRecovery recovery;
    private final MomentPoller moments;
    private final RunTimer timer = new RunTimer();
    private final ScheduledExecutorService executor = timer.executor();
    private final HttpClient http = HttpClient.newHttpClient();
    private final Workload workload;
    private final Recorder recorder;
    private final List<ClientThread> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Set<String> struck = ConcurrentHashMap.newKeySet();
    private final Queue<Step> missedMoments = new ConcurrentLinkedQueue<>();
    private final long begun;

    private ProcessRun(
            Plan plan, ProcessOptions options, Consumer<String> progress, TempDirectory temp, AtomicBoolean keepsLogs) {
        this.spec = plan.spec();
        this.schedule = plan.schedule();
        this.keepsLogs = keepsLogs;
        this.progress = progress;
        this.temp = temp;
        temp.atEnd(http::shutdownNow);
        this.workload = Workloads.create(spec.workload());
        boolean mayGrow = schedule.steps().stream().anyMatch(step -> step.fault() instanceof Fault.Members);
        this.places = options.program() instanceof Program.Running(var endpoints)
                ? ServerLocation.of(endpoints, temp)
                : ServerLocation.onLoopback(spec.nodes() + (mayGrow ? NEWCOMERS : 0), temp);
        this.network = networkOf(options);
        temp.atEnd(network::close);
        var clocks = clocksOf(options);
        var disks = disksOf(options.program());
        this.servers = new RealServers(options, network, clocks, places, spec.nodes(), workload.rootPassword());
        temp.atEnd(servers::close);
        var service = new ProcessServiceFaults(servers, network, executor);
        temp.atEnd(service::endBadClients);
        temp.atEnd(executor::shutdownNow);
        this.nemesis = new ProcessNemesis(
                servers,
                network,
                clocks,
                new EtcdFaults(servers, disks, new MembershipFaults(servers, network, options.program()), service),
                executor,
                timer::failedLater);
        this.recovery = new ProcessRecovery(servers);
        this.moments = momentsOf(places);
        temp.atEnd(moments::close);
        this.begun = System.nanoTime();
        this.recorder = new Recorder(() -> System.nanoTime() - begun);
    }

    /** See {@link ProcessWorld#of}. */
    static ProcessRun open(Plan plan, ProcessOptions options, Consumer<String> progress, boolean onlyLogsOfViolation) {
        String objection = objection(plan.spec().workload(), options.program());
        if (!objection.isEmpty()) {
            throw new HarnessException(objection);
        }
        StaleDirectories.removeAll(Path.of(System.getProperty("java.io.tmpdir")), progress);
        var keepsLogs = new AtomicBoolean(!onlyLogsOfViolation);
        var temp = TempDirectory.open();
        try {
            if (options.logs() != null) {
                temp.keepLogs(options.logs(), keepsLogs::get);
            }
            return new ProcessRun(plan, options, progress, temp, keepsLogs);
        } catch (RuntimeException | Error failed) {
            temp.close();
            throw failed;
        }
    }

    /** The names of the nemeses whose faults are all possible with these servers. Starts no server. */
    static List<String> possibleFaults(ProcessOptions options) {
        try (var temp = TempDirectory.open()) {
            var any = TestSpec.of("register", "none", 1).time(Duration.ofMinutes(10));
            var nemesis =
                    new ProcessRun(Plan.of(any, Schedule.NONE), options, line -> {}, temp, new AtomicBoolean()).nemesis;
            return Stream.concat(Nemeses.all().stream(), Nemeses.ofProcesses().stream())
                    .map(Nemesis::name)
                    .filter(name -> any.nemesis(name).schedule().steps().stream()
                            .allMatch(step -> nemesis.objection(step.fault()).isEmpty()))
                    .toList();
        }
    }

    /** The reason why a workload is impossible with a program; empty if it is possible. */
    static String objection(String name, Program program) {
        Workload workload = Workloads.create(name);
        if (workload.isOnlySimulated()) {
            return "the workload " + name + " runs only with --world sim";
        }
        return workload.needsOwnServer() && program instanceof Program.Foreign
                ? "the workload " + name + " needs this project's server"
                : "";
    }

    private ProcessNetwork networkOf(ProcessOptions options) {
        return switch (options.network()) {
            case PROXY -> new ProxyNetwork(options.program(), places, temp.path());
            case NAMESPACES -> new NamespaceNetwork(places, temp);
        };
    }

    private ClockControl clocksOf(ProcessOptions options) {
        return switch (options.clocks()) {
            case SERVER -> new ServerClocks(options.program(), network, http);
            case FAKETIME -> new FaketimeClocks();
        };
    }

    private MomentPoller momentsOf(List<ServerLocation> places) {
        return new MomentPoller(
                places.stream()
                        .map(place -> new StatusProbe(network.testerAddress(place), http))
                        .toList(),
                broken -> timer.failed("a fault could not wait for its moment: " + broken));
    }

    private SmallDisks disksOf(Program program) {
        boolean areFilled = schedule.steps().stream().anyMatch(step -> step.fault() instanceof Fault.DiskFull);
        return areFilled && SmallDisks.objection(program).isEmpty() ? SmallDisks.make(places, temp) : SmallDisks.NONE;
    }

    @Override
    public String name() {
        return "process";
    }

    @Override
    public Plan plan() {
        return Plan.of(spec, schedule);
    }

    @Override
    public boolean setUp(List<Finding> findings) {
        refuseUnsupported();
        Verdict start = beginTogether();
        if (start instanceof Verdict.Invalid) {
            findings.add(new Finding("start", start));
            return false;
        }
        servers.requireEmptyStore();
        return true;
    }

    private Verdict beginTogether() {
        if (servers.areOurs()) {
            progress.accept("starting " + servers.ids().size() + " servers");
            servers.startFounders();
        }
        progress.accept("waiting for a leader, " + ProcessRecovery.LIMIT.toSeconds() + " s at most");
        Verdict start = recovery.awaitFirstLeader();
        if (start instanceof Verdict.Invalid(var explanation, var kinds, var events) && !servers.areOurs()) {
            throw new HarnessException(explanation);
        }
        progress.accept(start.explanation());
        return start;
    }

    private void refuseUnsupported() {
        for (Step step : schedule.steps()) {
            String objection = step.fault() instanceof Fault.BadClients && workload.rootPassword() != null
                    ? "these clients have no user, and the workload " + spec.workload() + " enables authentication"
                    : nemesis.objection(step.fault());
            if (!objection.isEmpty()) {
                throw new HarnessException(step.nemesis() + " cannot be done here: " + objection);
            }
        }
    }

    @Override
    public void runClientsAndFaults() {
        timer.start(schedule, this::injectInTime);
        for (int number = 0; number < spec.clients(); number++) {
            var client = client(number, places);
            clients.add(client);
            temp.atEnd(client::stop);
            threads.add(Thread.ofPlatform()
                    .name("client-" + number)
                    .daemon()
                    .start(() -> client.keepAsking(spec.rate() / (double) spec.clients())));
        }
        RunTimer.letPass(
                spec.time(),
                () -> clients.stream().mapToLong(ClientThread::began).sum(),
                progress);
    }

    @Override
    public void heal() {
        moments.close();
        timer.await(() -> {
            nemesis.healAll();
            recorder.healed();
        });
        clients.forEach(ClientThread::stop);
        threads.forEach(RunTimer::join);
    }

    @Override
    public void checkRecovery(List<Finding> findings) {
        progress.accept("everything is healed; waiting until all members agree, " + ProcessRecovery.LIMIT.toSeconds()
                + " s at most");
        Verdict verdict = recovery.awaitAgreement();
        findings.add(new Finding("recovery", verdict instanceof Verdict.Valid ? afterFinalReads(verdict) : verdict));
        findings.add(new Finding("same state", recovery.sameState()));
        if (hasDrills() && findings.stream().allMatch(finding -> finding.verdict() instanceof Verdict.Valid)) {
            progress.accept("drills: a keyspace, snapshots, the client library, users and a restore");
            Finding drills = new OperatorDrill(servers, temp).run();
            findings.removeIf(finding -> finding.check().equals(drills.check()));
            findings.add(drills);
        }
        findings.add(new Finding("processes", unexpectedExits()));
        if (servers.program() instanceof Program.RaftKv) {
            findings.add(new Finding(Finding.SERVERS, ServerLogs.withoutExceptions(places)));
        }
        findings.add(new Finding("injection", injection()));
    }

    /** The drills take some seconds and do not depend on the workload, so only one has them, after faults that leave no trace. */
    private boolean hasDrills() {
        return servers.program() instanceof Program.RaftKv
                && network instanceof ProxyNetwork
                && spec.workload().equals("store")
                && spec.nodes() == 3
                && schedule.steps().stream().allMatch(step -> ProcessDraw.OF_REAL_PARTS.contains(step.nemesis()));
    }

    @Override
    public History history() {
        return recorder.history();
    }

    @Override
    public boolean hasStruck(String nemesis) {
        return struck.contains(nemesis);
    }

    @Override
    public long idleClients() {
        return clients.stream().filter(client -> client.began() == 0).count();
    }

    @Override
    public void judge(Verdict tested, List<Finding> findings) {
        History history = history();
        ServerTraces.writeFaults(temp.path(), begun, history);
        findings.add(new Finding("test", tested));
        progress.accept("checking " + history.operations().size() + " operations");
        findings.add(Examination.checked(workload, history));
    }

    @Override
    public void tearDown(List<Finding> findings) {
        keepsLogs.compareAndSet(
                false, findings.stream().anyMatch(finding -> finding.verdict() instanceof Verdict.Invalid));
        temp.close();
    }

    private Verdict afterFinalReads(Verdict recovered) {
        // Removed servers do not count.
        var reader = client(
                spec.clients(), servers.ids().stream().map(servers::place).toList());
        for (Attempt read : workload.finalReads()) {
            long end = System.nanoTime() + ProcessRecovery.LIMIT.toNanos();
            while (reader.attempt(read) != EventType.OK) {
                ProcessRecovery.pause(BETWEEN_FINAL_READS);
                if (System.nanoTime() > end) {
                    return new Verdict.Invalid("a final " + read.function() + " did not succeed within "
                            + ProcessRecovery.LIMIT.toSeconds() + " s, with every server running"
                            + Examination.lastError(history()));
                }
            }
        }
        Verdict service = recovery.everyMemberServes();
        return service instanceof Verdict.Valid ? recovered : service;
    }

    private void injectInTime(Step step) {
        if (step.moment() == Moment.AT_ONCE) {
            inject(step);
            return;
        }
        moments.await(step.moment(), () -> executor.execute(() -> inject(step)), () -> {
            missedMoments.add(step);
            progress.accept("'" + step + "' starts without its moment: no " + step.moment() + " within "
                    + Moment.LONGEST_WAIT.toSeconds() + " s");
            executor.execute(() -> inject(step));
        });
    }

    private void inject(Step step) {
        timer.inject(step, nemesis, recorder, struck::add);
    }

    private ClientThread client(int number, List<ServerLocation> asked) {
        List<Store> stores = asked.stream().map(place -> store(number, place)).toList();
        return new ClientThread(
                number,
                new ClientProcess(recorder, number, Operations.processesPerRound(spec.clients())),
                workload,
                new SplittableRandom(spec.seed() * 1_000_003 + number),
                stores,
                server -> servers.incarnation(asked.get(server).id()));
    }

    private Store store(int client, ServerLocation place) {
        var timeout = Duration.ofNanos(ClientThread.TIMEOUT_NANOS);
        boolean isRaftKv = servers.program() instanceof Program.RaftKv;
        var grpc = GrpcStore.over(channel(client, place), timeout, isRaftKv);
        var address = network.clientAddress(client, place);
        var url = URI.create("http://" + address.getHostString() + ":" + address.getPort());
        return isRaftKv ? grpc.withFrontEnd(new JsonStore(http, url, timeout)) : grpc;
    }

    private ManagedChannel channel(int client, ServerLocation place) {
        var address = network.clientAddress(client, place);
        ManagedChannel channel = NettyChannelBuilder.forAddress(address)
                .usePlaintext()
                .disableServiceConfigLookUp()
                .disableRetry()
                .build();
        temp.atEnd(channel::shutdownNow);
        return channel;
    }

    private Verdict injection() {
        long waiting = schedule.steps().stream()
                .filter(step -> step.moment() != Moment.AT_ONCE)
                .count();
        String missed = missedMoments.size() + " of " + waiting + " faults that waited for a moment started without it";
        return timer.verdict("every fault could be injected" + (waiting == 0 ? "" : "; " + missed));
    }

    private Verdict unexpectedExits() {
        var unexpectedExits = servers.unexpectedExits();
        return unexpectedExits.isEmpty()
                ? new Verdict.Valid("no server ended by itself")
                : new Verdict.Invalid(String.join("\n", unexpectedExits));
    }
}
