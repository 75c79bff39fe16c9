package io.raftkv.jepsen.mutant;

import static io.raftkv.jepsen.mutant.Mutants.ofServer;
import static io.raftkv.raft.mistake.Replacement.ofCore;

import java.util.List;

/** Mistakes in all parts of the API, written by a model that had not seen this tester. */
final class BlindMistakes {

    static final List<Mutant> ALL = List.of(
            // A Range with keys_only that is sorted by value returns the keys in the order of the keys, and with a
            // limit it returns the wrong ones.
            Mutant.of(
                    "keys without values are sorted by value after their values were dropped",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.RangeReader",
                            "!request.getKeysOnly() || request.getSortTarget() == RangeRequest.SortTarget.VALUE",
                            "!request.getKeysOnly()")),
            // A Range over an interval has a filter on revisions that excludes a key. The response has more = true
            // although it contains every matching key, even without a limit.
            Mutant.of(
                    "a filtered range says that there is more when only its filters left keys out",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.RangeReader",
                            "setMore(selected.hasMore())",
                            "setMore(count > response.getKvsCount())")),
            // A Range of one key runs while the member applies the deletion of that key and has not committed the
            // batch. It finds no key, but its header names the revision before the deletion, at which the key exists.
            Mutant.of(
                    "a read of one key sees a deletion one revision too early",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.RevisionWriter",
                            "NewestVersion.notAliveAt(before + 1)",
                            "NewestVersion.notAliveAt(before)")),
            // A Txn deletes [a, c) and then [b, e). The second deletion reports 0 keys, and the keys from c to e still
            // exist.
            Mutant.of(
                    "a deletion in a Txn is skipped if it begins inside an earlier one",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.RevisionWriter",
                            "interval.isSingleKey() ? List.of(interval) : done.missingOf(interval)",
                            "done.contains(interval.key()) ? List.<Interval>of() : List.of(interval)")),
            // A Txn writes a key and then has a nested Txn that compares it. The compare sees the new state instead of
            // the one before the Txn, so the wrong branch is executed.
            Mutant.of(
                    "the compares of a nested Txn see the writes of the outer one",
                    Trial.DRAWN,
                    1,
                    ofServer("mvcc.TxnRunner", "execute(nested.next())", "execute(choose(operation.getRequestTxn()))")),
            // Compactions to 20 and then to 10 are applied in one batch, because they are concurrent or a member
            // catches up. Both succeed there, and that member answers reads of revision 15, which the others refuse as
            // compacted.
            Mutant.of(
                    "an older compaction undoes a newer one of the same batch",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "state.ApplyBatch",
                            "request.getRevision() <= compactedRevision",
                            "request.getRevision() <= store.state().compactedRevision()")),
            // A member has a watch of [a, z) and one of the key b. The index of the watches forgets how far the first
            // one reaches, so it silently misses the events of the keys after b.
            Mutant.of(
                    "a wide watch misses the events beyond narrower watches that begin after it",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "watch.SelectionTree",
                            "end = left == null ? end : Interval.laterEnd(end, left.furthestEnd());",
                            "")),
            // A client cancels a watch that still reads history, or that is paused because the client reads slowly. The
            // cancellation is confirmed, but events with that id keep arriving.
            Mutant.of(
                    "a watch that is cancelled before it has caught up goes on",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "watch.Deliveries",
                            "        behind.remove(watch);\n        watch.stream().blocked().remove(watch);\n",
                            "")),
            // A client creates a watch with the id 1 and then two without an id on the same stream. The last gets the
            // id 1, too: events of both arrive under it, and the first can no longer be cancelled.
            Mutant.of(
                    "the server gives a watch an id that the client has chosen for another",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "watch.WatchStream",
                            "do {\n            lastId++;\n        } while (byId.containsKey(lastId));",
                            "lastId++;")),
            // Two keep-alives for the same lease reach a member while it is committing other renewals. The first never
            // gets a response, and its stream does not end after the client has closed its side.
            Mutant.of(
                    "of two waiting keep-alives for one lease only the later is answered",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lease.Renewals",
                            "answer = waiting.computeIfAbsent(new Renewal(caller, id), _ -> new CompletableFuture<>());",
                            "answer = new CompletableFuture<>();\n            waiting.put(new Renewal(caller, id), answer);")),
            // A member that lags or is cut off answers LeaseTimeToLive at once: with -1 for a lease whose grant was
            // acknowledged, or with time left and keys for one whose revocation was acknowledged.
            Mutant.of(
                    "the time to live of a lease is answered from what the member has applied",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lease.LeaseRequests",
                            "replicated.read(() -> {\n            var response = LeaseTimeToLiveResponse",
                            "replicated.readNow(() -> {\n            var response = LeaseTimeToLiveResponse")),
            // A leader or candidate campaigns again with its lease and another value. The call succeeds, but Leader,
            // Observe and a Range of its key still show the former value.
            Mutant.of(
                    "a second campaign with the same lease keeps the value of the first",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lock.WaitQueue",
                            "var found = answer.getResponses(0).getResponseRange();",
                            "var found = answer.getResponses(0).getResponseRange(); put.clearValue().setIgnoreValue(true);")),
            // A client waits for a lock or observes an election on a member that falls behind and gets a snapshot with
            // a later compaction, or a compaction overtakes its look. Its internal watch is cancelled and it never
            // looks again: Lock hangs although the lock is free.
            Mutant.of(
                    "a waiter sleeps for ever after a compaction has cancelled its watch",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lock.Change",
                            "read.getEventsCount() > 0 || read.getCanceled()",
                            "read.getEventsCount() > 0")),
            // A role has READWRITE for an interval and is then granted READ for the same interval, which must replace
            // it. Its users can still write, and RoleGet lists both permissions.
            Mutant.of(
                    "granting a weaker permission for the same keys leaves the stronger one",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "permissions.AuthChanges",
                            "var permissions = without(role, added.getKey(), added.getRangeEnd());",
                            "var permissions = new ArrayList<>(role.getKeyPermissionList());\n"
                                    + "        permissions.remove(added);")),
            // After a change of a password or a new user was acknowledged, Authenticate on a member that lags or is cut
            // off refuses the right password, and gives a token for the old one.
            Mutant.of(
                    "a login checks the password against what the member has applied",
                    Trial.DRAWN,
                    1,
                    ofServer("auth.Logins", "replicated.linearize()", "CompletableFuture.completedFuture(0L)")),
            // A write of a session is refused, for example a put with ignore_value of a missing key or with an unknown
            // lease. When the same numbered write arrives again after the cause has gone, it is executed instead of
            // refused again.
            Mutant.of(
                    "a session does not remember that a write was refused",
                    Trial.DRAWN,
                    1,
                    ofServer("state.KvStateMachine", "batch.sessions().remember(request, outcome, index);", "")),
            // A key was last written at or before the compacted revision and is written again after revision R. HashKV
            // of R then changes, with the same compacted revision, and differs between members that have and have not
            // applied that write.
            Mutant.of(
                    "the hash of a past revision leaves out compacted keys that were written again later",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.KvHash",
                            "if (main <= revision) {",
                            "if (main > revision) {\n                    before = key;\n                } else {")),
            // The leader is lost or cut off while a MemberPromote or MemberUpdate is on its way. The server checks only
            // that the member exists and reports success, but the member is still a learner or has its former peer URL.
            Mutant.of(
                    "a promotion or an update of a member that was lost with the leader is reported as made",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "members.ConfigurationChange",
                            "configuration.isVoter(server)",
                            "configuration.contains(server)"),
                    ofServer(
                            "members.ConfigurationChange",
                            "address.equals(configuration.addresses().get(server))",
                            "configuration.contains(server)")),
            // A member applies the first entry of a new leader, or a configuration, in one batch with later writes. A
            // waiting client gets the response of the next write, and the client of the last write gets none.
            Mutant.of(
                    "the answers of a batch are shifted by an entry that is no command",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "internal.node.pipeline.Applier",
                            "    waiting.add(batch.waiting().get(i));\n                }",
                            "}\n                waiting.add(batch.waiting().get(i));")),
            // A member restarts from a store whose last batch had several entries, or receives a snapshot of such a
            // store. It applies all but the first of them again, so its revisions and versions differ from those of the
            // others from then on.
            Mutant.of(
                    "the store records the first entry of a batch as its applied index",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "state.KvStateMachine",
                            "batch.commit(commands.get(results.size() - 1).index());",
                            "batch.commit(commands.getFirst().index());")));

    private BlindMistakes() {}
}
