package io.raftkv.jepsen.mutant;

import io.raftkv.raft.mistake.Replacement;
import java.util.List;

/** Mistakes in all three modules, written by models that had seen neither this tester nor the other lists. */
final class ModuleMistakes {

    static final List<Mutant> ALL = List.of(
            bug(
                    "a read joins the confirmation round that is already in progress",
                    "raft-core",
                    "raft.core.ReadRounds",
                    "        } else {\n" + "            waiting.add(read);",
                    "        } else if (!confirming.isEmpty()) {\n"
                            + "            confirming.add(read);\n"
                            + "        } else {\n"
                            + "            waiting.add(read);"),
            bug(
                    "the leader counts its own entries towards the majority before they are on its disk",
                    "raft-core",
                    "raft.core.Leader",
                    "raft.configuration().reachedByMajority(this::matchIndex);",
                    "raft.configuration()\n"
                            + "                .reachedByMajority(server -> server == self ? raft.log().lastIndex() : matchIndex(server));"),
            bug(
                    "proposals sent to a lost leader are sent again to the next one",
                    "raft-core",
                    "raft.internal.node.request.PendingProposals",
                    "        for (Pending<R> lost : handed.values()) {\n"
                            + "            fail(lost, new RaftException.OutcomeUnknown(\"the leader was lost before it answered the proposal\"));\n"
                            + "        }\n",
                    "        held.addAll(0, handed.values());\n"),
            bug(
                    "truncating the log leaves the durable index at the old end",
                    "raft-core",
                    "raft.internal.storage.SegmentedLog",
                    "        summary.truncate(fromIndex);\n" + "        durableIndex = lastIndex();\n",
                    "        summary.truncate(fromIndex);\n"),
            bug(
                    "truncating a journaled log does not begin a new epoch",
                    "raft-core",
                    "raft.internal.storage.JournaledLog",
                    "write instanceof Effects.Write.Truncate || write instanceof Effects.Write.Reset",
                    "write instanceof Effects.Write.Reset"),
            bug(
                    "replicas that write during a journal checkpoint are forgotten when it ends",
                    "raft-core",
                    "raft.host.GroupCommit",
                    "                isInCheckpoint = false;\n"
                            + "                journal.endCheckpointWithoutFreeing();",
                    "                isInCheckpoint = false;\n"
                            + "                unsettled.clear();\n"
                            + "                journal.endCheckpointWithoutFreeing();"),
            bug(
                    "entries go on the wire with the term of the message instead of their own",
                    "raft-core",
                    "raft.internal.transport.MessageEncoder",
                    ".setTerm(entry.term())",
                    ".setTerm(message.term())"),
            bug(
                    "installing a snapshot keeps the cache of newest key versions",
                    "kv-server",
                    "server.mvcc.KeyCaches",
                    "recent.clear();",
                    ""),
            bug(
                    "a session write discards the outcomes of all lower numbers, even unanswered ones",
                    "kv-server",
                    "server.state.Sessions",
                    "long last = Math.min(answered, before.answered() + MAX_UNANSWERED);",
                    "long last = Math.min(write.getNumber() - 1, before.answered() + MAX_UNANSWERED);"),
            bug(
                    "a compaction is checked against the revision from before its batch",
                    "kv-server",
                    "server.state.ApplyBatch",
                    "if (request.getRevision() > revision) {",
                    "if (request.getRevision() > store.state().revision()) {"),
            bug(
                    "a put without a lease leaves the key attached to its former lease",
                    "kv-server",
                    "server.mvcc.RevisionWriter",
                    "        leases.move(key, previous.lease(), next.lease());",
                    "        if (next.lease() != 0) {\n"
                            + "            leases.move(key, previous.lease(), next.lease());\n"
                            + "        }"),
            bug(
                    "watches that catch up together read history from the last one's position",
                    "kv-server",
                    "server.watch.Deliveries",
                    "from = Math.min(from, watch.next());",
                    "from = watch.next();"),
            bug(
                    "a lock waiter takes its turn as soon as the key ahead of it is deleted",
                    "kv-server",
                    "server.lock.WaitQueue",
                    "                    if (refused == null) {\n"
                            + "                        awaitTurn(name, claim, turn);",
                    "                    if (refused == null) {\n"
                            + "                        turn.complete(answer.getHeader().getRevision());"),
            bug(
                    "deleted users and roles stay in the store",
                    "kv-server",
                    "server.state.AuthRecords",
                    "for (String name : stored.keySet()) {",
                    "for (String name : next.keySet()) {"),
            bug(
                    "a transaction with only compares is served as a serializable read",
                    "kv-server",
                    "server.state.TxnRoute",
                    "        if (request.getSuccessCount() == 0 && request.getFailureCount() == 0) {\n"
                            + "            return READ_LINEARIZABLE; // only compares, so no range allows stale data\n"
                            + "        }\n",
                    ""),
            bug(
                    "after a failed proposal to end leases the lessor never proposes another",
                    "kv-server",
                    "server.lease.Lessor",
                    "            isProposing = false;\n" + "            if (failure == null && isFull) {",
                    "            if (failure != null) {\n"
                            + "                return;\n"
                            + "            }\n"
                            + "            isProposing = false;\n"
                            + "            if (isFull) {"),
            bug(
                    "a resumed watch moves its position to the server's revision when it is accepted",
                    "kv-client",
                    "client.Watcher",
                    "if (next == 0) {",
                    "if (watch.startRevision() == 0) {"),
            bug(
                    "only the latest repeated attempt decides whether a write may have happened",
                    "kv-client",
                    "client.UnaryCall",
                    "mayBeDone |= verdict == Verdict.UNKNOWN;",
                    "mayBeDone = verdict == Verdict.UNKNOWN;"),
            bug(
                    "later pages of a range are read at the current revision",
                    "kv-client",
                    "client.RangePages",
                    "Get.of(rest).atRevision(get.revision()).content(content)",
                    "Get.of(rest).content(content)"),
            bug(
                    "the client counts a renewed lease from the answer instead of the request",
                    "kv-client",
                    "client.Lease",
                    "endNanos = now + nanos(renewed.ttl());",
                    "endNanos = now() + nanos(renewed.ttl());"),
            bug(
                    "a retried write remembers only its previous attempt's doubt",
                    "kv-client",
                    "client.UnaryCall",
                    "mayBeDone |= verdict == Verdict.UNKNOWN;",
                    "mayBeDone = verdict == Verdict.UNKNOWN;"),
            bug(
                    "a watch without a start revision starts from the present again after a reconnect",
                    "kv-client",
                    "client.Watcher",
                    "            if (next == 0) {\n",
                    "            if (watch.startRevision() == 0) {\n"),
            bug(
                    "a renewed lease is counted from the answer instead of from the request",
                    "kv-client",
                    "client.Lease",
                    "endNanos = now + nanos(renewed.ttl());",
                    "endNanos = now() + nanos(renewed.ttl());"),
            bug(
                    "later pages of a historical range are read at the revision of the first answer",
                    "kv-client",
                    "client.RangePages",
                    "this.get = get.revision() == 0 ? get.atRevision(first.header().revision()) : get;",
                    "this.get = get.atRevision(first.header().revision());"));

    private ModuleMistakes() {}

    static Mutant bug(String name, String module, String type, String right, String wrong) {
        return Mutant.of(name, Trial.DRAWN, 1, new Replacement(module, "io.raftkv." + type, right, wrong));
    }
}
