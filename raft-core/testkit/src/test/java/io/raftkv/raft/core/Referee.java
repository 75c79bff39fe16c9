package io.raftkv.raft.core;

import io.raftkv.raft.core.AppendEntriesResponse.Accepted;
import io.raftkv.raft.core.AppendEntriesResponse.Rejected;
import io.raftkv.raft.world.ModelDisk;
import io.raftkv.raft.world.ModelServer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Checks each step of one server against the rules, from its start to its next crash. The referee keeps its own record
 * of the messages that the server has received in its current term. A server that acts on older knowledge therefore fails
 * at once, without the rare faults that would also break a guarantee of Figure 3.
 */
final class Referee {

    private static final long TIMEOUT = Solo.ELECTION_TIMEOUT.toNanos();

    /** The server before a step. */
    private record Before(
            long term,
            long vote,
            RoleName role,
            long deadline,
            long commitIndex,
            ConfigurationEntry members,
            List<PeerProgress> peers,
            LogPosition start,
            List<LogEntry> log) {

        LogPosition last() {
            return log.isEmpty() ? start : log.getLast().position();
        }

        long termAt(long index) {
            return index <= start.index()
                    ? start.term()
                    : log.get((int) (index - start.index() - 1)).term();
        }

        boolean contains(LogPosition entry) {
            return entry.index() < start.index()
                    || (entry.index() <= last().index() && termAt(entry.index()) == entry.term());
        }

        boolean isAheadOf(LogPosition other) {
            return last().term() != other.term() ? last().term() > other.term() : last().index() > other.index();
        }
    }

    /** Knowledge that is valid for one term. */
    private static final class Term {
        final Set<Long> granted = new HashSet<>();
        final Set<Long> denied = new HashSet<>();
        final Map<Long, Long> matchIndex = new HashMap<>();
        final Map<Long, Long> confirmedRound = new HashMap<>();
        final Set<Long> proposals = new HashSet<>();

        /** For each waiting read, the last round that was sent before it arrived. */
        final Map<Long, Long> reads = new HashMap<>();

        /** When each round was first sent. */
        final Map<Long, Long> roundBegan = new HashMap<>();

        long sentRound;
        boolean hasSentTimeoutNow;
        long matchesLeaderUpTo;
        long targetToTell;
        long transferDeadline;
    }

    private final ModelServer server;
    private final Raft raft;
    private final long self;
    private Term term = new Term();
    private long trustsLeaderUntil;
    private final Map<RoleName, Long> lastTimeouts = new HashMap<>();

    /** The roles in which the server has campaigned since it had a leader. Further attempts may back off. */
    private final Set<RoleName> campaignedAs = new HashSet<>();

    // The current step.
    private Before before;
    private Effects effects;
    private long now;
    private final List<String> brokenRules = new ArrayList<>();

    /** The referee of a server that has just started. */
    Referee(ModelServer server, long now) {
        this.server = server;
        this.raft = server.raft();
        this.self = server.id();
        this.trustsLeaderUntil = usesLeases() ? now + TIMEOUT : 0;
        ModelDisk disk = server.durable();
        checkVoteIsKept(disk.currentTerm(), disk.votedFor());
        require(
                raft.currentTerm() == disk.currentTerm() && raft.votedFor() == disk.votedFor(),
                "starts with a term or a vote that is not on its disk");
        require(raft.role() == RoleName.FOLLOWER, "does not start as a follower");
        reportBrokenRule();
    }

    /** Checks the {@code step} in which the server handles {@code input}. */
    void watch(Input input, long time, Supplier<Effects> step) {
        ModelDisk disk = server.written();
        before = new Before(
                raft.currentTerm(),
                raft.votedFor(),
                raft.role(),
                raft.nextDeadline(),
                raft.log().commitIndex(),
                raft.log().configuration(),
                raft.progress(),
                disk.snapshot().lastIncluded(),
                List.copyOf(disk.log()));
        now = time;
        try {
            effects = step.get();
        } catch (IllegalStateException stopped) {
            checkVoteIsKept(before.term(), before.vote()); // the disk refuses a second vote
            throw stopped;
        }

        if (before.role() == RoleName.LEADER) {
            checkLeader(input);
        }
        if (raft.currentTerm() != before.term()) {
            checkPromises(input);
            term = new Term();
        }
        if (input instanceof Input.MessageReceived(Message message)) {
            checkMessage(message);
        } else if (input instanceof Input.Tick && before.role() != RoleName.LEADER) {
            checkTimer();
        }
        if (raft.isLeader()) {
            checkNewEntries();
        }
        if (raft.role() != RoleName.FOLLOWER) {
            trustsLeaderUntil = 0;
        }
        if (raft.leader() != 0) {
            campaignedAs.clear();
        }
        checkDisk();
        reportBrokenRule();
    }

    // All servers.

    private void checkVoteIsKept(long earlierTerm, long earlierVote) {
        requireForSafety(raft.currentTerm() >= earlierTerm, "returns to an earlier term");
        requireForSafety(
                raft.currentTerm() > earlierTerm || earlierVote == 0 || raft.votedFor() == earlierVote,
                "does not keep the vote that it has given in this term");
    }

    private void checkDisk() {
        checkVoteIsKept(before.term(), before.vote());
        ModelDisk disk = server.written();
        for (Message message : Solo.sent(effects)) {
            boolean isVote = message instanceof RequestVoteResponse response && response.voteGranted();
            if (isVote || message instanceof RequestVote || message instanceof Accepted) {
                requireForSafety(
                        disk.currentTerm() >= message.term(),
                        "makes a promise in a term that it has not written to its disk");
            }
            requireForSafety(
                    !isVote || disk.votedFor() == message.to(), "grants a vote that it has not written to its disk");
        }
    }

    private void checkMessage(Message message) {
        boolean wouldDepose = message instanceof PreVote
                || (message instanceof RequestVote request && request.reason() == RequestVote.Reason.ELECTION_TIMEOUT);
        boolean isDisruptive = wouldDepose && (before.role() == RoleName.LEADER || now < trustsLeaderUntil);
        if (message instanceof PreVote
                || message instanceof RequestVote
                || message instanceof AppendEntries
                || message instanceof InstallSnapshot) {
            require(
                    sent(Message.class)
                            .anyMatch(answer -> answer.to() == message.from() && answer.term() == raft.currentTerm()),
                    "does not answer a request with its current term");
        }
        if (isDisruptive || message.term() < before.term()) {
            require(
                    effects.writes().isEmpty()
                            && raft.role() == before.role()
                            && raft.nextDeadline() == before.deadline()
                            && !saysYes(),
                    isDisruptive
                            ? "helps to replace a leader that it still hears"
                            : "acts on a message of an earlier term");
            return;
        }
        boolean isNewTerm = message.term() > before.term();
        if (isNewTerm && !(message instanceof TimeoutNow)) {
            require(
                    raft.currentTerm() == message.term() && raft.role() == RoleName.FOLLOWER,
                    "does not become a follower in the higher term of a message");
            require(
                    raft.leader() == 0 || message instanceof AppendEntries || message instanceof InstallSnapshot,
                    "still follows the leader of an earlier term");
        }
        require(
                message instanceof RequestVote
                        || raft.currentTerm() > message.term()
                        || raft.votedFor() == (isNewTerm ? 0 : before.vote()),
                "has a vote in this term that no candidate has asked for");
        RoleName role = isNewTerm ? RoleName.FOLLOWER : before.role();
        switch (message) {
            case RequestVote request -> checkVote(request, isNewTerm ? 0 : before.vote());
            case PreVote request ->
                require(
                        saysYes() != before.isAheadOf(request.lastLog()),
                        "does not answer a pre-vote by comparing the two logs");
            case RequestVoteResponse vote when role == RoleName.CANDIDATE -> count(vote.from(), vote.voteGranted());
            case PreVoteResponse vote
            when role == RoleName.PRE_CANDIDATE && raft.currentTerm() == before.term() ->
                count(vote.from(), vote.voteGranted());
            case AppendEntries request -> checkEntries(request);
            case InstallSnapshot request -> checkSnapshot(request);
            case TimeoutNow ignored
            when role != RoleName.CANDIDATE && raft.mayStand() -> {
                require(raft.currentTerm() > message.term(), "does not take over when its leader tells it to");
                checkCampaign(RequestVote.Reason.LEADERSHIP_TRANSFER);
            }
            default -> {}
        }
    }

    // Elections.

    private void checkTimer() {
        if (now < before.deadline()) {
            require(raft.role() == before.role() && Solo.sent(effects).isEmpty(), "campaigns before its timeout");
        } else if (raft.mayStand()) {
            term.granted.clear();
            term.denied.clear();
            checkCampaign(RequestVote.Reason.ELECTION_TIMEOUT);
        } else {
            require(raft.role() == RoleName.FOLLOWER, "campaigns although it is not a voter");
        }
    }

    private void checkCampaign(RequestVote.Reason reason) {
        requireForSafety(
                sent(RequestVote.class)
                        .map(RequestVote::lastLog)
                        .allMatch(end -> end.equals(before.last()) || before.isAheadOf(end)),
                "asks for votes with a better log than it has");
        long timeout = raft.nextDeadline() - now;
        require(
                !campaignedAs.add(raft.role()) || timeout <= 3 * TIMEOUT,
                "waits more than three election timeouts in its first attempt since it had a leader");
        require(
                !Long.valueOf(timeout).equals(lastTimeouts.put(raft.role(), timeout)),
                "does not draw a new timeout for this election");
        require(
                raft.currentTerm() > before.term() || raft.role() == RoleName.PRE_CANDIDATE,
                "does not begin a new election when it is due");
        for (long voter : raft.otherVoters()) {
            Message request = raft.role() == RoleName.PRE_CANDIDATE
                    ? new PreVote(self, voter, raft.currentTerm(), before.last())
                    : new RequestVote(self, voter, raft.currentTerm(), before.last(), reason);
            require(Solo.sent(effects).contains(request), "campaigns, but does not send " + request);
        }
        checkTimerIsReset();
    }

    private void checkTimerIsReset() {
        require(raft.nextDeadline() >= now + TIMEOUT, "does not reset its election timer");
    }

    private void checkPromises(Input input) {
        if (input instanceof Input.MessageReceived(PreVoteResponse last) && last.term() == before.term()) {
            require(
                    isMajority(
                            id -> id == self || term.granted.contains(id) || (id == last.from() && last.voteGranted())),
                    "starts an election, but no majority has promised its vote since the last timeout");
            checkCampaign(RequestVote.Reason.ELECTION_TIMEOUT);
        }
    }

    private void checkVote(RequestVote request, long vote) {
        boolean isDue = (vote == 0 || vote == request.from()) && !before.isAheadOf(request.lastLog());
        requireForSafety(isDue || !saysYes(), "votes a second time, or for a candidate whose log is behind");
        if (isDue) {
            require(saysYes(), "denies a vote that is free in this term to a candidate whose log is up-to-date");
            checkTimerIsReset();
        }
    }

    private void count(long voter, boolean isGranted) {
        (isGranted ? term.granted : term.denied).add(voter);
        if (!raft.isLeader()) {
            require(!isMajority(term.granted::contains), "does not win, although a majority has said yes");
            require(
                    raft.role() == before.role() || !isMajority(id -> !term.denied.contains(id)),
                    "gives up an election that it can still win");
        }
    }

    // Followers.

    private void checkEntries(AppendEntries request) {
        long covered = request.prevLog().index() + request.entries().size();
        boolean matches = before.contains(request.prevLog());
        checkFollows(request, matches ? covered : 0);
        if (!matches || request.entries().stream().allMatch(entry -> before.contains(entry.position()))) {
            require(
                    raft.log().last().equals(before.last()),
                    "changes its log, although the request has no entry that it may add");
        }
        if (matches) {
            boolean accepts = sent(Accepted.class).anyMatch(answer -> answer.matchIndex() >= covered);
            require(accepts, "does not acknowledge a request that matches its log");
            requireForSafety(
                    !accepts || request.entries().stream().allMatch(entry -> isWritten(entry.position())),
                    "acknowledges an entry that it has not stored");
            require(
                    raft.log().commitIndex() >= Math.min(request.leaderCommit(), covered),
                    "does not follow its leader's commitIndex");
        }
    }

    private void checkSnapshot(InstallSnapshot request) {
        LogPosition last = request.snapshot().lastIncluded();
        checkFollows(request, last.index());
        require(raft.log().commitIndex() >= last.index(), "does not commit the entries of a snapshot");
        require(
                raft.log().last().equals(before.contains(last) ? before.last() : last),
                "must keep its log exactly if that contains the snapshot's last entry");
    }

    private void checkFollows(Message request, long matchesUpTo) {
        trustsLeaderUntil = now + TIMEOUT;
        require(raft.leader() == request.from(), "does not follow the leader of its term");
        checkTimerIsReset();
        term.matchesLeaderUpTo = Math.max(term.matchesLeaderUpTo, matchesUpTo);
        long known = Math.max(
                term.matchesLeaderUpTo,
                before.last().term() == request.term() ? before.last().index() : before.commitIndex());
        requireForSafety(
                sent(Accepted.class).allMatch(answer -> answer.matchIndex() <= known),
                "acknowledges entries that it has not compared with this leader's");
        requireForSafety(
                raft.log().commitIndex() <= known, "commits entries that it has not compared with this leader's");
    }

    // Leaders.

    private void checkLeader(Input input) {
        if (input instanceof Input.MessageReceived(Message message) && message.term() == before.term()) {
            switch (message) {
                case Accepted answer
                when isPeer(answer.from()) -> {
                    term.matchIndex.merge(answer.from(), answer.matchIndex(), Math::max);
                    term.confirmedRound.merge(answer.from(), answer.round(), Math::max);
                }
                case Rejected answer -> {
                    term.confirmedRound.merge(answer.from(), answer.round(), Math::max);
                    checkRetry(answer);
                }
                default -> {}
            }
        }
        if (raft.currentTerm() == before.term()) {
            checkCommitIndex(input instanceof Input.MessageReceived(Accepted answer) && answer.term() == before.term());
        }
        checkReads(input);
        if (raft.isLeader()) {
            checkTransfer(input);
            term.matchIndex.keySet().removeIf(id -> !isPeer(id));
        }
    }

    private void checkRetry(Rejected answer) {
        long index = answer.prevLogIndex();
        boolean isNews = index > Math.max(before.start().index(), term.matchIndex.getOrDefault(answer.from(), 0L));
        Predicate<PeerProgress> probesThere = peer -> peer.server() == answer.from()
                && peer.state() == PeerProgress.State.PROBE
                && peer.nextIndex() == index + 1;
        require(
                !isNews
                        || before.peers().stream().noneMatch(probesThere)
                        || raft.progress().stream().noneMatch(probesThere),
                "does not move nextIndex back after a rejection");
    }

    private boolean isPeer(long id) {
        return id == self
                || before.members().configuration().contains(id)
                || raft.progress().stream().anyMatch(peer -> peer.server() == id);
    }

    private void checkCommitIndex(boolean isDue) {
        long committed = raft.log().commitIndex();
        if (committed > before.commitIndex()) {
            // An entry of an earlier term is safe, too, if every server has it (P 5.4.2).
            boolean isEverywhere = before.members().configuration().voters().stream()
                    .allMatch(id -> term.matchIndex.getOrDefault(id, 0L) >= committed);
            requireForSafety(
                    isEverywhere || canCommit(committed),
                    "commits entry " + committed
                            + ", but no majority has acknowledged an entry of this term from there on");
        }
        require(
                !isDue || !canCommit(committed + 1),
                "does not commit an entry of its term that a majority has acknowledged");
    }

    private boolean canCommit(long index) {
        return term.matchIndex.values().stream()
                .anyMatch(reached -> reached >= index
                        && before.termAt(reached) == before.term()
                        && isMajority(id -> term.matchIndex.getOrDefault(id, 0L) >= reached));
    }

    private void checkReads(Input input) {
        if (input instanceof Input.ReadRequested(long readId)) {
            term.reads.put(readId, term.sentRound);
        }
        for (Effects.GrantedRead read : effects.grantedReads()) {
            Long round = term.reads.remove(read.readId());
            if (round != null) {
                Predicate<Long> confirms =
                        id -> id == self || term.confirmedRound.getOrDefault(id, 0L) > round || givesLease(id);
                requireForSafety(
                        isMajority(confirms) || isMajority(raft.configuration(), confirms),
                        "serves a read, but no majority has confirmed it as the leader since the read arrived");
                requireForSafety(
                        hasCommittedInItsTerm(), "serves a read before it has committed an entry of this term");
            }
        }
        for (Effects.Refused refused : effects.refusals()) {
            if (refused instanceof Effects.Refused.ReadRefused read) {
                term.reads.remove(read.readId());
            }
        }
        require(raft.isLeader() || term.reads.isEmpty(), "steps down, and leaves a read unanswered");
        sent(AppendEntries.class).forEach(request -> term.sentRound = request.round());
        term.roundBegan.putIfAbsent(term.sentRound, now);
        term.hasSentTimeoutNow |= sent(TimeoutNow.class).findAny().isPresent();
    }

    private boolean usesLeases() {
        return raft.config().readPolicy() instanceof ReadPolicy.Lease;
    }

    private boolean givesLease(long follower) {
        Long began = term.roundBegan.get(term.confirmedRound.get(follower));
        return usesLeases() && !term.hasSentTimeoutNow && began != null && now < began + TIMEOUT;
    }

    private void checkTransfer(Input input) {
        if (input instanceof Input.TransferRequested(long target)
                && effects.refusedTransfers().isEmpty()
                && term.transferDeadline == 0) {
            term.targetToTell = target;
            term.transferDeadline = now + TIMEOUT;
        } else if (input instanceof Input.Tick && now >= term.transferDeadline) {
            term.targetToTell = 0;
            term.transferDeadline = 0;
        }
        require(
                raft.isHandingOver() == (term.transferDeadline != 0),
                "does not give this transfer exactly one election timeout");
        boolean isDue = term.targetToTell != 0
                && term.matchIndex.getOrDefault(term.targetToTell, 0L)
                        == raft.log().lastIndex();
        require(
                sent(TimeoutNow.class).map(Message::to).toList().equals(isDue ? List.of(term.targetToTell) : List.of()),
                "does not send TimeoutNow exactly when the target of this transfer has got the whole log");
        if (isDue) {
            term.targetToTell = 0;
        }
    }

    private void checkNewEntries() {
        long last = raft.log().lastIndex();
        if (before.role() != RoleName.LEADER) {
            requireForSafety(
                    isMajority(id -> id == self || term.granted.contains(id)),
                    "becomes the leader of term " + raft.currentTerm() + ", but in this term it has only the votes of "
                            + term.granted);
            require(last > before.last().index(), "does not begin its term with an entry");
        } else if (raft.log().configuration().index() > before.last().index()) {
            Configuration old = before.members().configuration();
            Configuration next = raft.configuration();
            requireForSafety(
                    majoritiesOverlap(old, next),
                    "appends a configuration whose majorities need not overlap with those of the previous one");
            require(hasCommittedInItsTerm(), "changes the members before it has committed an entry of this term");
            requireForSafety(
                    raft.log().commitIndex() >= before.members().index(),
                    "appends a configuration before the previous one is committed");
            require(
                    old.voters().equals(next.isJoint() ? next.oldVoters() : next.voters()),
                    "changes the voters without a joint configuration that has the present ones");
        }
        if (last > before.last().index()) {
            require(
                    sent(Accepted.class)
                            .anyMatch(own ->
                                    own.to() == self && own.matchIndex() == last && own.term() == raft.currentTerm()),
                    "does not acknowledge its new entries to itself");
            for (LogEntry entry : raft.log().entries(before.last().index() + 1, last, Long.MAX_VALUE)) {
                requireForSafety(
                        entry.type() != EntryType.COMMAND || term.proposals.add(entry.proposal()),
                        "appends a proposal twice");
            }
        }
    }

    // These do not ask the core, whose own versions may be wrong.

    private boolean hasCommittedInItsTerm() {
        return before.termAt(raft.log().commitIndex()) == before.term();
    }

    private boolean isWritten(LogPosition entry) {
        return entry.index() <= server.written().startIndex()
                || server.written().contains(entry);
    }

    private boolean isMajority(Predicate<Long> agrees) {
        return isMajority(before.members().configuration(), agrees);
    }

    private static boolean isMajority(Configuration members, Predicate<Long> agrees) {
        return Stream.of(members.voters(), members.oldVoters())
                .allMatch(voters ->
                        voters.isEmpty() || 2 * voters.stream().filter(agrees).count() > voters.size());
    }

    private static boolean majoritiesOverlap(Configuration one, Configuration other) {
        List<Long> members = List.copyOf(one.members());
        return IntStream.range(0, 1 << members.size()).noneMatch(subset -> {
            Predicate<Long> isInside = id -> members.contains(id) && (subset >> members.indexOf(id) & 1) == 1;
            return isMajority(one, isInside) && isMajority(other, isInside.negate());
        });
    }

    private boolean saysYes() {
        return sent(RequestVoteResponse.class).anyMatch(RequestVoteResponse::voteGranted)
                || sent(PreVoteResponse.class).anyMatch(PreVoteResponse::voteGranted);
    }

    private <M> Stream<M> sent(Class<M> type) {
        return Solo.sent(effects).stream().filter(type::isInstance).map(type::cast);
    }

    // Failures. Within a step, an unsafe action takes precedence.

    private void requireForSafety(boolean holds, String otherwise) {
        if (!holds) {
            throw new AssertionError("[" + Safety.UNSAFE + "] S" + self + " " + otherwise);
        }
    }

    private void require(boolean holds, String otherwise) {
        if (!holds) {
            brokenRules.add(otherwise);
        }
    }

    private void reportBrokenRule() {
        if (!brokenRules.isEmpty()) {
            throw new AssertionError("S" + self + " " + brokenRules.getFirst());
        }
    }
}
