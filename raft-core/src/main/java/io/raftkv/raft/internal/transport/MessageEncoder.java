package io.raftkv.raft.internal.transport;

import com.google.protobuf.UnsafeByteOperations;
import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.AppendEntriesResponse;
import io.raftkv.raft.core.ForwardedChange;
import io.raftkv.raft.core.ForwardedProposals;
import io.raftkv.raft.core.ForwardedRead;
import io.raftkv.raft.core.ForwardedReadResponse;
import io.raftkv.raft.core.InstallSnapshot;
import io.raftkv.raft.core.Invariants;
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

/** Converts the algorithm's messages to envelopes. */
public record MessageEncoder(Envelopes envelopes) implements Encoder<Message> {

    @Override
    public RaftProto.Envelope encode(Message message) {
        var envelope = envelopes.address(message.from(), message.to()).setTerm(message.term());
        switch (message) {
            case RequestVote m ->
                envelope.setRequestVote(RaftProto.RequestVote.newBuilder()
                        .setLastLog(position(m.lastLog()))
                        .setReason(Enumerations.encode(m.reason())));
            case RequestVoteResponse m ->
                envelope.setRequestVoteResponse(
                        RaftProto.RequestVoteResponse.newBuilder().setVoteGranted(m.voteGranted()));
            case PreVote m -> envelope.setPreVote(RaftProto.PreVote.newBuilder().setLastLog(position(m.lastLog())));
            case PreVoteResponse m ->
                envelope.setPreVoteResponse(
                        RaftProto.PreVoteResponse.newBuilder().setVoteGranted(m.voteGranted()));
            case AppendEntries m -> envelope.setAppendEntries(appendEntries(m));
            case AppendEntriesResponse.Accepted m ->
                envelope.setAppendEntriesAccepted(RaftProto.AppendEntriesAccepted.newBuilder()
                        .setRound(m.round())
                        .setMatchIndex(m.matchIndex()));
            case AppendEntriesResponse.Rejected m ->
                envelope.setAppendEntriesRejected(RaftProto.AppendEntriesRejected.newBuilder()
                        .setRound(m.round())
                        .setPrevLogIndex(m.prevLogIndex())
                        .setHint(position(m.hint())));
            case AppendEntriesResponse.Stale _ ->
                envelope.setAppendEntriesStale(RaftProto.AppendEntriesStale.getDefaultInstance());
            case ForwardedProposals m -> envelope.setForwardedProposals(forwardedProposals(m));
            case ProposalsRefused m ->
                envelope.setProposalsRefused(RaftProto.ProposalsRefused.newBuilder()
                        .addAllNumbers(m.numbers())
                        .setRefusal(Enumerations.encode(m.refusal())));
            case ForwardedRead m ->
                envelope.setForwardedRead(RaftProto.ForwardedRead.newBuilder().setReadId(m.readId()));
            case ForwardedReadResponse.Granted m ->
                envelope.setForwardedReadGranted(RaftProto.ForwardedReadGranted.newBuilder()
                        .setReadId(m.readId())
                        .setReadIndex(m.readIndex()));
            case ForwardedReadResponse.Refused m ->
                envelope.setForwardedReadRefused(
                        RaftProto.ForwardedReadRefused.newBuilder().setReadId(m.readId()));
            case ForwardedChange m -> envelope.setForwardedChange(MembershipCodec.encode(m));
            case TimeoutNow _ -> envelope.setTimeoutNow(RaftProto.TimeoutNow.getDefaultInstance());
            case Notice m ->
                envelope.setNotice(RaftProto.Notice.newBuilder()
                        .setKind(Enumerations.encode(m.kind()))
                        .addAllRefused(m.refused()));
            case InstallSnapshot m -> throw onlyWithItsSnapshot(m);
        }
        return envelope.build();
    }

    /**
     * {@inheritDoc}
     *
     * <p>Also checks that the entries have consecutive indexes. On the wire, entries have no index, so a gap would give
     * them wrong indexes at the peer. This method runs on the sender's thread, so the sender gets the exception.
     */
    @Override
    public long sizeOf(Message message) {
        return switch (message) {
            case AppendEntries m -> FIXED_BYTES + sizeOfEntries(m);
            case ProposalsRefused m ->
                FIXED_BYTES + (long) Long.BYTES * m.numbers().size();
            case Notice m -> FIXED_BYTES + (long) Long.BYTES * m.refused().size();
            case ForwardedChange m ->
                FIXED_BYTES + (long) MembershipCodec.encode(m).getSerializedSize();
            case InstallSnapshot m -> throw onlyWithItsSnapshot(m);
            default -> FIXED_BYTES + message.payloadBytes();
        };
    }

    private static IllegalArgumentException onlyWithItsSnapshot(InstallSnapshot message) {
        return new IllegalArgumentException(
                "InstallSnapshot cannot be sent by itself; send SnapshotPart.Offer instead: " + message);
    }

    private static long sizeOfEntries(AppendEntries message) {
        long index = message.prevLog().index();
        for (LogEntry entry : message.entries()) {
            index++;
            if (entry.index() != index) {
                throw Invariants.violation(
                        "entries of AppendEntries have a gap at " + entry.position() + " after " + message.prevLog());
            }
        }
        return message.payloadBytes();
    }

    private static RaftProto.AppendEntries appendEntries(AppendEntries message) {
        var builder = RaftProto.AppendEntries.newBuilder()
                .setPrevLog(position(message.prevLog()))
                .setLeaderCommit(message.leaderCommit())
                .setRound(message.round());
        for (LogEntry entry : message.entries()) {
            builder.addEntries(RaftProto.Entry.newBuilder()
                    .setTerm(entry.term())
                    .setType(Enumerations.encode(entry.type()))
                    .setProposer(entry.proposer())
                    .setProposal(entry.proposal())
                    .setPayload(UnsafeByteOperations.unsafeWrap(entry.payload()))
                    .build());
        }
        return builder.build();
    }

    private static RaftProto.ForwardedProposals forwardedProposals(ForwardedProposals message) {
        var builder = RaftProto.ForwardedProposals.newBuilder();
        for (Proposal proposal : message.proposals()) {
            builder.addProposals(RaftProto.Proposal.newBuilder()
                    .setNumber(proposal.number())
                    .setPayload(UnsafeByteOperations.unsafeWrap(proposal.payload()))
                    .build());
        }
        return builder.build();
    }

    static RaftProto.LogPosition position(LogPosition position) {
        return RaftProto.LogPosition.newBuilder()
                .setIndex(position.index())
                .setTerm(position.term())
                .build();
    }
}
