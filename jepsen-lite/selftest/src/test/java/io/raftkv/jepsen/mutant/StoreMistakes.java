package io.raftkv.jepsen.mutant;

import static io.raftkv.jepsen.mutant.Mutants.ofServer;

import java.util.List;

/**
 * Mistakes of {@code kv-server} that were not chosen with this tester in mind, like those in {@link ConsensusMistakes}.
 */
final class StoreMistakes {

    static final List<Mutant> ALL = List.of(
            // A key disappears although its last put gave it no lease. An earlier put had attached it to a lease,
            // which now ends.
            Mutant.of(
                    "a key that is put without a lease stays attached to its former one",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.RevisionWriter",
                            "leases.move(key, previous.lease(), next.lease());",
                            "if (next.lease() != 0) {\n leases.move(key, previous.lease(), next.lease());\n }")),
            // All leases that clients renew through one member end. The leader was lost, or the request timed out,
            // while that member was renewing leases.
            Mutant.of(
                    "a member renews no more leases after a renewal has failed",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lease.Renewals",
                            "end.run();\n                if (answer == null) {",
                            "if (failure == null) { end.run(); }\n if (answer == null) {")),
            // Leases end early although their clients renew them in time. The clock of a member jumps or its process
            // is suspended, and it leads before the clients renew their leases again.
            Mutant.of(
                    "a clock that jumps ahead counts against the leases",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lease.LeaseClock",
                            "Math.clamp(time - lastLook, 0, maxStepNanos)",
                            "Math.max(0, time - lastLook)")),
            // A member returns old values, and its versions of keys differ from those of the others. It was cut off
            // and has received a snapshot, in which keys have changed that it had written recently.
            Mutant.of(
                    "a member still uses the versions of keys that it knew before a snapshot replaced its store",
                    Trial.DRAWN,
                    1,
                    ofServer("mvcc.KeyCaches", "recent.clear();", "")),
            // The data of the members differs. An alarm is raised, and some members apply the next puts in the same
            // batch while others apply them in a later one.
            Mutant.of(
                    "an alarm does not stop the requests that are applied in the same batch",
                    Trial.DRAWN,
                    1,
                    ofServer("state.ApplyBatch", "return alarms;", "return store.alarms();")),
            // A lease ends on some members only, so their data differs. The members have applied the renewal or the
            // grant of the lease in different batches, which happens under load and after a restart.
            Mutant.of(
                    "the index at which a lease was renewed depends on the batch in which a member applies the renewal",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "state.KvStateMachine", "command.index(), answer)", "commands.getLast().index(), answer)")),
            // A refused Txn takes effect in part, and on some members as a whole. It contains another Txn that puts a
            // key and then reads at a revision that was compacted or does not exist yet.
            Mutant.of(
                    "the reads of a nested Txn are not checked before the Txn writes",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.TxnRunner",
                            "check(nested.next());",
                            "{ Plan inner = nested.next(); check(new Plan(true, inner.operations().stream()"
                                    + ".filter(each -> !each.hasRequestRange()).toList(), inner.nested())); }")),
            // A client that lists keys page by page stops early or gets a wrong count. It reads at the revision of
            // the first page, and other clients delete or create keys meanwhile.
            Mutant.of(
                    "a page of keys at an older revision is counted with the keys of the current one",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.RangeReader",
                            "count = counter.count(interval, readRevision, inPage, rest);",
                            "count = counter.count(interval, revision, inPage, rest);")),
            // A server refuses to start, and a watch from the compacted revision misses its events. A client has
            // compacted the store to its current revision.
            Mutant.of(
                    "compaction deletes the events of the compacted revision itself",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.Compaction",
                            "if (Revision.decode(event).main() < goal) {",
                            "if (Revision.decode(event).main() <= goal) {")),
            // Keys remain after a client has deleted their interval, and the answer looks like a success. The
            // interval contains more than 1,000 keys.
            Mutant.of(
                    "a deletion ends after its first thousand keys",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.RevisionWriter",
                            "while (batch.isFull());",
                            "while (batch.keys.size() > deletesPerStep);")),
            // A watch receives no more events and is not cancelled either. Its client was too slow for a moment.
            Mutant.of(
                    "a watch is never resumed after its client did not accept an event",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "watch.Deliveries",
                            "remove(watch);\n            watch.stream().blocked().add(watch);",
                            "watch.stream().blocked().add(watch);\n remove(watch);")),
            // A client waits for a free lock for ever. The client ahead of it unlocks just before the watch for that
            // begins.
            Mutant.of(
                    "a client misses that the lock was released between its look and its watch",
                    Trial.DRAWN,
                    1,
                    ofServer("lock.WaitQueue", ".setStartRevision(answer.getHeader().getRevision() + 1)", "")),
            // A key disappears although it has no lease. An earlier key of this name had one and was deleted before
            // that lease ended.
            Mutant.of(
                    "a deleted key stays attached to its lease unless the client asks for the deleted pairs",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.RevisionWriter",
                            "boolean looksForLeases = leases.count() > 0;",
                            "boolean looksForLeases = request.getPrevKv() && leases.count() > 0;")),
            // A client loses a lease and its keys just after it was told that the lease has its full time again. It
            // renews the lease at the last moment.
            Mutant.of(
                    "a lease ends although it was renewed after the leader had judged it",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "state.ApplyBatch",
                            "if (lease == null || lease.renewedAt() != judgement.getRenewedAt()) {",
                            "if (lease == null) {")),
            // All leases end as soon as there is a leader again, before clients can renew them. There was no leader
            // for longer than their time.
            Mutant.of(
                    "time without a leader counts against the leases",
                    Trial.DRAWN,
                    1,
                    ofServer("lease.LeaseClock", "if (leaderTerm == 0) {\n            return;\n        }", "")),
            // A lease never ends, so its keys stay, or a lock stays held. It was granted while a member was cut off.
            // That member has received it in a snapshot and leads when the client is gone.
            Mutant.of(
                    "a member does not measure the time of leases that it has received in a snapshot",
                    Trial.DRAWN,
                    1,
                    ofServer("state.LeaseTable", "leaseListener.replaced(all);", "")),
            // A member refuses writes that the others execute, so its data differs. An operator has cleared an alarm,
            // and the member is restarted later.
            Mutant.of(
                    "an alarm that was cleared is active again on a restarted member",
                    Trial.DRAWN,
                    1,
                    ofServer("state.ActiveAlarms", "transaction.delete(Space.META, key(alarm));", "")),
            // The value of a key is empty on all members but one. A client has put the key with the option to keep
            // its value, for example to change its lease.
            Mutant.of(
                    "a put that keeps the value does so only on the member that answers it",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.RevisionWriter",
                            "previous.isAlive() && (request.getIgnoreValue() || showsPrevious)",
                            "previous.isAlive() && answer.isWanted() && (request.getIgnoreValue() ||"
                                    + " request.getPrevKv())")),
            // A client is told that it still holds a lock that it has lost. It asks with a Txn that has compares and
            // no operations, through a member that lags behind.
            Mutant.of(
                    "a Txn that only compares may be answered from stale data",
                    Trial.DRAWN,
                    1,
                    ofServer("state.TxnRoute", "return READ_LINEARIZABLE;", "return route;")),
            // A client gets a wrong number of keys. The revision that it reads has created or deleted a key there.
            Mutant.of(
                    "a count of keys takes back the changes of its own revision",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.RangeCounts",
                            "count = hasChanges ? -differenceAfter(revision,",
                            "count = hasChanges ? -differenceAfter(revision - 1,")),
            // A deleted key returns on one member after a later compaction. That member was restarted during a
            // compaction with more than 1,000 events, and the key had been written several times before.
            Mutant.of(
                    "a compaction counts as finished after its first batch",
                    Trial.DRAWN,
                    1,
                    ofServer("mvcc.Compaction", "if (!found) {", "if (true) {")),
            // A write in a session is executed twice. Its first attempt waits on a member without a leader, while the
            // client repeats the write elsewhere, gets the answer and goes on.
            Mutant.of(
                    "a session forgets up to which write its client has received the answers",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "state.Sessions",
                            "isNoted ? before.usedAt() : index, answered)",
                            "isNoted ? before.usedAt() : index, before.answered())")),
            // A watch misses some events of a Txn and is not cancelled. It reads older events, of which there are
            // more than 1,000, and the Txn lies across that limit.
            Mutant.of(
                    "a watch that catches up misses the rest of a revision that does not fit into one read",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.EventHistory",
                            "if (main != last && (count >= wanted.maxEvents() ||",
                            "if ((count >= wanted.maxEvents() ||")),
            // Two clients hold a lock at the same time. The lease of the first one had ended while it waited, so its
            // key is gone and does not keep the next client from getting the lock.
            Mutant.of(
                    "a client that has lost its place in the line still gets the lock",
                    Trial.DRAWN,
                    1,
                    ofServer("lock.WaitQueue", ".addCompare(isHeld(place)).addSuccess(ahead)", ".addSuccess(ahead)"),
                    ofServer(
                            "lock.WaitQueue",
                            "if (!seen.getSucceeded()",
                            "if (seen.getResponses(1).getResponseRange().getKvsCount() == 0")),
            // A client that keeps a cache cannot tell what a deletion has removed. It watches with prev_kv.
            Mutant.of(
                    "the event of a deletion lacks the previous pair",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.PastEvent",
                            "history.before(revision(), key)",
                            "isDeletion() ? null : history.before(revision(), key)")),
            // A client takes the first events of a Txn for all of them. It accepts fragments, and the Txn is large.
            Mutant.of(
                    "the last fragment but one is not marked as a fragment",
                    Trial.DRAWN,
                    1,
                    ofServer("watch.Deliveries", "i < parts.size() - 1 ?", "i < parts.size() - 2 ?")),
            // A client believes that its Txn has succeeded. The comparison had failed, and the first answer was lost.
            Mutant.of(
                    "a Txn that is repeated in a session always says that it has succeeded",
                    Trial.DRAWN,
                    1,
                    ofServer("state.Sessions", ".setSucceeded(txn.getSucceeded())", ".setSucceeded(true)")),
            // The store grows although the alarm NOSPACE is active. Clients put keys in nested Txns.
            Mutant.of(
                    "the puts of a nested Txn need no space",
                    Trial.DRAWN,
                    1,
                    ofServer("state.SpaceNeeded", "bytes += by(operation.getRequestTxn());", "")),
            // Puts are accepted although a member is still full. An operator has cleared the alarm of another member.
            Mutant.of(
                    "clearing an alarm clears those of all members",
                    Trial.DRAWN,
                    1,
                    ofServer("state.ActiveAlarms", "!other.equals(alarm)", "other.getAlarm() != alarm.getAlarm()")),
            // A client that goes on watching after a stream of keys misses changes. They were made between two parts.
            Mutant.of(
                    "a stream of keys names the revision of its last part",
                    Trial.DRAWN,
                    1,
                    ofServer("kv.RangeParts", "revision == 0 ? part.revision() : revision", "part.revision()")));

    private StoreMistakes() {}
}
