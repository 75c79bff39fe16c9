package io.raftkv.jepsen.lesson.script;

import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.Server;
import io.raftkv.jepsen.lesson.clock.StampingClock;
import io.raftkv.jepsen.lesson.clock.Timestamp;
import io.raftkv.jepsen.workload.internal.Etcd;

/**
 * A number for which the write with the latest timestamp wins. A write that loses is acknowledged like any other.
 *
 * @param key holds the timestamp and the number
 */
record LastWriteWins(String key) {

    private record Stamped(Timestamp timestamp, long number) {

        static Stamped parse(String value) {
            String[] parts = value.split(" ", 2);
            return new Stamped(Timestamp.parse(parts[0]), Long.parseLong(parts[1]));
        }

        @Override
        public String toString() {
            return number + " at " + timestamp;
        }
    }

    void write(Client client, Server server, StampingClock clock, long number) {
        var stamped = new Stamped(clock.tick(), number);
        String timestamp = stamped.timestamp().sortable();
        var request = TxnRequest.newBuilder()
                .addCompare(Etcd.valueIsGreater(key, timestamp))
                .addFailure(Etcd.op(Etcd.put(key, timestamp + " " + number)))
                .build();
        client.operation(
                "write",
                key,
                number,
                () -> client.ask(server, key + " = " + stamped, store -> store.txn(request), txn -> "done"),
                txn -> number);
    }

    long read(Client client, Server server, StampingClock clock) {
        Stamped stamped = client.operation(
                        "read",
                        key,
                        null,
                        () -> client.ask(
                                server,
                                "read " + key,
                                store -> store.range(Etcd.get(key))
                                        .thenApply(range -> Stamped.parse(Etcd.value(range.getKvs(0)))),
                                Stamped::toString),
                        Stamped::number)
                .get();
        clock.observe(stamped.timestamp());
        return stamped.number();
    }
}
