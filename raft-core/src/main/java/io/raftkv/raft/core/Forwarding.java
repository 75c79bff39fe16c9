package io.raftkv.raft.core;

import java.util.List;

/**
 * Takes the requests of a server's clients to the leader, and the leader's answers back (D 6.2). Every request reaches
 * the leader as a message. If the server leads itself, that message arrives at once, so a leader treats its own clients
 * like those of its followers.
 */
final class Forwarding {

    private Forwarding() {}

    // To the leader.

    /** Forwards proposals, in messages no larger than an AppendEntries. */
    static void propose(List<Proposal> proposals, Raft raft) {
        if (raft.leader() == 0) {
            proposals.forEach(proposal -> refuse(raft.self(), proposal.number(), Refusal.NOT_LEADER, raft));
            return;
        }
        int begin = 0;
        long bytes = 0;
        for (int i = 0; i < proposals.size(); i++) {
            bytes += proposals.get(i).sizeInBytes();
            if (bytes > raft.config().windows().maxAppendBytes() && i > begin) {
                forward(proposals.subList(begin, i), raft);
                begin = i;
                bytes = proposals.get(i).sizeInBytes();
            }
        }
        forward(proposals.subList(begin, proposals.size()), raft);
    }

    private static void forward(List<Proposal> proposals, Raft raft) {
        route(new ForwardedProposals(raft.self(), raft.leader(), raft.currentTerm(), List.copyOf(proposals)), raft);
    }

    static void read(long readId, Raft raft) {
        if (raft.leader() == 0) {
            raft.effects().refuse(new Effects.Refused.ReadRefused(readId, Refusal.NOT_LEADER));
        } else {
            route(new ForwardedRead(raft.self(), raft.leader(), raft.currentTerm(), readId), raft);
        }
    }

    static void change(long number, MembershipChange change, Raft raft) {
        if (raft.leader() == 0) {
            refuse(raft.self(), number, Refusal.NOT_LEADER, raft);
        } else {
            route(new ForwardedChange(raft.self(), raft.leader(), raft.currentTerm(), number, change), raft);
        }
    }

    // Back to the server whose client asked.

    /** Refuses a proposal or a membership change. */
    static void refuse(long proposer, long number, Refusal refusal, Raft raft) {
        route(new ProposalsRefused(raft.self(), proposer, raft.currentTerm(), List.of(number), refusal), raft);
    }

    /** Refuses a read, because this server does not lead. */
    static void refuse(ForwardedRead read, Raft raft) {
        route(read.refused(raft.currentTerm()), raft);
    }

    /** Allows a read to be served once everything up to {@code readIndex} is applied. */
    static void grant(ForwardedRead read, long readIndex, Raft raft) {
        route(read.granted(readIndex, raft.currentTerm()), raft);
    }

    /** These messages have the current term and change no role, so a server can receive one in the middle of a step. */
    private static void route(Message message, Raft raft) {
        if (message.to() == raft.self()) {
            raft.receive(message);
        } else {
            raft.send(message);
        }
    }

    // Back to the client.

    static void onRefused(ProposalsRefused refused, Raft raft) {
        for (long number : refused.numbers()) {
            raft.effects().refuse(new Effects.Refused.ProposalRefused(number, refused.refusal()));
        }
    }

    /** Valid however late it arrives, because a majority was in the leader's term after the read had begun to wait. */
    static void onReadResponse(ForwardedReadResponse response, Raft raft) {
        switch (response) {
            case ForwardedReadResponse.Granted granted ->
                raft.effects().grantRead(granted.readId(), granted.readIndex());
            case ForwardedReadResponse.Refused refused ->
                raft.effects().refuse(new Effects.Refused.ReadRefused(refused.readId(), Refusal.NOT_LEADER));
        }
    }
}
