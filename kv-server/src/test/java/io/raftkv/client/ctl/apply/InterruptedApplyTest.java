package io.raftkv.client.ctl.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.Member;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.sim.SimulatedCluster;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.raft.sim.Trace;
import io.raftkv.server.state.KvResult;
import io.raftkv.server.state.KvStateMachine;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;

/**
 * Changes the members of a simulated cluster. Runs are killed before a request, while it is under way, or after it; leaders
 * are lost meanwhile, a member may be down for good, and new servers start late.
 */
@Tag("slow")
class InterruptedApplyTest {
    private static final int MACHINES = 7;
    private static final Duration PAUSE = Duration.ofMillis(500);

    /** Ends a run as a signal would. */
    private static final class Killed extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    @Property(tries = 50)
    void runThatIsInterruptedAnywhereAndRepeatedEndsAsDeclared(@ForAll long seed) throws InterruptedException {
        var cluster = new Simulated(seed);
        var declared = cluster.drawDeclaration();

        List<String> left = List.of("not run");
        for (int runs = 0; runs < 300 && !left.isEmpty(); runs++) {
            try {
                left = cluster.apply(declared).run(cluster.timeout());
            } catch (Killed killed) {
                cluster.simulation.runFor(Duration.ofMillis(cluster.random.nextLong(1_000)));
            }
        }

        assertThat(left).isEmpty();
        cluster.isCalm = true;
        cluster.simulation.runFor(Duration.ofSeconds(10));
        assertThat(cluster.list().stream()
                        .map(member -> new Declaration.Server(member.name(), member.peerUrls(), member.role())))
                .containsExactlyInAnyOrderElementsOf(declared);
        assertThat(cluster.fewestVoters).isGreaterThanOrEqualTo(Math.min(cluster.initialMembers, voters(declared)));
        var again = cluster.apply(declared);
        assertThat(again.run(cluster.timeout())).isEmpty();
        assertThat(again.changes()).isZero();
    }

    private static int voters(List<Declaration.Server> declared) {
        return (int) declared.stream()
                .filter(server -> server.role() == Member.Role.VOTER)
                .count();
    }

    /** Machine {@code n} is the member with the id {@code n} and the name {@code Sn}. */
    private static final class Simulated implements MemberPlan.Members {
        final Simulation simulation;
        final RandomGenerator random;
        final int initialMembers;
        final SimulatedCluster<KvResult> servers;
        final Set<Long> started = new HashSet<>();
        final long dead;
        int fewestVoters = MACHINES;
        boolean isCalm;

        Simulated(long seed) {
            simulation = new Simulation(seed);
            random = simulation.random("apply");
            initialMembers = random.nextInt(1, 6);
            servers = new SimulatedCluster<>(
                    simulation,
                    initialMembers,
                    new Trace(0),
                    (id, disk) -> new KvStateMachine(new MvccStore(new MemoryStore()), simulation.random("snapshots")));
            started.addAll(servers.ids());
            dead = initialMembers >= 3 && random.nextBoolean() ? random.nextLong(2, initialMembers + 1L) : 0;
            if (dead > 0) {
                servers.kill(dead);
            }
        }

        /** Keeps the first founder, and never the dead one. */
        List<Declaration.Server> drawDeclaration() {
            return LongStream.rangeClosed(1, MACHINES)
                    .filter(id -> id == 1 || (id != dead && random.nextBoolean()))
                    .mapToObj(id -> new Declaration.Server(
                            "S" + id,
                            List.of(url(id)),
                            id > initialMembers && random.nextInt(4) == 0 ? Member.Role.LEARNER : Member.Role.VOTER))
                    .toList();
        }

        Reconciler apply(List<Declaration.Server> declared) {
            return new Reconciler(() -> MemberPlan.of(declared, this), line -> {});
        }

        Reconciler.WaitPolicy timeout() {
            var pauses = new AtomicInteger();
            return () -> {
                simulation.runFor(PAUSE);
                return pauses.incrementAndGet() < 20;
            };
        }

        @Override
        public List<Member> list() {
            var leader = leader();
            await(leader.read());
            Configuration now = leader.status().configuration();
            fewestVoters = Math.min(fewestVoters, now.voters().size());
            var members = new ArrayList<Member>();
            for (long id : now.members()) {
                if (!started.contains(id) && random.nextInt(3) == 0) {
                    servers.add(id);
                    started.add(id);
                }
                var role = now.isVoter(id) ? Member.Role.VOTER : Member.Role.LEARNER;
                members.add(new Member(id, started.contains(id) ? "S" + id : "", List.of(url(id)), List.of(), role));
            }
            return members;
        }

        @Override
        public Set<Long> answering(List<Member> members) {
            return members.stream().map(Member::id).filter(servers::isRunning).collect(Collectors.toSet());
        }

        @Override
        public void add(List<String> peerUrls, Member.Role role) {
            long id = Long.parseLong(peerUrls.getFirst().replaceAll("^\\D+|:\\d+$", ""));
            String address = SimulatedCluster.addressOf(id);
            change(
                    role == Member.Role.LEARNER
                            ? new MembershipChange.Step.AddLearner(id, address)
                            : new MembershipChange.Step.Join(id, address));
        }

        @Override
        public void promote(long id) {
            change(new MembershipChange.Step.Promote(id));
        }

        @Override
        public void remove(long id) {
            change(new MembershipChange.Step.Remove(id));
        }

        private void change(MembershipChange.Step step) {
            mayBeKilled();
            var leader = leader();
            var answer = leader.changeMembers(
                    new MembershipChange(List.of(step), MembershipChange.Safety.KEEP_LIVING_QUORUM));
            simulation.runFor(Duration.ofNanos(random.nextLong(5_000_000)));
            if (!isCalm && random.nextInt(5) == 0) {
                long self = leader.status().self();
                servers.network().unplug(self);
                simulation.schedule(
                        random.nextLong(5_000_000_000L), () -> servers.network().plugIn(self));
            }
            mayBeKilled();
            await(answer);
            mayBeKilled();
        }

        private void mayBeKilled() {
            if (!isCalm && random.nextInt(4) == 0) {
                throw new Killed();
            }
        }

        private RaftNode<KvResult> leader() {
            assertThat(simulation.runUntil(() -> servers.leaders().size() == 1, Duration.ofMinutes(1)))
                    .as("the cluster still elects a leader")
                    .isTrue();
            return servers.node(servers.leaders().getFirst());
        }

        /** A run whose request fails ends, too. */
        private void await(CompletableFuture<?> answer) {
            if (!simulation.runUntil(answer::isDone, Duration.ofSeconds(10)) || answer.isCompletedExceptionally()) {
                throw new Killed();
            }
        }

        private static String url(long id) {
            return "http://s" + id + ":2380";
        }
    }
}
