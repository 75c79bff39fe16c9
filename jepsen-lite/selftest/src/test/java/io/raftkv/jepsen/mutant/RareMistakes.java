package io.raftkv.jepsen.mutant;

import static io.raftkv.jepsen.mutant.Mutants.ofServer;
import static io.raftkv.raft.mistake.Replacement.ofCore;

import io.raftkv.raft.mistake.Replacement;
import java.util.List;

/** Model-written mistakes that random faults and plain values do not show. Each needs its own part of the tester. */
final class RareMistakes {

    static final List<Mutant> ALL = List.of(
            Mutant.of(
                            "a checkpoint deletes files of the journal before it notes that they are not needed",
                            Trial.DRAWN,
                            1,
                            ofCore(
                                    "storage.Journal",
                                    "continueWith(current.number());",
                                    "deleteBefore(current.number()); continueWith(current.number());"))
                    .foundBy(2),
            Mutant.of(
                            "a truncation removes its marker before the deletions of segments are durable",
                            Trial.DRAWN,
                            1,
                            ofCore(
                                    "internal.storage.TruncationMarker",
                                    "disk.forceDirectory(Segment.DIRECTORY);\n        disk.delete(PATH);",
                                    "disk.delete(PATH);"))
                    .foundBy(502),
            Mutant.of(
                            "recovery finishes a truncation, and leaves its marker behind",
                            Trial.DRAWN,
                            1,
                            ofCore("internal.storage.LogRecovery", "TruncationMarker.remove(disk);", ""))
                    .foundBy(102),
            Mutant.of(
                            "a client stays with a server that has no leader",
                            Trial.DRAWN,
                            1,
                            new Replacement(
                                    "kv-client",
                                    "io.raftkv.client.UnaryCall",
                                    "if (verdict != Verdict.REFUSED ||",
                                    "if (verdict == Verdict.UNKNOWN || !departure.isPossible() ||"))
                    .foundBy(3),
            Mutant.of(
                            "a leader of three voters takes a learner's read for its confirmation",
                            Trial.of("register", "learner"),
                            10,
                            ofCore(
                                    "core.ReadRounds",
                                    "raft.configuration().isMajority(server -> server == raft.self() || server == read.from())",
                                    "raft.configuration().voters().size() <= 3"))
                    .foundBy(2),
            Mutant.of(
                            "a retried write forgets the doubt about an earlier attempt",
                            Trial.DRAWN,
                            1,
                            new Replacement(
                                    "kv-client",
                                    "io.raftkv.client.UnaryCall",
                                    "mayBeDone |= verdict",
                                    "mayBeDone = verdict"))
                    .foundBy(3),
            Mutant.of(
                            "the store renames a file that it has not fsynced",
                            Trial.DRAWN,
                            1,
                            ofCore("internal.storage.CurrentFile", "file.force();", ""))
                    .foundBy(4),
            Mutant.of(
                    "a leader grants a follower's read without a round, although the two are no majority",
                    Trial.of("register", "deposed-pair.txt").nodes(5),
                    10,
                    ofCore(
                            "core.ReadRounds",
                            "raft.configuration().isMajority(server -> server == raft.self() || server == read.from())",
                            "true")),
            Mutant.of(
                            "a new leader grants a follower's read before it has committed an entry of its term",
                            Trial.of("register", "kill-all+slow-link"),
                            10,
                            ofCore(
                                    "core.ReadRounds",
                                    "isConfirmedBySender(read, raft) && leader.hasCommittedInItsTerm(raft)",
                                    "isConfirmedBySender(read, raft)"))
                    .foundBy(2),
            Mutant.of(
                    "the encoder drops the round of an accepted AppendEntries",
                    Trial.of("register", "none").seconds(1),
                    1,
                    ofCore(
                            "internal.transport.MessageEncoder",
                            ".setRound(m.round())\n                        .setMatchIndex",
                            ".setMatchIndex")),
            Mutant.of(
                    "a compare of values for equality decodes them as UTF-8",
                    Trial.of("store", "none"),
                    3,
                    ofServer(
                            "mvcc.TxnCompare",
                            "? ByteString.",
                            "? stored.value().toStringUtf8().equals(compare.getValue().toStringUtf8()) ? 0 : ByteString.")),
            Mutant.of(
                    "the client library drops the lease of a put",
                    Trial.of("store", "none"),
                    3,
                    new Replacement("kv-client", "io.raftkv.client.RequestMessages", ".setLease(put.lease())", "")));

    private RareMistakes() {}
}
