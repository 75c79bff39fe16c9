package io.raftkv.raft.internal.node.request;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.Refusal;
import io.raftkv.raft.node.LoopBody;
import io.raftkv.raft.node.RaftException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/** Membership changes that this server's clients wait for. */
final class PendingChanges {

    private record Pending(MembershipChange change, CompletableFuture<Configuration> answer, long deadline) {}

    /** Changes that wait for a leader, in the order of their deadlines. */
    private final List<Pending> held = new ArrayList<>();

    /** Changes that the core has received, by number. All of them are older than the held ones. */
    private final Map<Long, Pending> pending = new LinkedHashMap<>();

    int size() {
        return held.size() + pending.size();
    }

    void add(MembershipChange change, CompletableFuture<Configuration> answer, long deadline) {
        held.add(new Pending(change, answer, deadline));
    }

    /** Passes the held changes to the core. */
    void submit(LongSupplier numbers, Consumer<Input> step) {
        for (Pending next : held) {
            long number = numbers.getAsLong();
            pending.put(number, next);
            step.accept(new Input.MembershipChangeRequested(number, next.change()));
        }
        held.clear();
    }

    /** The entry that completes the change is committed. */
    void complete(long number, Configuration configuration) {
        Pending found = pending.remove(number);
        if (found != null) {
            found.answer().complete(configuration);
        }
    }

    /** The change was refused. Returns false if the number does not belong to a change. */
    boolean refuse(long number, Refusal refusal) {
        Pending found = pending.remove(number);
        if (found == null) {
            return false;
        }
        found.answer().completeExceptionally(new RaftException.ChangeRefused(refusal, explain(refusal)));
        return true;
    }

    private static String explain(Refusal refusal) {
        return switch (refusal) {
            case NOT_LEADER -> "this server knows no leader; try again later";
            case TOO_MANY_UNCOMMITTED -> "the leader has too many uncommitted entries; try again later";
            case LEADERSHIP_TRANSFER -> "the leadership is being transferred; try again later";
            case CHANGE_IN_PROGRESS -> "another membership change is in progress; try again later";
            case LEADER_NOT_READY -> "the leader was elected too recently to change the members; try again later";
            case QUORUM_WOULD_BE_LOST ->
                "too few voters would be alive after the change; start them first, or force the change";
            case LEARNER_NOT_READY -> "the learner has not caught up with the leader yet; try again later";
            case IMPOSSIBLE_CHANGE ->
                "the change does not fit the current members; add only a non-member, change only a member, and keep a voter";
        };
    }

    /** The leader that the changes were sent to no longer leads. Its successor may complete them or not. */
    void loseLeader() {
        giveUp(Long.MAX_VALUE, "the leader was lost during the membership change");
    }

    /** Fails the changes whose time is up. */
    void expire(long now) {
        if (now >= nextDeadline()) {
            giveUp(now, "the membership change did not complete within the request timeout");
            fail(held, now, new RaftException.NoLeader("no leader within the request timeout"));
        }
    }

    /** The node stops, or was removed. */
    void stop(RaftException.Stopped reason) {
        giveUp(Long.MAX_VALUE, String.valueOf(reason.getMessage()));
        fail(held, Long.MAX_VALUE, reason);
    }

    private void giveUp(long dueBy, String reason) {
        fail(pending.values(), dueBy, new RaftException.OutcomeUnknown(reason));
    }

    private static void fail(Collection<Pending> changes, long dueBy, RaftException failure) {
        var due = changes.stream().filter(next -> next.deadline() <= dueBy).toList();
        changes.removeIf(next -> next.deadline() <= dueBy);
        due.forEach(next -> next.answer().completeExceptionally(failure));
    }

    /** When {@link #expire} must be called next. */
    long nextDeadline() {
        Collection<Pending> oldest = pending.isEmpty() ? held : pending.values();
        return oldest.isEmpty() ? LoopBody.WHEN_WOKEN : oldest.iterator().next().deadline();
    }
}
