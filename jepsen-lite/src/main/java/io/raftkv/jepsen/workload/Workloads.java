package io.raftkv.jepsen.workload;

import io.raftkv.jepsen.workload.internal.KeyspacesWorkload;
import io.raftkv.jepsen.workload.internal.RegisterWorkload;
import java.util.List;
import java.util.function.Supplier;

/** The list of all {@link Workload}s. */
public final class Workloads {

    /**
     * An entry of the list.
     *
     * @param name on the command line and in reports
     * @param description one line about the operations and the check
     */
    public record Entry(String name, String description, Supplier<Workload> maker) {}

    private static final List<Entry> ALL = List.of(
            new Entry(
                    "register",
                    "read, write and compare-and-swap: each register is linearizable",
                    RegisterWorkload::new),
            new Entry(
                    "kv",
                    "put, get, delete, range and txn on a few keys: linearizable over all keys, in the order of"
                            + " revisions",
                    KvWorkload::new),
            new Entry(
                    "store",
                    "keys, watches, leases and alarms with all options: each answer is that of the store at its"
                            + " revision",
                    StoreWorkload::new),
            new Entry("append", "transactions on lists: strictly serializable", AppendWorkload::new),
            new Entry("bank", "transfers between accounts: the total never changes", BankWorkload::new),
            new Entry("set", "additions to a set: no acknowledged element is lost", SetWorkload::new),
            new Entry(
                    "stale-read",
                    "serializable reads: they never go backwards in a session; reports how stale they are",
                    StaleReadWorkload::new),
            new Entry(
                    "watch",
                    "writes, and watches that continue where the last one ended: every event once and in order",
                    WatchWorkload::new),
            new Entry(
                    "lease",
                    "keys with leases: none ends early, each ends, and all keys of a lease are deleted at once",
                    LeaseWorkload::new),
            new Entry(
                    "lock",
                    "a lock with fencing tokens: no client writes after another client has acquired the lock",
                    LockWorkload::new),
            new Entry(
                    "session",
                    "increments that clients repeat until they are acknowledged: each takes effect exactly once",
                    SessionWorkload::new),
            new Entry(
                    "election",
                    "campaigns, proclamations, resignations and observers: the first in the line leads, and only it",
                    ElectionWorkload::new),
            new Entry(
                    "auth",
                    "users and roles change while clients send requests: exactly those without permission are refused",
                    AuthWorkload::new),
            new Entry(
                    KeyspacesWorkload.NAME,
                    "registers in keyspaces that quiesce, move and lose replicas: each is linearizable, and separate",
                    KeyspacesWorkload::new));

    private Workloads() {}

    /** All workloads, in the order of the list. */
    public static List<Entry> all() {
        return ALL;
    }

    /**
     * Creates a workload for one run.
     *
     * @throws IllegalArgumentException if the name is unknown; the message lists all names
     */
    public static Workload create(String name) {
        return ALL.stream()
                .filter(entry -> entry.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no workload '" + name + "', only "
                        + String.join(", ", ALL.stream().map(Entry::name).toList())))
                .maker()
                .get();
    }
}
