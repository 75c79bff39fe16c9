package io.raftkv.jepsen.mutant;

import static io.raftkv.raft.mistake.Replacement.ofCore;

import java.util.List;

/**
 * Mistakes of {@code raft-core} that were not chosen with this tester in mind, to measure how many of those it finds. Each
 * one has a comment with its harm and a situation in which it shows.
 */
final class ConsensusMistakes {

    static final List<Mutant> ALL = List.of(
            // Two living servers of three never elect a leader. The third one is dead, one of them has a long tail of
            // an old term that was never committed, and the other has a shorter log that ends in a later term.
            Mutant.of(
                    "a server refuses its vote to a shorter log, even if that log ends in a later term",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "core.LogPosition",
                            "term > other.term || (term == other.term && index >= other.index)",
                            "term >= other.term && index >= other.index")),
            // A follower receives no more entries until the leader changes. The first message with entries that a new
            // leader sends to it is lost. If that happens to every follower, the cluster commits nothing.
            Mutant.of(
                    "a new leader never resends the first entries that it has sent to a follower",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "core.Replication",
                            "hasInflight &=\n"
                                    + "                    raft.now() - sentAt <"
                                    + " raft.config().heartbeatInterval().toNanos();",
                            "")),
            // The last write before a pause is not committed, or a follower answers no reads. A message with entries
            // is lost and no client writes anything afterwards.
            Mutant.of(
                    "heartbeats do not reveal that a message with entries was lost",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "core.Peer",
                            "Math.max(nextIndex(), raft.log().firstIndex()) - 1;",
                            "Math.max(entries.isEmpty() ? matchIndex + 1 : nextIndex(), raft.log().firstIndex()) -"
                                    + " 1;")),
            // Two leaders commit different entries. The cluster has two or four voters, perhaps only while its
            // members change, and a partition divides them into halves.
            Mutant.of(
                    "half of an even number of voters counts as a majority",
                    Trial.DRAWN,
                    1,
                    ofCore("core.Configuration", "values[(values.length - 1) / 2]", "values[values.length / 2]")),
            // A former leader returns stale data. It was suspended or its links are slow, and an answer from before
            // the election of its successor arrives after it has received the read.
            Mutant.of(
                    "a late answer to an earlier message confirms the current round of reads",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "core.Leader",
                            "peer.hear(raft.now(), accepted.round());",
                            "peer.hear(raft.now(), round());")),
            // The leader accepts no more writes, for good. The message that tells the target to take over is lost, or
            // the target does not win its election.
            Mutant.of(
                    "a leadership transfer never ends if its target was told to take over and does not",
                    Trial.DRAWN,
                    1,
                    ofCore("core.LeadershipTransfer", "told = true;", "told = true;\n deadline = Long.MAX_VALUE;")),
            // All writes through a follower time out until the leader changes. That follower was restarted and has
            // drawn a lower number to count from.
            Mutant.of(
                    "the leader ignores the proposals of a restarted follower whose numbers start lower than before",
                    Trial.DRAWN,
                    1,
                    ofCore("core.ForwardedOnce", "number >>> Proposal.RUN_BITS", "0")),
            // A follower never catches up while the leader stays the same. It crashes or is cut off during the
            // transfer of a snapshot, for long enough that the leader gives up.
            Mutant.of(
                    "a follower gets no other snapshot after the transfer of one was given up",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "internal.node.snapshot.OutgoingSnapshots",
                            "listener.report(new Input.SnapshotTransferEnded(transfer.request()));",
                            "if (transfer.isComplete()) {\n"
                                    + " listener.report(new Input.SnapshotTransferEnded(transfer.request()));\n"
                                    + " }")),
            // A server loses entries that it has acknowledged, or refuses to start. It has replaced the end of its
            // log by the entries of a new leader, and then loses power.
            Mutant.of(
                    "a server does not force the entries that replace deleted ones",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "internal.storage.SegmentedLog",
                            "summary.truncate(fromIndex);\n        durableIndex = lastIndex();",
                            "summary.truncate(fromIndex);")),
            // A server refuses to start, because its state machine is ahead of its log. Its disk is slow, the store
            // is made durable before the end of the log is, and the server crashes.
            Mutant.of(
                    "a server applies committed entries that its own disk does not have yet",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "internal.node.pipeline.EffectDispatcher",
                            "Math.min(commitIndex, parts.unfinishedWrites.lastIndexNotCovered())",
                            "commitIndex")),
            // A client repeats a write that takes effect later, so it takes effect twice. The leader is slow or cut
            // off, but the follower that has forwarded the write to it still follows it when the request times out.
            Mutant.of(
                    "a proposal that times out after it was sent to the leader is reported as never sent",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "internal.node.request.PendingProposals",
                            "new RaftException.OutcomeUnknown(\"no answer",
                            "new RaftException.NoLeader(\"no answer")),
            // A server fails when a follower needs an entry that should still be there, and does not start again. Its
            // log has more than one file, and the first one contains entries before and after the compacted index.
            Mutant.of(
                    "compaction of the log deletes a file that still contains needed entries",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "internal.storage.SegmentList",
                            "segments.getFirst().lastIndex() <= index",
                            "segments.getFirst().firstIndex() <= index")),
            // The cluster commits nothing and elects nobody else for as long as a link fault lasts: the leader can
            // send to the others but hears nothing from them. In a partition, the clients of the former leader wait
            // in vain.
            Mutant.of(
                    "a leader that hears from no majority goes on as long as its own disk works",
                    Trial.DRAWN,
                    1,
                    ofCore("core.CheckQuorum", "quorumDeadline = majorityHeard +", "quorumDeadline = now +")),
            // A follower receives no more entries until the leader changes. The leader was restarted and reads old
            // entries from its disk for that follower, which rejects an earlier message in the meantime.
            Mutant.of(
                    "a leader reads nothing more from disk for a follower after it has discarded entries read too late",
                    Trial.DRAWN,
                    1,
                    ofCore("core.Peer", "fetching = false;\n", "\n"),
                    ofCore(
                            "core.Peer",
                            "if (wanted && isWindowOpen(raft)) {",
                            "if (wanted && isWindowOpen(raft)) {\n fetching = false;")),
            // After 64 MiB of entries, a follower receives nothing more, and the cluster commits nothing. It only
            // takes a leader that stays the leader for long enough.
            Mutant.of(
                    "acknowledged entries still count towards the bytes in flight",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "core.Replication",
                            "inflightBytes -= inflight.removeFirst().bytes();",
                            "inflight.removeFirst();")),
            // The cluster commits nothing any more and cannot undo the change. One of three members is dead, and an
            // operator removes a living one.
            Mutant.of(
                    "a change of members is accepted if a majority of the old members is alive",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "core.MembershipChanges",
                            "!isForced && !target.isMajority(",
                            "!isForced && !current.isMajority(")),
            // A server refuses all requests until it is restarted. It has served about 16,000 linearizable reads.
            Mutant.of(
                    "reads that were answered still count as waiting",
                    Trial.DRAWN,
                    1,
                    ofCore("internal.node.request.PendingReads", "size -= granted.reads().size();", "")),
            // The cluster never elects a leader again. One of two members leads and is removed, and loses its
            // connection or crashes after it has appended the last step of the change and before the other member has
            // received it.
            Mutant.of(
                    "a server does not stand for election if the last entry of its log removes it, committed or not",
                    Trial.DRAWN,
                    1,
                    ofCore("core.Raft", "return log.mayHaveVoter(self());", "return configuration().isVoter(self());")),
            // A member that lags behind gets one snapshot after another and never catches up. The log is compacted
            // while each snapshot is being transferred, because clients write a lot.
            Mutant.of(
                    "compaction deletes the first entry that a follower needs after its snapshot",
                    Trial.DRAWN,
                    1,
                    ofCore("core.Raft", "neededFrom() - 1", "neededFrom()")),
            // A member can receive no snapshot until it is restarted, so it stays behind. The leader has changed just
            // before the member had received a whole snapshot.
            Mutant.of(
                    "a received snapshot that is not needed any more blocks all later ones",
                    Trial.DRAWN,
                    1,
                    ofCore("internal.node.pipeline.EffectDispatcher", "parts.snapshots.notNeeded(request);", "")),
            // The leader fails while it brings a follower up to date. It was restarted, so it reads the entries from
            // its log, and clients are writing.
            Mutant.of(
                    "a server reads entries from its log file that it has not written yet",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "internal.storage.SegmentedLog",
                            "if (to > durableIndex) {\n            flush();\n        }",
                            "")),
            // The data of a member differs from that of the others, or the member fails. It still had entries to
            // apply when it installed a snapshot.
            Mutant.of(
                    "the entries before a snapshot are applied again after it",
                    Trial.DRAWN,
                    1,
                    ofCore("internal.node.pipeline.Applier", "gathered.clear();", "")),
            // A client waits for an answer for ever. There is no leader, an earlier request has timed out, and no
            // client sends another write to this server.
            Mutant.of(
                    "only the first of several waiting proposals times out",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "internal.node.request.PendingProposals",
                            "expireAt = Math.min(expireAt, next.deadline());",
                            "")),
            // Reads get no answer. The leader has changed while they waited for it.
            Mutant.of(
                    "reads that were sent to a lost leader are forgotten",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "internal.node.request.PendingReads",
                            "asked.values().forEach(lost -> waiting.addAll(lost.reads()));",
                            "")),
            // Reads time out in a healthy cluster. The message to the leader, or its answer, was lost.
            Mutant.of(
                    "a read whose message was lost is not sent again",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "internal.node.request.PendingReads",
                            "Math.min(now + retryNanos, reads.getFirst().deadline())",
                            "reads.getFirst().deadline()")),
            // A server refuses to start, because its log is incomplete. It crashes while it replaces its log by one
            // that begins after a received snapshot.
            Mutant.of(
                    "a server deletes its log before it notes that a snapshot replaces it",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "internal.storage.LogReset",
                            "new LogStart(LogStart.Stage.RESETTING, snapshot).write(disk, identity);",
                            "")));

    private ConsensusMistakes() {}
}
