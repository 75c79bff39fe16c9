package io.raftkv.server.members;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.Refusal;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftNode;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Changes the Raft configuration. Waits while another change is in progress, and finds out the outcome of a change
 * whose leader was lost.
 *
 * @param permission is asked before each attempt, and fails if the change must not be made
 */
record ConfigurationChange(
        RaftNode<?> node,
        Function<Duration, CompletableFuture<Void>> timer,
        Supplier<CompletableFuture<?>> permission) {

    /** With pauses of 100 ms, about as long as a request may take. */
    private static final int ATTEMPTS = 60;

    /**
     * Makes a change.
     *
     * @param ifImpossible the error for the client if the members have changed since its request was checked, and the
     *     change no longer fits them
     * @return the resulting configuration
     */
    CompletableFuture<Configuration> make(MembershipChange change, MemberError ifImpossible) {
        return attempt(change, ifImpossible, ATTEMPTS);
    }

    private CompletableFuture<Configuration> attempt(
            MembershipChange change, MemberError ifImpossible, int attemptsLeft) {
        var changed = permission.get().thenCompose(permitted -> node.changeMembers(change));
        return changed.exceptionallyCompose(failure -> {
            var cause = RaftNode.causeOf(failure);
            return switch (cause) {
                case RaftException.ChangeRefused refused
                when refused.refusal() == Refusal.IMPOSSIBLE_CHANGE ->
                    CompletableFuture.failedFuture(new MemberException(ifImpossible));
                case RaftException.ChangeRefused refused
                when passes(refused.refusal()) && attemptsLeft > 1 ->
                    timer.apply(Pause.RETRY).thenCompose(paused -> attempt(change, ifImpossible, attemptsLeft - 1));
                case RaftException.OutcomeUnknown unknown ->
                    findOut(change, attemptsLeft)
                            .exceptionallyCompose(noAnswer -> CompletableFuture.failedFuture(unknown));
                default -> CompletableFuture.failedFuture(cause);
            };
        });
    }

    private static boolean passes(Refusal refusal) {
        return switch (refusal) {
            case NOT_LEADER, TOO_MANY_UNCOMMITTED, LEADERSHIP_TRANSFER, CHANGE_IN_PROGRESS, LEADER_NOT_READY -> true;
            case QUORUM_WOULD_BE_LOST, LEARNER_NOT_READY, IMPOSSIBLE_CHANGE -> false;
        };
    }

    /**
     * Finds out whether a change took effect. This member may know it already, for example as a removed leader.
     * Otherwise a read through the current leader shows it. The current leader also completes a change that is half
     * done.
     *
     * @return the resulting configuration; fails if the change did not take effect, or not in time
     */
    private CompletableFuture<Configuration> findOut(MembershipChange change, int attemptsLeft) {
        return timer.apply(Pause.RETRY)
                .thenCompose(paused -> isMadeHere(change)
                        ? CompletableFuture.completedFuture(node.status().configuration())
                        : node.read().thenCompose(index -> findOutAsOf(index, change, attemptsLeft)));
    }

    private CompletableFuture<Configuration> findOutAsOf(long index, MembershipChange change, int attemptsLeft) {
        var status = node.status();
        boolean mayBeUnderWay = status.commitIndex() < index
                || !status.configurationIsCommitted()
                || status.configuration().isJoint();
        if (!mayBeUnderWay && isMadeHere(change)) {
            return CompletableFuture.completedFuture(node.status().configuration());
        }
        return mayBeUnderWay && attemptsLeft > 1
                ? findOut(change, attemptsLeft - 1)
                : CompletableFuture.failedFuture(new IllegalStateException("not made: " + change));
    }

    private boolean isMadeHere(MembershipChange change) {
        var status = node.status();
        return status.configurationIsCommitted()
                && !status.configuration().isJoint()
                && isMade(change, status.configuration());
    }

    private static boolean isMade(MembershipChange change, Configuration configuration) {
        return change.steps().stream().allMatch(step -> switch (step) {
            case MembershipChange.Step.AddLearner(long server, var address) -> configuration.contains(server);
            case MembershipChange.Step.Join(long server, var address) -> configuration.contains(server);
            case MembershipChange.Step.AddVoter(long server, var address) -> configuration.contains(server);
            case MembershipChange.Step.Promote(long server) -> configuration.isVoter(server);
            case MembershipChange.Step.Remove(long server) -> !configuration.contains(server);
            case MembershipChange.Step.Move(long server, var address) ->
                address.equals(configuration.addresses().get(server));
        });
    }
}
