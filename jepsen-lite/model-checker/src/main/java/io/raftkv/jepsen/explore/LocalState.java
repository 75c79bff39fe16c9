package io.raftkv.jepsen.explore;

import io.raftkv.raft.core.AppendEntriesResponse;
import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.RequestVote;
import io.raftkv.raft.core.RequestVoteResponse;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.core.TimeoutNow;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A state that one server can be in, and what each event makes of it, as far as this is known. */
final class LocalState {

    /**
     * What an event leads to.
     *
     * @param next the state after it; the same object if nothing changes
     * @param sent the numbers of the messages that it causes
     * @param grantedReads the reads that it allows
     * @param makesHistory whether {@link Histories} must check it
     * @param failure why the server stops, because it finds out by itself that a guarantee is broken; null if it does not
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Transition(
            ServerEvent event,
            LocalState next,
            int[] sent,
            List<Effects.GrantedRead> grantedReads,
            boolean makesHistory,
            @Nullable String failure) {

        boolean changesNothing(LocalState before) {
            return next == before && sent.length == 0 && grantedReads.isEmpty() && failure == null;
        }
    }

    private final @Nullable LocalState previous;
    private final @Nullable ServerEvent lastEvent;
    private final long[] hashes;

    private final ServerView seen;
    private final boolean isSlow;
    private final long votedFor;
    private final boolean isCandidate;
    private final List<InstallSnapshot> snapshotsUnderWay;

    /** The positions that would be in its log after a crash, from the last one of its snapshot on. */
    private final List<LogPosition> durable = new ArrayList<>();

    private final Map<ServerEvent, Transition> transitions = new HashMap<>();
    private Transition[] byMessage = new Transition[16];

    /** For the number of each message 1 if it {@link #isPast}, 2 if not, 0 if nobody has asked. */
    private byte[] known = new byte[16];

    /** The state of {@code lone} after {@code lastEvent} has happened in {@code previous}; both null at the beginning. */
    LocalState(IsolatedServer lone, @Nullable LocalState previous, @Nullable ServerEvent lastEvent, long[] hashes) {
        var server = lone.server();
        this.previous = previous;
        this.lastEvent = lastEvent;
        this.hashes = hashes;
        this.seen = ServerView.of(server);
        this.isSlow = server.isSlow();
        this.votedFor =
                server.durable().currentTerm() == seen.term() ? server.durable().votedFor() : 0;
        this.isCandidate = server.isRunning() && server.raft().role() == RoleName.CANDIDATE;
        this.snapshotsUnderWay = List.copyOf(lone.snapshotsUnderWay());
        durable.add(server.durable().snapshot().lastIncluded());
        server.durable().log().forEach(entry -> durable.add(entry.position()));
    }

    ServerView seen() {
        return seen;
    }

    long self() {
        return seen.self();
    }

    @Nullable
    LocalState previous() {
        return previous;
    }

    @Nullable
    ServerEvent lastEvent() {
        return lastEvent;
    }

    /** One for each of the {@link Symmetry}. */
    long[] hashes() {
        return hashes;
    }

    boolean isRunning() {
        return seen.isRunning();
    }

    boolean isSlow() {
        return isSlow;
    }

    boolean isLeader() {
        return seen.isLeader();
    }

    long term() {
        return seen.term();
    }

    long votedFor() {
        return votedFor;
    }

    /** See {@link IsolatedServer#snapshotsUnderWay}. */
    List<InstallSnapshot> snapshotsUnderWay() {
        return snapshotsUnderWay;
    }

    /** Where its log would end after a crash. */
    LogPosition lastDurable() {
        return durable.getLast();
    }

    /** Whether this entry would be in its log or its snapshot after a crash. */
    boolean keeps(LogPosition position) {
        return position.index() < durable.getFirst().index() || durable.contains(position);
    }

    /**
     * Whether a message can never change anything here again, neither now nor later, so that it makes no difference
     * whether it can still arrive.
     *
     * @param number the message's number
     * @param states asks the core, because a core with a bug may act on a message that it should ignore
     */
    boolean isPast(int number, Message message, LocalStates states) {
        if (number >= known.length) {
            known = Arrays.copyOf(known, Math.max(number + 1, known.length * 2));
        }
        if (known[number] == 0) {
            known[number] = (byte) (shouldIgnore(message) && states.ignores(this, number) ? 1 : 2);
        }
        return known[number] == 1;
    }

    private boolean shouldIgnore(Message message) {
        if (!isRunning()) {
            return false; // it has no core to ask until it has restarted
        }
        if (isSlow || message.term() > term()) {
            return false; // a crash may take back what was not forced
        }
        boolean isOld = message.term() < term();
        return switch (message) {
            case AppendEntriesResponse _ -> isOld;
            case TimeoutNow _ -> isOld;
            case RequestVoteResponse _ -> isOld || !isCandidate;
            case RequestVote _ -> !isOld && votedFor != 0;
            default -> false;
        };
    }

    /** What was remembered for this event, or null. */
    @Nullable
    Transition after(ServerEvent event) {
        return transitions.get(event);
    }

    void remember(ServerEvent event, Transition transition) {
        transitions.put(event, transition);
    }

    /** What was remembered for the message with this number, or null. */
    @Nullable
    Transition after(int message) {
        return message < byMessage.length ? byMessage[message] : null;
    }

    void remember(int message, Transition transition) {
        if (message >= byMessage.length) {
            byMessage = Arrays.copyOf(byMessage, Math.max(message + 1, byMessage.length * 2));
        }
        byMessage[message] = transition;
    }
}
