package io.raftkv.raft.internal.transport;

import static io.raftkv.raft.internal.transport.FieldChecks.impossible;
import static io.raftkv.raft.internal.transport.FieldChecks.notNegative;
import static io.raftkv.raft.internal.transport.FieldChecks.position;
import static io.raftkv.raft.internal.transport.FieldChecks.started;
import static io.raftkv.raft.internal.transport.FieldChecks.term;
import static io.raftkv.raft.internal.transport.MalformedMessageException.Kind.UNREADABLE;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.AppendEntriesResponse;
import io.raftkv.raft.core.EntryType;
import io.raftkv.raft.core.ForwardedChange;
import io.raftkv.raft.core.ForwardedProposals;
import io.raftkv.raft.core.ForwardedRead;
import io.raftkv.raft.core.ForwardedReadResponse;
import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.Notice;
import io.raftkv.raft.core.PreVote;
import io.raftkv.raft.core.PreVoteResponse;
import io.raftkv.raft.core.Proposal;
import io.raftkv.raft.core.ProposalsRefused;
import io.raftkv.raft.core.RequestVote;
import io.raftkv.raft.core.RequestVoteResponse;
import io.raftkv.raft.core.TimeoutNow;
import io.raftkv.raft.internal.transport.proto.RaftProto;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Converts envelopes to the algorithm's messages, and rejects messages that no correct server would send. The algorithm
 * relies on these checks.
 *
 * <p>Payloads are read-only views of the array into which the message was read, so nothing is copied here. An entry in
 * memory therefore keeps the whole message's array alive. The entries of one message are equally old and are released
 * together.
 */
public final class MessageDecoder {

    private MessageDecoder() {}

    /**
     * Parses an envelope without checking its content.
     *
     * @param bytes the envelope; the result refers to this array, so it must never be changed
     */
    public static RaftProto.Envelope parse(byte[] bytes) throws MalformedMessageException {
        // Protobuf refers to an array instead of copying it only if the array is wrapped in a ByteString, which
        // guarantees that it does not change.
        var input = UnsafeByteOperations.unsafeWrap(bytes).newCodedInput();
        input.enableAliasing(true);
        try {
            return RaftProto.Envelope.parseFrom(input);
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedMessageException(UNREADABLE, "not an envelope: " + e.getMessage());
        } catch (IOException e) {
            throw new IllegalStateException("reading from an array cannot fail", e);
        }
    }

    /** Converts an envelope whose addresses have been checked. */
    public static Message decode(RaftProto.Envelope envelope) throws MalformedMessageException {
        long from = envelope.getFrom();
        long to = envelope.getTo();
        long term = term(envelope.getTerm());
        return switch (envelope.getMessageCase()) {
            case REQUEST_VOTE ->
                new RequestVote(
                        from,
                        to,
                        started(term),
                        position(envelope.getRequestVote().getLastLog(), term),
                        Enumerations.decode(envelope.getRequestVote().getReason()));
            case REQUEST_VOTE_RESPONSE ->
                new RequestVoteResponse(
                        from, to, term, envelope.getRequestVoteResponse().getVoteGranted());
            case PRE_VOTE ->
                new PreVote(from, to, term, position(envelope.getPreVote().getLastLog(), term));
            case PRE_VOTE_RESPONSE ->
                new PreVoteResponse(
                        from, to, term, envelope.getPreVoteResponse().getVoteGranted());
            case APPEND_ENTRIES -> appendEntries(from, to, started(term), envelope.getAppendEntries());
            case APPEND_ENTRIES_ACCEPTED -> accepted(from, to, started(term), envelope.getAppendEntriesAccepted());
            case APPEND_ENTRIES_REJECTED -> rejected(from, to, started(term), envelope.getAppendEntriesRejected());
            case APPEND_ENTRIES_STALE -> new AppendEntriesResponse.Stale(from, to, started(term));
            case FORWARDED_PROPOSALS ->
                new ForwardedProposals(from, to, term, proposals(envelope.getForwardedProposals()));
            case PROPOSALS_REFUSED -> proposalsRefused(from, to, term, envelope.getProposalsRefused());
            case FORWARDED_READ ->
                new ForwardedRead(from, to, term, envelope.getForwardedRead().getReadId());
            case FORWARDED_READ_GRANTED ->
                new ForwardedReadResponse.Granted(
                        from,
                        to,
                        term,
                        envelope.getForwardedReadGranted().getReadId(),
                        notNegative(
                                "read_index", envelope.getForwardedReadGranted().getReadIndex()));
            case FORWARDED_READ_REFUSED ->
                new ForwardedReadResponse.Refused(
                        from, to, term, envelope.getForwardedReadRefused().getReadId());
            case FORWARDED_CHANGE ->
                new ForwardedChange(
                        from,
                        to,
                        term,
                        envelope.getForwardedChange().getNumber(),
                        MembershipCodec.decode(envelope.getForwardedChange()));
            case TIMEOUT_NOW -> new TimeoutNow(from, to, started(term));
            case NOTICE ->
                new Notice(
                        from,
                        to,
                        term,
                        Enumerations.decode(envelope.getNotice().getKind()),
                        List.copyOf(envelope.getNotice().getRefusedList()));
            case SNAPSHOT_OFFER, SNAPSHOT_CHUNK, SNAPSHOT_PROGRESS, SNAPSHOT_DECLINED ->
                throw impossible(envelope.getMessageCase() + " on the consensus lane");
            case HOST_HEARTBEAT -> throw impossible("the heartbeat of a host, but this server hosts no other groups");
            case HELLO -> throw impossible("Hello after the first message of a stream");
            case MESSAGE_NOT_SET -> throw unknownMessage();
        };
    }

    static MalformedMessageException unknownMessage() {
        return new MalformedMessageException(UNREADABLE, "unknown message type; the peer may be a newer version");
    }

    private static AppendEntries appendEntries(long from, long to, long term, RaftProto.AppendEntries message)
            throws MalformedMessageException {
        var prevLog = position(message.getPrevLog(), term);
        int count = message.getEntriesCount();
        if (prevLog.index() > Long.MAX_VALUE - count) {
            throw impossible("prev_log.index " + prevLog.index() + " is too high for " + count + " entries");
        }
        return new AppendEntries(
                from,
                to,
                term,
                prevLog,
                entries(prevLog, message.getEntriesList(), term),
                notNegative("leader_commit", message.getLeaderCommit()),
                notNegative("round", message.getRound()));
    }

    private static List<LogEntry> entries(LogPosition prevLog, List<RaftProto.Entry> messages, long leaderTerm)
            throws MalformedMessageException {
        if (messages.isEmpty()) {
            return List.of();
        }
        var entries = new ArrayList<LogEntry>(messages.size());
        long index = prevLog.index();
        long term = Math.max(1, prevLog.term());
        for (int i = 0; i < messages.size(); i++) {
            var message = messages.get(i);
            index++;
            // Terms never decrease along a log, and no entry has a later term than the leader that sends it (P 5.3).
            if (message.getTerm() < term || message.getTerm() > leaderTerm) {
                throw impossible(
                        "entry " + index + " has term " + message.getTerm() + ", not " + term + " to " + leaderTerm);
            }
            term = message.getTerm();
            var type = Enumerations.decode(message.getType());
            if (type == EntryType.CONFIGURATION) {
                // The algorithm reads a configuration as soon as it is in the log, and would have to stop if that
                // failed.
                FieldChecks.configuration(message.getPayload());
            }
            entries.add(new LogEntry(
                    index,
                    term,
                    type,
                    message.getProposer(),
                    message.getProposal(),
                    message.getPayload().asReadOnlyByteBuffer()));
        }
        return List.copyOf(entries);
    }

    private static AppendEntriesResponse accepted(
            long from, long to, long term, RaftProto.AppendEntriesAccepted message) throws MalformedMessageException {
        return new AppendEntriesResponse.Accepted(
                from,
                to,
                term,
                notNegative("round", message.getRound()),
                notNegative("match_index", message.getMatchIndex()));
    }

    private static AppendEntriesResponse rejected(
            long from, long to, long term, RaftProto.AppendEntriesRejected message) throws MalformedMessageException {
        long prevLogIndex = notNegative("prev_log_index", message.getPrevLogIndex());
        var hint = position(message.getHint(), term);
        if (hint.index() > prevLogIndex) {
            throw impossible("hint " + hint.index() + " is above prev_log_index " + prevLogIndex);
        }
        return new AppendEntriesResponse.Rejected(
                from, to, term, notNegative("round", message.getRound()), prevLogIndex, hint);
    }

    private static List<Proposal> proposals(RaftProto.ForwardedProposals message) {
        var proposals = new ArrayList<Proposal>(message.getProposalsCount());
        for (var proposal : message.getProposalsList()) {
            proposals.add(
                    new Proposal(proposal.getNumber(), proposal.getPayload().asReadOnlyByteBuffer()));
        }
        return proposals;
    }

    private static ProposalsRefused proposalsRefused(long from, long to, long term, RaftProto.ProposalsRefused message)
            throws MalformedMessageException {
        return new ProposalsRefused(
                from, to, term, List.copyOf(message.getNumbersList()), Enumerations.decode(message.getRefusal()));
    }
}
