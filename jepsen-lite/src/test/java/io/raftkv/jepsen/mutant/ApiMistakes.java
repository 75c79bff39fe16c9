package io.raftkv.jepsen.mutant;

import static io.raftkv.jepsen.mutant.Mutants.ofServer;
import static io.raftkv.raft.mistake.Replacement.ofCore;

import java.util.List;

/** Mistakes in all parts of the API, chosen without knowledge of this tester. */
final class ApiMistakes {

    static final List<Mutant> ALL = List.of(
            // A Range with a limit or count_only reports a wrong count, if the member has counted the same interval at
            // an earlier revision that created or deleted one of its keys, and few writes have followed.
            Mutant.of(
                    "a count that is brought up to date includes one revision twice",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.KeyCounter",
                            "Revision.firstOf(earlier.revision() + 1)",
                            "Revision.firstOf(earlier.revision())")),
            // A member that catches up by a snapshot without restarting returns old values of single keys, and its next
            // Put of such a key gets a wrong version.
            Mutant.of(
                    "the cache of newest versions survives the installation of a snapshot",
                    Trial.DRAWN,
                    1,
                    ofServer("state.MvccStore", "recent.clear();", "")),
            // A key with a lease is deleted and then put again without it. The lease still lists the key, and its end
            // deletes it.
            Mutant.of(
                    "a deleted key stays attached to its lease",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.RevisionWriter",
                            "leases.move(leased.get(i), ids.get(i), 0);",
                            "leases.move(leased.get(i), 0, ids.get(i));")),
            // A Put in a nested Txn succeeds although its lease does not exist, or although it has ignore_value or
            // ignore_lease and the key does not exist.
            Mutant.of(
                    "the puts of a nested txn are not validated",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.TxnRunner",
                            "case REQUEST_TXN -> check(nested.next());",
                            "case REQUEST_TXN -> { Plan inner = nested.next(); check(new Plan(inner.succeeded(),"
                                    + " inner.operations().stream().filter(op -> !op.hasRequestPut()).toList(),"
                                    + " inner.nested())); }")),
            // A watch that starts exactly at the compacted revision silently misses the events of that revision, once
            // the member no longer has them in memory, for example after a restart. If it is also the newest revision,
            // the member refuses to restart.
            Mutant.of(
                    "compaction frees the events of the compacted revision itself",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.Compaction",
                            "if (Revision.decode(event).main() < goal) {",
                            "if (Revision.decode(event).main() <= goal) {")),
            // Two watches of the same keys on one member differ only in prev_kv. One of them gets the events in the
            // form that the other has asked for.
            Mutant.of(
                    "watches that differ only in prev_kv are served as one group",
                    Trial.DRAWN,
                    1,
                    ofServer("watch.Selection", "\n            .thenComparing(Selection::previous);", ";")),
            // A watch whose start revision is the member's current revision never gets the events of that revision.
            Mutant.of(
                    "a watch that is one revision behind counts as up to date",
                    Trial.DRAWN,
                    1,
                    ofServer("watch.Deliveries", "if (watch.next() > served) {", "if (watch.next() >= served) {")),
            // A client asks for progress while its watch still reads a long history. It is told the current revision,
            // and gets older events afterwards.
            Mutant.of(
                    "progress is reported to a watch that is still behind",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "watch.Watch",
                            "return isUpToDate && startRevision <= revision",
                            "return startRevision <= revision")),
            // A member catches up by a snapshot without restarting, and applies further writes. A watch there that
            // starts before the snapshot silently skips the revisions that the member has missed.
            Mutant.of(
                    "the recent events survive the installation of a snapshot",
                    Trial.DRAWN,
                    1,
                    ofServer("state.MvccStore", "recentEvents.clear();", "")),
            // After a Put with ignore_lease, the key still shows its lease, but the lease does not list it, and the key
            // outlives the lease.
            Mutant.of(
                    "a put with ignore_lease detaches the key from its lease",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "mvcc.RevisionWriter",
                            "leases.move(key, previous.lease(), next.lease());",
                            "leases.move(key, previous.lease(), request.getLease());")),
            // A keep-alive arrives just as the lease expires. It is answered with the full TTL, but the lease ends at
            // once and its keys are deleted.
            Mutant.of(
                    "an expiry ignores a renewal that was committed after the leader decided on it",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "state.ApplyBatch",
                            "if (lease == null || lease.renewedAt() != judgement.getRenewedAt()) {",
                            "if (lease == null) {")),
            // After one keep-alive has failed on a member, for example at a change of leader, all later keep-alives
            // there hang until the member restarts.
            Mutant.of(
                    "renewals stop for good after one of them has failed",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lease.Renewals",
                            "                proposeWaiting();\n",
                            "                if (failure == null) {\n"
                                    + "                    proposeWaiting();\n"
                                    + "                }\n")),
            // Three clients want a lock or campaign. The second gives up or loses its lease, and the third wins while
            // the first still holds it.
            Mutant.of(
                    "a waiter takes its turn as soon as the one directly ahead has left",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lock.Line",
                            "if (refused == null) {\n                        awaitTurn(name, place, turn);",
                            "if (refused == null) {\n"
                                    + "                        turn.complete(answer.getHeader().getRevision());")),
            // A leader that has proclaimed a value stays the leader after its lease has ended, and the other candidates
            // wait for ever.
            Mutant.of(
                    "proclaim puts the leader's key without its lease",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lock.Line",
                            "setKey(place.key()).setValue(value).setLease(lease);",
                            "setKey(place.key()).setValue(value);")),
            // An observer of an election misses a new leader or value that comes just after the previous change, and
            // keeps the old one until something changes again.
            Mutant.of(
                    "an observation watches from now on instead of from the revision that it has read",
                    Trial.DRAWN,
                    1,
                    ofServer("lock.Observation", "\n                        .setStartRevision(revision + 1),", ",")),
            // A user who may only write keys gets their values from a DeleteRange with prev_kv.
            Mutant.of(
                    "a deletion with prev_kv does not need the right to read",
                    Trial.DRAWN,
                    1,
                    ofServer("rights.Access", "requireRead(keys);", "requireWrite(keys);")),
            // A token that was issued before its user's password was changed keeps working.
            Mutant.of(
                    "a change of password leaves earlier tokens valid",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "rights.AuthChanges",
                            "authenticatedFromNowOn(state, user.toBuilder().setPassword(password)));",
                            "user(state, request.getName()).toBuilder()\n"
                                    + ".setUser(user.toBuilder().setPassword(password)).build());")),
            // A deleted user or role is back on a member that restarts after its store was flushed, or that installs a
            // snapshot. The user can log in there with the old rights.
            Mutant.of(
                    "deleted users and roles are removed only from memory",
                    Trial.DRAWN,
                    1,
                    ofServer("state.AuthRecords", "transaction.delete(Space.META, key(prefix, name));", "")),
            // A Txn of a session whose compares were true is repeated, because its answer was lost. The second answer
            // says that they were false.
            Mutant.of(
                    "a session does not remember whether a txn succeeded",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "state.Sessions",
                            "summary(txn.getHeader()).setSucceeded(txn.getSucceeded()).build();",
                            "summary(txn.getHeader()).build();")),
            // A client has several writes of a session under way, and repeats one after a later one was executed. It
            // takes effect twice.
            Mutant.of(
                    "a write of a session discards the outcomes of all earlier ones, answered or not",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "state.Sessions",
                            "long last = Math.min(answered,",
                            "long last = Math.min(write.getNumber() - 1,")),
            // While the alarm NOSPACE is active or the quota is reached, a Txn that has puts only in its failure branch
            // still adds data.
            Mutant.of(
                    "the space that a txn needs is estimated from its success branch alone",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "state.SpaceNeeded",
                            "return Math.max(by(txn.getSuccessList()), by(txn.getFailureList()));",
                            "return by(txn.getSuccessList());")),
            // A linearizable MemberList on a member that lags or is cut off lacks a change of members that has already
            // been acknowledged.
            Mutant.of(
                    "a linearizable list of members is answered from what the member knows",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "api.ClusterService",
                            "request.getLinearizable() ? directory.latest() : directory.known(),",
                            "directory.known(),")),
            // A leader that was paused or cut off, and has been replaced without noticing it yet, answers a
            // linearizable read with old data.
            Mutant.of(
                    "reads are confirmed by the round that came before them",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "core.ReadRounds",
                            "begin(raft);\n            confirming = waiting;\n            confirmingRound = round;",
                            "confirmingRound = round;\nbegin(raft);\nconfirming = waiting;")),
            // A write that is under way at a change of leader takes effect twice, although the client has sent it once.
            Mutant.of(
                    "proposals that a lost leader has not answered are sent to the next one",
                    Trial.DRAWN,
                    1,
                    ofCore(
                            "node.PendingProposals",
                            "fail(lost, new RaftException.OutcomeUnknown("
                                    + "\"the leader was lost before it answered the proposal\"));",
                            "held.add(lost);")));

    private ApiMistakes() {}
}
