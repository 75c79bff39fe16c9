package io.raftkv.jepsen.mutant;

import static io.raftkv.jepsen.mutant.ModuleMistakes.bug;

import java.util.List;

/** Two further sets of 20 model-written mistakes, of the same origin as the {@link ModuleMistakes}. */
final class DrilledMistakes {
    static final List<Mutant> ALL = List.of(
            bug(
                    "read before first commit",
                    "raft-core",
                    "raft.core.Leader",
                    "if (hasCommittedInItsTerm(raft)) {\n" + "            reads.beginForReads(raft);",
                    "if (raft.log().commitIndex() > 0) {\n" + "            reads.beginForReads(raft);"),
            bug(
                    "half is a majority",
                    "raft-core",
                    "raft.core.Configuration",
                    "values[(values.length - 1) / 2];",
                    "values[values.length / 2];"),
            bug(
                    "inbox closed after install",
                    "raft-core",
                    "raft.internal.node.snapshot.SnapshotLoop",
                    "incoming.reopen();",
                    "incoming.close();"),
            bug(
                    "durable index survives truncation",
                    "raft-core",
                    "raft.internal.storage.SegmentedLog",
                    "summary.truncate(fromIndex);\n" + "        durableIndex = lastIndex();",
                    "summary.truncate(fromIndex);"),
            bug(
                    "compaction drops later configurations",
                    "raft-core",
                    "raft.internal.storage.LogSummary",
                    "entry -> entry.index() <= snapshot.lastIncluded().index());",
                    "entry -> entry.index() <= lastIndex);"),
            bug(
                    "rejection hint off by one",
                    "raft-core",
                    "raft.internal.transport.MessageDecoder",
                    "if (hint.index() > prevLogIndex) {",
                    "if (hint.index() >= prevLogIndex) {"),
            bug(
                    "no answer to non members",
                    "raft-core",
                    "raft.host.ReplicaHandle",
                    "host != null ? host : nonMembers.getOrDefault(server, 0L);",
                    "host == null ? 0 : host;"),
            bug(
                    "watch resumes after first event",
                    "kv-client",
                    "client.Watcher",
                    "var last = events.events().getLast();",
                    "var last = events.events().getFirst();"),
            bug(
                    "txn read only ignores else",
                    "kv-client",
                    "client.Txn",
                    "areReadOnly(success) && areReadOnly(failure);",
                    "areReadOnly(success);"),
            bug(
                    "lock taken when predecessor leaves",
                    "kv-client",
                    "client.LockQueue",
                    "if (!awaitDeletion(ahead.getKvs(0).getKey(), read, lease, deadline)) {\n"
                            + "                return null;\n"
                            + "            }",
                    "if (!awaitDeletion(ahead.getKvs(0).getKey(), read, lease, deadline)) {\n"
                            + "                return null;\n"
                            + "            }\n"
                            + "            if (!lease.isLost()) {\n"
                            + "                return new Turn(name, lease, key, created, read);\n"
                            + "            }"),
            bug(
                    "session forgets oldest unanswered",
                    "kv-server",
                    "server.state.Sessions",
                    "long last = Math.min(answered, before.answered() + MAX_UNANSWERED);",
                    "long last = Math.min(answered + 1, before.answered() + MAX_UNANSWERED);"),
            bug(
                    "expiry ignores later renewal",
                    "kv-server",
                    "server.state.ApplyBatch",
                    "if (lease == null || lease.renewedAt() != judgement.getRenewedAt()) {",
                    "if (lease == null || lease.renewedAt() < judgement.getRenewedAt()) {"),
            bug(
                    "failed read index ignored",
                    "kv-server",
                    "server.kv.ReplicatedStore",
                    "return linearize().thenCompose(index -> readNow(read));",
                    "return linearize().handle((index, failure) -> read).thenCompose(this::readNow);"),
            bug(
                    "blocked watch skips revision",
                    "kv-server",
                    "server.watch.Deliveries",
                    "watch.moveTo(firstRevision);",
                    "watch.moveTo(firstRevision + 1);"),
            bug(
                    "history cut inside revision",
                    "kv-server",
                    "server.mvcc.EventHistory",
                    "if (main != last && (count >= wanted.maxEvents() || bytes >= ENOUGH_BYTES)) {",
                    "if (count >= wanted.maxEvents() || (main != last && bytes >= ENOUGH_BYTES)) {"),
            bug(
                    "key stays on former lease",
                    "kv-server",
                    "server.mvcc.BatchLeases",
                    "if (from != 0) {\n"
                            + "            LeaseRecords.detach(transaction, from, key);\n"
                            + "        }\n"
                            + "        if (to != 0) {\n"
                            + "            LeaseRecords.attach(transaction, to, key);\n"
                            + "        }",
                    "if (to != 0) {\n"
                            + "            LeaseRecords.attach(transaction, to, key);\n"
                            + "        } else {\n"
                            + "            LeaseRecords.detach(transaction, from, key);\n"
                            + "        }"),
            bug(
                    "current file not synced",
                    "raft-core",
                    "raft.internal.storage.CurrentFile",
                    "file.force();\n" + "        }",
                    "}"),
            bug(
                    "shared install not flushed",
                    "kv-server",
                    "server.store.rocksdb.SharedRocks",
                    "discardAfter(\n"
                            + "                    () -> {\n"
                            + "                        try {\n"
                            + "                            next.backlog().flush();\n"
                            + "                        } finally {\n"
                            + "                            live.replace(next.region());\n"
                            + "                        }\n"
                            + "                    },\n"
                            + "                    former);",
                    "discardAfter(() -> live.replace(next.region()), former);"),
            bug(
                    "deleted role stays on disk",
                    "kv-server",
                    "server.state.AuthRecords",
                    "if (!next.containsKey(name)) {\n"
                            + "                transaction.delete(Space.META, key(prefix, name));\n"
                            + "            }",
                    "if (!next.containsKey(name)) {\n"
                            + "                transaction.delete(Space.META, key(USER, name));\n"
                            + "            }"),
            bug(
                    "uncommitted member change reported done",
                    "kv-server",
                    "server.members.ConfigurationChange",
                    "return status.configurationIsCommitted()\n"
                            + "                && !status.configuration().isJoint()\n"
                            + "                && isMade(change, status.configuration());",
                    "return !status.configuration().isJoint() && isMade(change, status.configuration());"),
            bug(
                    "follower commits to own log end",
                    "raft-core",
                    "raft.core.Follower",
                    "Math.min(leaderCommit, lastNewIndex);",
                    "Math.min(leaderCommit, raft.log().lastIndex());"),
            bug(
                    "heartbeat ack overtakes fsync",
                    "raft-core",
                    "raft.internal.node.pipeline.EffectDispatcher",
                    "effects.writes().isEmpty() && unfinishedWrites.isEmpty();",
                    "effects.writes().isEmpty();"),
            bug(
                    "proposals resent to next leader",
                    "raft-core",
                    "raft.internal.node.request.PendingProposals",
                    "for (Pending<R> lost : handed.values()) {\n"
                            + "            fail(lost, new RaftException.OutcomeUnknown(\"the leader was lost before it answered the proposal\"));\n"
                            + "        }",
                    "held.addAll(0, handed.values()); // the next leader gets them"),
            bug(
                    "no epoch on truncate",
                    "raft-core",
                    "raft.internal.storage.JournaledLog",
                    "write instanceof Effects.Write.Truncate || write instanceof Effects.Write.Reset",
                    "write instanceof Effects.Write.Reset"),
            bug(
                    "welcome timeout not reported",
                    "raft-core",
                    "raft.transport.OutgoingStream",
                    "end(Status.DEADLINE_EXCEEDED.withDescription(\"no answer within \" + WELCOME_TIMEOUT_MILLIS + \" ms\"));",
                    "close();"),
            bug(
                    "checkpoint awaits nobody",
                    "raft-core",
                    "raft.host.GroupCommit",
                    "awaited.addAll(unsettled);\n" + "            unsettled.clear();",
                    "unsettled.clear();\n" + "            awaited.addAll(unsettled);"),
            bug(
                    "watch from now not pinned",
                    "kv-client",
                    "client.Watcher",
                    "if (next == 0) {\n"
                            + "                next = header.revision() + 1;\n"
                            + "            }\n"
                            + "            seen = seen.with(header);",
                    "seen = seen.with(header);"),
            bug(
                    "doubt forgotten on retry",
                    "kv-client",
                    "client.UnaryCall",
                    "mayBeDone |= verdict == Verdict.UNKNOWN;",
                    "mayBeDone = verdict == Verdict.UNKNOWN;"),
            bug(
                    "pages not pinned",
                    "kv-client",
                    "client.RangePages",
                    "Get.of(rest).atRevision(get.revision()).content(content);",
                    "Get.of(rest).content(content);"),
            bug(
                    "history check reads locally",
                    "kv-client",
                    "client.SeenHistory",
                    "Get.of(key.isEmpty() ? LOWEST_KEY : key).content(Get.Content.COUNT);",
                    "Get.of(key.isEmpty() ? LOWEST_KEY : key)\n"
                            + "                .content(Get.Content.COUNT)\n"
                            + "                .consistency(Get.Consistency.SERIALIZABLE);"),
            bug("install keeps version cache", "kv-server", "server.mvcc.KeyCaches", "recent.clear();", ""),
            bug(
                    "renewals stall after failure",
                    "kv-server",
                    "server.lease.Renewals",
                    "end.run();\n                if (answer == null) {",
                    "if (answer != null) { end.run(); }\n if (answer == null) {"),
            bug(
                    "range stream unpinned",
                    "kv-server",
                    "server.mvcc.RangeReader",
                    ".setKey(rest.key())\n" + "                .setRevision(readRevision)",
                    ".setKey(rest.key())"),
            bug(
                    "progress for lagging watch",
                    "kv-server",
                    "server.watch.OpenWatch",
                    "return isUpToDate && startRevision <= revision && next <= revision + 1;",
                    "return startRevision <= revision && next <= revision + 1;"),
            bug(
                    "compaction drops events of goal",
                    "kv-server",
                    "server.mvcc.Compaction",
                    "if (Revision.decode(event).main() < goal) {",
                    "if (Revision.decode(event).main() <= goal) {"),
            bug(
                    "lock granted when predecessor leaves",
                    "kv-server",
                    "server.lock.WaitQueue",
                    "if (refused == null) {\n"
                            + "                        awaitTurn(name, claim, turn);\n"
                            + "                    }",
                    "if (refused == null) {\n"
                            + "                        turn.complete(answer.getHeader().getRevision());\n"
                            + "                    }"),
            bug(
                    "flush not atomic",
                    "kv-server",
                    "server.store.rocksdb.RocksTuning",
                    ".setCreateMissingColumnFamilies(true)\n" + "            .setAtomicFlush(true)",
                    ".setCreateMissingColumnFamilies(true)"),
            bug(
                    "relay retries after lost connection",
                    "kv-server",
                    "server.api.route.Relay",
                    "if (ForwardingService.DECLINED.equals(verdict)) {",
                    "boolean isUnreached = verdict == null && !isAccepted && status.getCode() == Status.Code.UNAVAILABLE;\n"
                            + "            if (ForwardingService.DECLINED.equals(verdict) || isUnreached) {"),
            bug(
                    "cached read ahead of header",
                    "kv-server",
                    "server.state.KeyReads",
                    "|| newest.written().main() > now.revision()",
                    "|| (newest.isAlive() && newest.written().main() > now.revision())"),
            bug(
                    "txn failure branch unchecked",
                    "kv-server",
                    "server.permissions.Access",
                    "require(request.getSuccessList());\n" + "        require(request.getFailureList());",
                    "require(request.getSuccessList());"));

    private DrilledMistakes() {}
}
