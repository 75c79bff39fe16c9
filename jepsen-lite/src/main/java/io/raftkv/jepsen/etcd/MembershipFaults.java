package io.raftkv.jepsen.etcd;

import io.raftkv.client.KvException;
import io.raftkv.client.Member;
import io.raftkv.client.OutcomeUnknownException;
import io.raftkv.jepsen.net.ProcessNetwork;
import io.raftkv.jepsen.process.Program;
import io.raftkv.raft.core.MembershipChange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes members and the leader through the cluster's own API, as an operator does. A change that the cluster refuses,
 * because it has no leader or would lose its quorum, does not happen.
 *
 * @param servers of the cluster
 * @param network knows their URLs
 * @param program that they run
 */
record MembershipFaults(EtcdServers servers, ProcessNetwork network, Program program) {

    private static final Logger LOG = LoggerFactory.getLogger(MembershipFaults.class);
    private static final Duration BETWEEN_LOOKS = Duration.ofMillis(100);

    /** The reason why a change is impossible; empty if it is possible. */
    String problem(MembershipChange change) {
        boolean isKnown = change.steps().stream()
                .allMatch(step -> step instanceof MembershipChange.Step.Join
                        || step instanceof MembershipChange.Step.AddVoter
                        || step instanceof MembershipChange.Step.Remove);
        return isKnown
                ? problemWithForeignServers()
                : "real processes support only adding and removing members; for other changes use --world sim";
    }

    /** The reason why the members of this program cannot be changed; empty if they can. */
    String problemWithForeignServers() {
        return program instanceof Program.RaftKv ? "" : "only members of this project's server can be changed";
    }

    /** Requests a change and returns whether anything was done. */
    boolean change(MembershipChange change) {
        if (servers.hasDamage()) {
            // The others cannot know yet that a vote is lost, and might rely on it.
            return false;
        }
        boolean isDone = false;
        for (var step : change.steps()) {
            isDone |= switch (step) {
                case MembershipChange.Step.Join(var id, var address) -> attempt("add S" + id, () -> add(id));
                case MembershipChange.Step.AddVoter(var id, var address) -> attempt("add S" + id, () -> add(id));
                case MembershipChange.Step.Remove(var id) -> attempt("remove S" + id, () -> remove(id));
                default -> false;
            };
        }
        return isDone;
    }

    /** Waits for a leader if there is an election, asks it to transfer its leadership, and returns whether it did. */
    boolean transfer(long to) {
        long end = System.nanoTime() + EtcdServers.CHANGE_TIMEOUT.toNanos();
        var leaders = servers.leaders();
        while (leaders.isEmpty() && System.nanoTime() < end) {
            LockSupport.parkNanos(BETWEEN_LOOKS.toNanos());
            leaders = servers.leaders();
        }
        if (leaders.isEmpty()) {
            return false;
        }
        long leader = leaders.getFirst();
        var target = servers.ids().stream()
                .filter(id -> id != leader && (to == 0 || id == to))
                .findFirst();
        return target.isPresent()
                && attempt("move the leader to S" + target.get(), () -> {
                    servers.operator()
                            .moveLeader(
                                    servers.endpoint(leader),
                                    servers.memberId(target.get())
                                            .orElseThrow(() -> new IllegalStateException("it is not a member")));
                    return true;
                });
    }

    private boolean add(long id) {
        if (!servers.exists(id)) {
            return false;
        }
        // If the leader was lost meanwhile, the server may have been added although no answer came.
        boolean isMember = servers.memberId(id).isPresent();
        if (isMember && servers.isWanted(id)) {
            return false;
        }
        if (!isMember) {
            try {
                servers.operator().memberAdd(List.of(network.peerUrl(servers.place(id))), Member.Role.VOTER);
            } catch (OutcomeUnknownException late) {
                requireHappened(late, servers.memberId(id).isPresent());
            }
        }
        servers.startJoiningMember(id);
        return true;
    }

    private boolean remove(long id) {
        var member = servers.exists(id) ? servers.memberId(id) : Optional.<Long>empty();
        if (member.isEmpty()) {
            return false;
        }
        servers.expectRemoval(id);
        try {
            servers.operator().memberRemove(member.get());
        } catch (OutcomeUnknownException late) {
            requireHappened(late, servers.memberId(id).isEmpty());
        }
        servers.retire(id);
        return true;
    }

    /** On a busy machine a change can be complete although the answer came too late. */
    private static void requireHappened(OutcomeUnknownException late, boolean happened) {
        if (!happened) {
            throw late;
        }
    }

    private static boolean attempt(String what, BooleanSupplier request) {
        try {
            return request.getAsBoolean();
        } catch (KvException | IllegalStateException refused) {
            LOG.info("could not {}: {}", what, refused.getMessage());
            return false;
        }
    }
}
