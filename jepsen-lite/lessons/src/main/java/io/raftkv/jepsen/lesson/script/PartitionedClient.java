package io.raftkv.jepsen.lesson.script;

import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.jepsen.lesson.Client;
import io.raftkv.jepsen.lesson.PartitionedCluster;
import io.raftkv.jepsen.lesson.Reply;
import io.raftkv.jepsen.lesson.partition.Partitioner;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.raft.sim.SimulatedCluster;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** A client that computes the partitions of its keys, and asks their leaders. Its keys are the readings of days. */
record PartitionedClient(Client client, PartitionedCluster cluster, Partitioner partitioner) {

    /** The key of a day from 1 to 99. Keys are in the order of their days. */
    static String keyOf(long day) {
        return (day < 10 ? "day-0" : "day-") + day;
    }

    /** Writes a key at a store. */
    static Function<Store, CompletableFuture<String>> writing(String key) {
        return store -> store.put(Etcd.put(key, "1")).thenApply(put -> "done");
    }

    /** Writes a key at the leader of its partition. */
    Reply<String> write(String key) {
        return write(key, cluster.leaderOf(partitioner.partitionOf(key)));
    }

    /** Writes a key at any machine. */
    Reply<String> write(String key, long machine) {
        int partition = partitioner.partitionOf(key);
        return client.ask(
                SimulatedCluster.addressOf(machine),
                "P" + partition + ": write " + key,
                () -> cluster.execute(partition, machine, writing(key)),
                said -> said);
    }

    /** Writes the reading of a day, as an addition to the set of days that the checkers see. */
    Reply<String> add(long day) {
        return client.operation("add", null, day, () -> write(keyOf(day)), said -> day);
    }

    /**
     * What a scan has found, and what that took.
     *
     * @param partitions how many were asked
     */
    record Scan(List<Long> days, int partitions) {}

    /** Reads the days from {@code first} to {@code last} from one partition after the other. */
    Scan scan(long first, long last) {
        String from = keyOf(first);
        String to = keyOf(last) + "\0";
        List<Integer> partitions = partitioner.partitionsOf(from, to);
        var days = new TreeSet<Long>();
        client.operation(
                "read",
                null,
                null,
                () -> {
                    for (int partition : partitions) {
                        days.addAll(ask(partition, "days " + first + " to " + last, Etcd.between(from, to)));
                    }
                    return Reply.atOnce(List.copyOf(days));
                },
                found -> found);
        return new Scan(List.copyOf(days), partitions.size());
    }

    private List<Long> ask(int partition, String text, RangeRequest request) {
        long leader = cluster.leaderOf(partition);
        return client.ask(
                        SimulatedCluster.addressOf(leader),
                        "P" + partition + ": " + text,
                        () -> cluster.execute(partition, leader, store -> store.range(request))
                                .thenApply(PartitionedClient::daysIn),
                        days -> days.size() > 6 ? days.size() + " days" : days.toString())
                .get();
    }

    private static List<Long> daysIn(RangeResponse range) {
        return range.getKvsList().stream()
                .map(pair -> Long.valueOf(Etcd.key(pair).substring("day-".length())))
                .toList();
    }
}
