package io.raftkv.jepsen.mutant;

import static io.raftkv.jepsen.mutant.Mutants.ofServer;
import static io.raftkv.raft.mistake.Replacement.ofCore;

import java.util.List;

/** Mistakes in all parts of the API, chosen without knowledge of this tester. */
final class ApiMistakes {

    static final List<Mutant> ALL = List.of(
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
                            "confirmingRound = round;\nbegin(raft);\nconfirming = waiting;")));

    private ApiMistakes() {}
}
