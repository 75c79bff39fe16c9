package io.raftkv.jepsen.selftest;

import io.grpc.MethodDescriptor;
import io.raftkv.client.Compare;
import io.raftkv.client.Delete;
import io.raftkv.client.Get;
import io.raftkv.client.KvClient;
import io.raftkv.client.OutcomeUnknownException;
import io.raftkv.client.Previous;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.jepsen.selftest.ClientScenario.Script;
import io.raftkv.jepsen.sim.machine.CallFaults;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The part of a {@link ClientScenario} in which the library must tell the truth about writes, and execute none twice. */
record WriteScenario(ClientScenario scenario) {
    private static final int CLIENTS = 60;
    private static final int WRITES = 3;
    private static final CallFaults LOST = CallFaults.resetAfterResponses(0);
    private static final Set<MethodDescriptor<?, ?>> METHODS = Set.of(KVGrpc.getPutMethod(), KVGrpc.getTxnMethod());

    /** The shapes of writes, from which the library decides whether it may repeat one. */
    private enum Kind {
        PUT(true),
        TXN(true),
        TXN_THAT_WRITES_OTHERWISE(true),
        PUT_THAT_READS(false),
        TXN_THAT_READS(false),
        TXN_THAT_READS_OR_WRITES(false),
        NESTED_TXN(false),
        DELETION_THAT_READS(false);

        private final boolean hasSession;

        Kind(boolean hasSession) {
            this.hasSession = hasSession;
        }
    }

    void begin() {
        var possibleFaults = List.of(
                CallFaults.REFUSED, LOST, LOST, CallFaults.SILENT, CallFaults.delayedBy(Duration.ofMillis(300)));
        for (int number = 0; number < CLIENTS; number++) {
            var script = scenario.script(
                    3, possibleFaults, List.of(CallFaults.GOOD, CallFaults.GOOD, CallFaults.REFUSED, LOST));
            KvClient client = scenario.client(script, METHODS, callFaults -> {});
            var spread = scenario.anyOf(List.of(Duration.ofNanos(1), Duration.ofSeconds(3)));
            for (int write = scenario.random().nextInt(WRITES); write >= 0; write--) {
                String key = "write/" + number + "/" + write;
                Kind kind = scenario.anyOf(List.of(Kind.values()));
                scenario.within(spread, () -> {
                    CompletableFuture<?> result = send(client, kind, key);
                    scenario.atEnd(() -> judge(kind, key, script, result));
                });
            }
        }
    }

    private static CompletableFuture<?> send(KvClient client, Kind kind, String key) {
        Put put = Put.of(key, "1");
        Compare never = Compare.exists(Etcd.bytes("absent"));
        return switch (kind) {
            case PUT -> client.putAsync(put);
            case TXN -> client.txnAsync(Txn.when().then(put));
            case PUT_THAT_READS -> client.putAsync(put.previous(Previous.RETURNED));
            case TXN_THAT_READS -> client.txnAsync(Txn.when().then(Get.of(key), put));
            case TXN_THAT_WRITES_OTHERWISE -> client.txnAsync(Txn.when(never).otherwise(put));
            case TXN_THAT_READS_OR_WRITES ->
                client.txnAsync(Txn.when(never).then(Get.of(key)).otherwise(put));
            case NESTED_TXN -> client.txnAsync(Txn.when().then(Txn.when(never).otherwise(put)));
            case DELETION_THAT_READS ->
                client.txnAsync(Txn.when().then(Delete.of("absent").previous(Previous.RETURNED), put));
        };
    }

    private void judge(Kind kind, String key, Script script, CompletableFuture<?> result) {
        String write = "the write of " + key + " (" + kind + "; connections: " + script + ")";
        long times = scenario.stored(key).map(pair -> pair.getVersion()).orElse(0L);
        scenario.require(times <= 1, () -> write + " was applied " + times + " times");
        switch (result.state()) {
            case SUCCESS -> scenario.require(times > 0, () -> write + " was acknowledged, but not applied");
            case FAILED -> {
                Throwable failure = result.exceptionNow();
                scenario.require(
                        times == 0 || failure instanceof OutcomeUnknownException,
                        () -> write + " was applied, but the library says that it was not: " + failure);
                scenario.require(
                        !couldBeRepeated(kind, script, failure),
                        () -> write + " could be repeated, but failed: " + failure);
            }
            default -> scenario.require(false, () -> write + " has not ended, long after its timeout");
        }
    }

    private static boolean couldBeRepeated(Kind kind, Script script, Throwable failure) {
        return script.rest().equals(CallFaults.GOOD)
                && !script.first().contains(CallFaults.SILENT)
                && (kind.hasSession || !(failure instanceof OutcomeUnknownException));
    }
}
