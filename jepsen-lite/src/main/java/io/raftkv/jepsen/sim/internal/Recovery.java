package io.raftkv.jepsen.sim.internal;

import io.raftkv.jepsen.checker.Verdict;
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
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Judges a cluster after its last fault. A majority must be enough, whatever state the faults have left: so one server stays
 * away at first, and the others must serve. Then all members must agree and serve. A service must be prompt, under a leader
 * that stays.
 */
final class Recovery {

    /** The time after the last fault within which all members must agree, and each must serve. */
    static final Duration LIMIT = Duration.ofSeconds(30);

    /** The verdict on a cluster that cannot recover, whatever its servers do. */
    static final Verdict LOST_TOO_MUCH =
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
    private final RandomGenerator random;

    Recovery(Simulation simulation, Servers<?> servers, FaultInjector injector) {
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
        return await(condition, cluster().ids());
    }

    private boolean await(BooleanSupplier condition, List<Long> kept) {
        long end = simulation.now() + LIMIT.toNanos();
        while (!condition.getAsBoolean()) {
            if (simulation.now() >= end) {
                return false;
            }
            simulation.runFor(SUPERVISION);
            kept.stream().map(cluster()::identityOf).distinct().forEach(injector::restart);
        }
        return true;
    }

    /** Whether all servers run, and have applied everything that the only leader has committed. */
    boolean membersAgree() {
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
    boolean hasLostTooMuch() {
        return configuration()
                .map(configuration ->
                        !configuration.isMajority(id -> cluster().ids().contains(id)))
                .orElse(false);
    }

    /** The members according to the latest leader. Removed servers are none. */
    List<Long> members() {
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

    /** Checks that the cluster serves without one server, if it can afford that. Null if it does. */
    Verdict.@Nullable Invalid serviceWithoutOne() {
        var candidates = new ArrayList<>(cluster().ids());
        Collections.shuffle(candidates, random);
        return candidates.stream()
                .filter(this::isDispensable)
                .findFirst()
                .map(this::serviceWithout)
                .orElse(null);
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

    private Verdict.@Nullable Invalid serviceWithout(long absent) {
        Fault fault = failureOf(new Target.Server(absent));
        injector.inject(fault);

        var refusal = serviceOf(
                cluster().ids().stream().filter(id -> id != absent).toList(),
                servers::probe,
                "when everything was healed but '" + fault.text() + "'");
        // A change of members that was still on its way may have begun, and need the server that is absent.
        boolean isEnough = isDispensable(absent);
        injector.healAll();
        servers.heal();
        return isEnough ? refusal : null;
    }

    /** Checks that all members serve. Null if they do. */
    Verdict.@Nullable Invalid service() {
        if (!await(() -> latestLeader().isPresent())) { // an election may have begun since the members agreed
            return invalid(
                    "no service", "there was no leader for " + LIMIT.toSeconds() + " s, with every server running");
        }
        return serviceOf(members(), servers::checkUp, "with every server running");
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

    private Verdict.@Nullable Invalid serviceOf(
            List<Long> all, LongFunction<CompletableFuture<?>> request, String situation) {
        for (long server : all) {
            var service = new Service(server, request);
            if (!await(() -> service.hasAnswered() || !isMember(server), all)) {
                return invalid(
                        "no service",
                        "S" + server + " did not serve within " + LIMIT.toSeconds() + " s, " + situation + ": "
                                + service.refusal + laggardsInLines());
            }
            if (service.isWrong) {
                return invalid(
                        "wrong answer", "S" + server + " answered wrongly, " + situation + ": " + service.refusal);
            }
        }
        List<Long> members = all.stream().filter(this::isMember).toList();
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
            var unused =
                    servers.probe(member).thenRun(() -> progress.took = Duration.ofNanos(simulation.now() - begun));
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
        var unused = await(this::membersAgree); // if they never agree, what they have is compared all the same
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
    String laggardsInLines() {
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
