package io.raftkv.jepsen.mutant;

import static io.raftkv.jepsen.mutant.Mutants.ofServer;

import java.util.List;

/** Mistakes in elections, locks, users and rights. They were chosen to test the workloads for these services. */
final class ServiceMistakes {

    static final List<Mutant> ALL = List.of(
            // Elections and locks.
            Mutant.of(
                    "an election includes the keys of one whose name begins with its name",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lock.WaitQueue",
                            "AFTER_SEPARATOR = ByteString.copyFromUtf8(\"0\");",
                            "AFTER_SEPARATOR = ByteString.copyFromUtf8(\"1\");")),
            Mutant.of(
                    "a deposed leader that resigns ends its later term",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lock.WaitQueue",
                            "deleteIf(isHeld(place))",
                            "deleteIf(isHeld(place).toBuilder().setResult(Compare.CompareResult.GREATER).setCreateRevision(0).build())")),
            Mutant.of(
                    "a deposed leader can proclaim once it leads again",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lock.WaitQueue",
                            "store.txn(putIfHeld(place, put).build())",
                            "store.txn(putIfHeld(place, put).setCompare(0, isHeld(place).toBuilder()"
                                    + ".setResult(Compare.CompareResult.GREATER).setCreateRevision(place.created() - 1)).build())")),
            Mutant.of(
                    "a proclamation detaches the leader's key from its lease",
                    Trial.DRAWN,
                    1,
                    ofServer("api.ElectionService", "placeOf(leader), leader.getLease(),", "placeOf(leader), 0,")),
            Mutant.of(
                    "the leader is the client whose key was written longest ago",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lock.WaitQueue",
                            ".setSortTarget(SortTarget.CREATE)\n                .setSortOrder(SortOrder.ASCEND)",
                            ".setSortTarget(SortTarget.MOD).setSortOrder(SortOrder.ASCEND)")),
            Mutant.of(
                    "a member that lags says who leads",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lock.WaitQueue",
                            ".setSortOrder(SortOrder.ASCEND)",
                            ".setSortOrder(SortOrder.ASCEND).setSerializable(true)")),
            Mutant.of(
                    "a leader that campaigns again gets the revision of its last write as its place",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lock.WaitQueue",
                            "if (call.isDone()) {",
                            "long last = answer.getResponses(0).getResponseRange().getKvs(0).getModRevision();"
                                    + " if (last > answer.getResponses(0).getResponseRange().getKvs(0).getCreateRevision()) {"
                                    + " return CompletableFuture.completedFuture(new Claim(new QueueEntry(key, last), last, true)); }"
                                    + " if (call.isDone()) {")),
            Mutant.of(
                    "an observer is not told of a successor with the same value",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lock.LeaderObservation",
                            "!now.equals(told)",
                            "(told == null || !now.getValue().equals(told.getValue()))")),
            Mutant.of(
                    "an observer misses a change between its look and its watch",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "lock.LeaderObservation", "\n                        .setStartRevision(revision + 1)", "")),
            Mutant.of(
                    "a slow observer is never told of anything again",
                    Trial.DRAWN,
                    1,
                    ofServer("api.ElectionService", "call.setOnReadyHandler(observation::look);", "")),
            Mutant.of(
                    "a candidate that gives up stays in the line",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "api.ElectionService", "setOnCancelHandler(turn::giveUp)", "setOnCancelHandler(() -> {})")),
            Mutant.of(
                    "Unlock also deletes the keys of waiting clients",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "api.LockService",
                            ".setKey(request.getKey())",
                            ".setKey(request.getKey()).setRangeEnd(request.getKey().substring(0,"
                                    + " request.getKey().toStringUtf8().indexOf('/')).concat(ByteString.copyFromUtf8(\"0\")))")),
            // Users and rights.
            Mutant.of(
                    "the rights for the failure branch of a Txn are not checked",
                    Trial.DRAWN,
                    1,
                    ofServer("permissions.Access", "require(request.getFailureList());", "")),
            Mutant.of(
                    "the rights for a nested Txn are not checked",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "permissions.Access",
                            "case REQUEST_TXN -> require(operation.getRequestTxn());",
                            "case REQUEST_TXN -> {}")),
            Mutant.of(
                    "a comparison needs the right for its first key only",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "permissions.Access",
                            "compare.getKey(), compare.getRangeEnd()",
                            "compare.getKey(), ByteString.EMPTY")),
            Mutant.of(
                    "a deletion returns the previous values to a user who may only write",
                    Trial.DRAWN,
                    1,
                    ofServer("permissions.Access", "requireRead(keys);", "")),
            Mutant.of(
                    "only the first key of a lease is checked for rights",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "permissions.Access",
                            "key = end.equals(Interval.NO_END) ? null : leases.first(lease, end);",
                            "key = null;")),
            Mutant.of(
                    "every user can renew every lease",
                    Trial.DRAWN,
                    1,
                    ofServer("lease.LeaseRequests", "store.leases().requireWrite(id, caller);", "")),
            Mutant.of(
                    "a token stays valid after a change of the password",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "permissions.AuthState",
                            "user != null && caller.revision() >= user.getSince()",
                            "user != null")),
            Mutant.of(
                    "tokens stay valid after authentication was disabled",
                    Trial.DRAWN,
                    1,
                    ofServer("permissions.AuthChanges", "\n                        .clearTokenKey())", ")")),
            Mutant.of(
                    "users keep a role that was deleted",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "permissions.AuthState",
                            "remaining.replaceAll((user, stored) -> AuthChanges.withoutRole(stored, name));",
                            "")),
            Mutant.of(
                    "revoking a permission also revokes others that begin at its key",
                    Trial.DRAWN,
                    1,
                    ofServer("permissions.AuthChanges", " && permission.getRangeEnd().equals(rangeEnd)", "")),
            Mutant.of(
                    "a deleted user or role is back after a restart",
                    Trial.DRAWN,
                    1,
                    ofServer("state.AuthRecords", "transaction.delete(Space.META, key(prefix, name));", "")),
            Mutant.of(
                    "a member keeps its former users and roles after a snapshot",
                    Trial.DRAWN,
                    1,
                    ofServer("state.MvccStore", "auth = null;", "var former = auth;"),
                    ofServer(
                            "state.MvccStore",
                            "auth = AuthRecords.read(view);\n                state =",
                            "auth = former;\n state =")),
            Mutant.of(
                    "a read of a recently written key needs no right",
                    Trial.DRAWN,
                    1,
                    ofServer("state.KeyReads", "new Access(permissions, caller).require(request);", "")),
            Mutant.of(
                    "a watch goes on after its user has lost the right",
                    Trial.DRAWN,
                    1,
                    ofServer(
                            "watch.OpenWatches",
                            "var refusal = refusal(watch.selection(), watch.stream().caller());",
                            "var refusal = \"\";")),
            Mutant.of(
                    "Unlock needs no right for the key",
                    Trial.DRAWN,
                    1,
                    ofServer("api.LockService", "Authentication.as(store)", "store.as(Caller.MEMBER)")));

    private ServiceMistakes() {}
}
