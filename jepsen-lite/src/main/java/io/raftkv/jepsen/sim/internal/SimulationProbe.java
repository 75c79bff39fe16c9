package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.history.History;
import io.raftkv.jepsen.recovery.Recovery;
import io.raftkv.jepsen.recovery.RecoveryProbe;
import io.raftkv.jepsen.sim.invariant.LaggingMembers;
import io.raftkv.jepsen.sim.invariant.SmokeCheck;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.FaultInjector;
import io.raftkv.raft.sim.PartitionKind;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reaches a simulated cluster after its last fault. Here a service must also be prompt, under a leader that stays. Random faults
 * take one server out of service.
 */
final class SimulationProbe implements RecoveryProbe {

    /** The clients of the run. */
    interface Clients {
        History history();

        boolean areIdle();

        /** Repeats each final read until it succeeds. Returns the end of a sentence about one that does not, or an empty text. */
        String readFinally(List<Long> members);
    }

    /** The time after the last fault within which all members must agree, and each must serve. */
    static final Duration LIMIT = Duration.ofSeconds(30);

    /** The verdict on a cluster that cannot recover, whatever its servers do. */
    private static final Verdict LOST_TOO_MUCH =
            new Verdict.Unknown("half of the members or more have lost their data, so the cluster cannot recover");

    private static final Duration SUPERVISION = Duration.ofMillis(250);

    /** In a quiet cluster, requests take a few milliseconds. */
    private static final Duration PROMPT = Duration.ofMillis(100);

    private static final Duration BETWEEN_REQUESTS = Duration.ofMillis(300);
    private static final int REQUESTS = 10;

    /** Messages from before the end of the faults may arrive seconds later, and cause elections. */
    private static final int LATE_ELECTIONS = 3;

    private final Simulation simulation;
    private final Servers<?> servers;
    private final FaultInjector injector;
    private final Clients clients;
    private final RandomGenerator random;
    private final List<Service> services = new ArrayList<>();

    /** The server that is out of service; 0 for none. */
    private long absent;

    /** The members when they had settled; empty before. */
    private List<Long> settled = List.of();

    private @Nullable Verdict ofOtherGroups;

    SimulationProbe(Simulation simulation, Servers<?> servers, FaultInjector injector, Clients clients) {
        this.clients = clients;
        this.simulation = simulation;
        this.servers = servers;
        this.injector = injector;
        this.random = simulation.random("recovery");
    }

    /**
     * Lets time pass until a condition holds, and says whether it did within {@link #LIMIT}. A server that stops itself
     * meanwhile, because its disk had failed, is restarted, or rebuilt if its data is damaged.
     */
    boolean await(BooleanSupplier condition) {
        long end = simulation.now() + LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            if (simulation.now() > end) {
                return false;
            }
            pause(SUPERVISION);
        }
        return true;
    }

    /** Performs the whole recovery. A further group that no server could save makes it unknown. */
    Verdict check() {
        Verdict verdict = new Recovery(this).check();
        return verdict instanceof Verdict.Valid && ofOtherGroups != null ? ofOtherGroups : verdict;
    }

    @Override
    public Duty duty() {
        return Duty.PROMISED_BY_ALL;
    }

    @Override
    public Limits limits() {
        return new Limits(LIMIT, LIMIT, SUPERVISION);
    }

    @Override
    public long now() {
        return simulation.now();
    }

    @Override
    public void pause(Duration time) {
        simulation.runFor(time);
        cluster().ids().stream()
                .filter(id -> id != cluster().identityOf(absent))
                .forEach(injector::restart);
    }

    @Override
    public History history() {
        return clients.history();
    }

    @Override
    public List<String> servers() {
        return namesOf(configuration().isPresent() ? members() : settled);
    }

    private static List<String> namesOf(List<Long> ids) {
        return ids.stream().map(id -> new Target.Server(id).toString()).toList();
    }

    @Override
    public String whyUnsettled() {
        return clients.areIdle() && membersAgree()
                ? ""
                : "the members had not agreed on a leader and one log; leaders: "
                        + cluster().leaders();
    }

    @Override
    public Optional<Verdict> afterSettling() {
        settled = members();
        ofOtherGroups = servers.settle(this::await);
        return Optional.ofNullable(ofOtherGroups).filter(Verdict.Invalid.class::isInstance);
    }

    @Override
    public Reads readFinally() {
        String error = clients.readFinally(settled);
        return new Reads(error.isEmpty() ? Set.copyOf(servers()) : Set.of(), error);
    }

    @Override
    public Optional<Verdict> excuse(String failure) {
        return absent == 0 && settled.isEmpty() && hasLostTooMuch() ? Optional.of(LOST_TOO_MUCH) : Optional.empty();
    }

    /** Whether all servers run, and have applied everything that the only leader has committed. */
    private boolean membersAgree() {
        var cluster = cluster();
        if (cluster.leaders().size() != 1 || !cluster.ids().stream().allMatch(cluster::isRunning)) {
            return false;
        }
        long committed = cluster.node(cluster.leaders().getFirst()).raft().log().commitIndex();
        return cluster.ids().containsAll(members()) // otherwise a rebuilt server has not taken its place yet
                && members().stream().allMatch(id -> {
                    var status = cluster.node(id).status();
                    return status.appliedIndex() == committed && status.lastLogIndex() == committed;
                });
    }

    /**
     * Whether half of the voters or more have lost their data. A change of members that was asked for before the damage can
     * leave so few that only force would help.
     */
    private boolean hasLostTooMuch() {
        return configuration()
                .map(configuration ->
                        !configuration.isMajority(id -> cluster().ids().contains(id)))
                .orElse(false);
    }

    /** The members according to the latest leader. Removed servers are none. */
    private List<Long> members() {
        return configuration()
                .map(configuration -> List.copyOf(configuration.members()))
                .orElseThrow();
    }

    /** A former leader may not know yet that it was deposed. */
    private Optional<Long> latestLeader() {
        return cluster().leaders().stream().max(Comparator.comparingLong(this::termOf));
    }

    private Optional<Configuration> configuration() {
        return latestLeader().map(leader -> cluster().node(leader).raft().configuration());
    }

    @Override
    public Optional<Outage> beginOutage() {
        var candidates = new ArrayList<>(cluster().ids());
        Collections.shuffle(candidates, random);
        return candidates.stream().filter(this::isDispensable).findFirst().map(this::takeOut);
    }

    /** Whether the others are a majority in each configuration that a server uses, and have all their data. */
    private boolean isDispensable(long server) {
        var cluster = cluster();
        return cluster.ids().stream().noneMatch(cluster::isDamaged)
                && cluster.ids().stream()
                        .filter(cluster::isRunning)
                        .map(id -> cluster.node(id).raft().configuration())
                        .filter(configuration -> !configuration.voters().isEmpty()) // a new server knows none yet
                        .allMatch(configuration -> configuration.isMajority(
                                id -> id != server && cluster.ids().contains(id)));
    }

    private Outage takeOut(long server) {
        absent = server;
        Fault fault = failureOf(new Target.Server(server));
        injector.inject(fault);
        return new Outage(
                namesOf(cluster().ids().stream().filter(id -> id != server).toList()),
                "when everything was healed but '" + fault.text() + "'");
    }

    @Override
    public boolean endOutage() {
        // A change of members that was still on its way may have begun, and need the server that is absent.
        boolean isEnough = isDispensable(absent);
        absent = 0;
        services.clear();
        injector.healAll();
        servers.heal();
        return isEnough;
    }

    @Override
    public Supplier<String> writeTo(String name) {
        long server = Target.parseServer(name);
        var service = new Service(server, absent == 0 ? servers::checkUp : servers::probe);
        services.add(service);
        return () -> service.hasAnswered() || !isMember(server) ? "" : service.refusal;
    }

    private Fault failureOf(Target target) {
        List<Target> first = List.of(target);
        return switch (random.nextInt(5)) {
            case 0 -> new Fault.Kill(target);
            case 1 -> new Fault.Pause(target);
            case 2 -> new Fault.Partition(PartitionKind.PARTITION_ONE, first);
            case 3 -> new Fault.Partition(PartitionKind.ONE_WAY_MUTE, first);
            default ->
                new Fault.Partition(usesPreVote() ? PartitionKind.ONE_WAY_DEAF : PartitionKind.PARTITION_ONE, first);
        };
    }

    /** Without pre-vote, a server that hears nothing can win the votes of the others for ever, and never lead (D 9.6). */
    private boolean usesPreVote() {
        return cluster().ids().stream()
                .filter(cluster()::isRunning)
                .allMatch(id -> cluster().node(id).raft().config().elections() == RaftConfig.Elections.WITH_PRE_VOTE);
    }

    @Override
    public Optional<Verdict> judgeService(List<String> names, String situation) {
        return services.stream()
                .filter(service -> service.isWrong)
                .findFirst()
                .<Verdict>map(service -> invalid(
                        "wrong answer",
                        "S" + service.server + " answered wrongly, " + situation + ": " + service.refusal))
                .or(() -> Optional.ofNullable(promptnessOf(
                        names.stream()
                                .map(Target::parseServer)
                                .filter(this::isMember)
                                .toList(),
                        situation)));
    }

    private Verdict.@Nullable Invalid promptnessOf(List<Long> members, String situation) {
        if (members.isEmpty()) {
            return null; // the absent server is the whole cluster
        }
        var times = new ArrayList<Duration>();
        for (int elections = 0; times.isEmpty(); elections++) {
            var before = configuration();
            long term = highestTerm(members);
            for (int i = 0; i < REQUESTS; i++) {
                times.add(timeOfRequest(members.get(i % members.size())));
            }
            var after = configuration();
            if (before.isPresent() && after.isPresent() && !after.equals(before)) {
                return null; // members are still changing, so leaders may, too
            }
            if (highestTerm(members) != term) {
                times.clear();
                if (elections == LATE_ELECTIONS) {
                    return invalid(
                            "no lasting leader", "a quiet cluster had one election after the other, " + situation);
                }
            }
        }
        Duration median = times.stream().sorted().toList().get(REQUESTS / 2);
        return median.compareTo(PROMPT) <= 0
                ? null
                : invalid(
                        "slow service",
                        "half of the requests to a quiet cluster took " + median.toMillis() + " ms or more, "
                                + situation);
    }

    /** Whether a server is a member as far as the leader knows. */
    private boolean isMember(long server) {
        return configuration()
                .map(configuration -> configuration.members().contains(server))
                .orElse(true);
    }

    /** Sends a request and lets a fixed time pass. */
    private Duration timeOfRequest(long member) {
        long begun = simulation.now();
        var progress = new Object() {
            private Duration took = BETWEEN_REQUESTS;
        };
        if (cluster().isRunning(member)) {
            var _ = servers.probe(member).thenRun(() -> progress.took = Duration.ofNanos(simulation.now() - begun));
        }
        simulation.runFor(BETWEEN_REQUESTS);
        return progress.took;
    }

    private long highestTerm(List<Long> members) {
        return members.stream()
                .filter(cluster()::isRunning)
                .mapToLong(this::termOf)
                .max()
                .orElse(0);
    }

    private long termOf(long server) {
        return cluster().node(server).status().term();
    }

    /** Repeats a request to a server until it succeeds or the answer is wrong. */
    private final class Service {
        private static final String NOT_RUNNING = "it does not run";

        private final long server;
        private final LongFunction<CompletableFuture<?>> request;
        private CompletableFuture<?> answer = CompletableFuture.failedFuture(new NotDoneException(NOT_RUNNING));
        private String refusal = "it did not answer";
        private boolean isWrong;

        /** The start of the server that has received the request. A server that stops answers nothing. */
        private @Nullable RaftNode<?> asked;

        Service(long server, LongFunction<CompletableFuture<?>> request) {
            this.server = server;
            this.request = request;
        }

        boolean hasAnswered() {
            if (answer.state() == Future.State.SUCCESS) {
                return true;
            }
            if (answer.state() == Future.State.FAILED) {
                refusal = String.valueOf(answer.exceptionNow().getMessage());
                isWrong = answer.exceptionNow() instanceof SmokeCheck.WrongAnswerException;
                asked = null;
            }
            if (isWrong) {
                return true;
            }
            var running = cluster().isRunning(server) ? cluster().node(server) : null;
            if (running != null && !running.equals(asked)) {
                asked = running;
                refusal = refusal.equals(NOT_RUNNING) ? "it did not answer" : refusal;
                answer = request.apply(server);
            }
            return false;
        }
    }

    /**
     * Checks that all members reach the same state. A request whose client has stopped waiting may still arrive during
     * the final reads, so one member can apply it earlier than another.
     */
    Verdict sameState() {
        var _ = await(this::membersAgree); // if they never agree, what they have is compared all the same
        if (cluster().leaders().size() != 1) {
            return new Verdict.Unknown("there is no leader, so the members are unknown");
        }
        if (hasLostTooMuch()) {
            return LOST_TOO_MUCH;
        }
        List<String> laggards = laggards();
        if (!laggards.isEmpty()) {
            return invalid("behind", String.join("\n  ", laggards));
        }
        return servers.compare(members());
    }

    /** A further line of an explanation for each member that is behind the latest leader, with what it waits for. */
    @Override
    public String details() {
        return laggards().stream().map(laggard -> "\n  " + laggard).collect(Collectors.joining());
    }

    private List<String> laggards() {
        return latestLeader()
                .map(leader -> LaggingMembers.of(cluster(), leader))
                .orElse(List.of());
    }

    private SimulatedCluster<?> cluster() {
        return servers.cluster();
    }

    private static Verdict.Invalid invalid(String kind, String explanation) {
        return new Verdict.Invalid(explanation, Set.of(kind), List.of());
    }
}
