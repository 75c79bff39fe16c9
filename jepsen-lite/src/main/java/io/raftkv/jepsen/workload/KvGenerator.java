package io.raftkv.jepsen.workload;

import static io.raftkv.jepsen.workload.Chance.anyOf;
import static io.raftkv.jepsen.workload.PlainMessage.bytes;

import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.Compare.CompareResult;
import io.raftkv.client.proto.etcdserverpb.Compare.CompareTarget;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest.SortOrder;
import io.raftkv.client.proto.etcdserverpb.RangeRequest.SortTarget;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/** Draws ranges, puts, deletions and transactions with all their options. Keys and values have a character per byte. */
final class KvGenerator {
    /** The lowest key, and the end of an interval without an end. */
    static final String ALL = "\0";

    /** A request with this revision must be refused as a whole. */
    static final long NEVER_REACHED = 1L << 60;

    /** How far reads and comparisons go back. */
    static final int RECENT = 20;

    private static final char HIGHEST = 0xff;

    /** Neither of the two is valid in UTF-8, so both become the same character if bytes are taken for text. */
    private static final char ALMOST_HIGHEST = 0xfe;

    /**
     * Some begin with others, so that intervals, prefixes and single keys differ. Most are not UTF-8, and have the bytes
     * that a store may use as a terminator, as an escape or with a sign.
     */
    private static final List<String> KEYS = List.of(
            "a",
            "a\0",
            "a\0" + HIGHEST,
            "a/1",
            "a" + ALMOST_HIGHEST,
            "a" + HIGHEST,
            "b",
            "b\0\1",
            "" + HIGHEST + HIGHEST);

    /** More than a length of one byte can express. */
    private static final String PADDING = "_".repeat(260);

    private static final List<String> ODD_VALUES =
            List.of("", "", "\0", "v\0", "v" + ALMOST_HIGHEST, "v" + HIGHEST, "\u0080");
    private static final List<SortTarget> SORT_TARGETS =
            List.of(SortTarget.KEY, SortTarget.VERSION, SortTarget.CREATE, SortTarget.MOD, SortTarget.VALUE);
    private static final List<SortOrder> SORT_ORDERS = List.of(SortOrder.ASCEND, SortOrder.DESCEND);
    private static final List<CompareResult> RESULTS =
            List.of(CompareResult.EQUAL, CompareResult.NOT_EQUAL, CompareResult.LESS, CompareResult.GREATER);
    private static final int NESTED_LEVELS = 2;
    private static final EtcdMessage UNKNOWN = new EtcdMessage(Map.of());

    /** The keys from one up to another, as etcd writes them. */
    record Interval(String from, String to) {

        private boolean contains(String key) {
            return to.isEmpty()
                    ? key.equals(from)
                    : key.compareTo(from) >= 0 && (to.equals(ALL) || key.compareTo(to) < 0);
        }

        private static Interval prefix(String key) {
            int last = key.length() - 1;
            if (last < 0) {
                return new Interval(key, ALL);
            }
            return new Interval(
                    key,
                    key.charAt(last) == HIGHEST
                            ? prefix(key.substring(0, last)).to
                            : key.substring(0, last) + (char) (key.charAt(last) + 1));
        }
    }

    private final LongSupplier latest;
    private final LeaseGenerator leases;

    /** Each key as it was last shown. */
    private final Map<String, EtcdMessage> shown = new HashMap<>();

    private long lastValue;

    /** @param latest the latest revision in an answer */
    KvGenerator(LongSupplier latest, LeaseGenerator leases) {
        this.latest = latest;
        this.leases = leases;
    }

    /** Notes the keys in the answer to a range, so that comparisons can refer to them. */
    void note(EtcdMessage range) {
        range.messages("kvs").forEach(pair -> shown.put(pair.text("key"), pair));
    }

    long recent(RandomGenerator random) {
        return Math.max(1, latest.getAsLong() - random.nextInt(RECENT));
    }

    static Interval interval(RandomGenerator random) {
        String key = anyOf(random, KEYS);
        return switch (random.nextInt(6)) {
            case 0 -> new Interval(key, anyOf(random, KEYS)); // may be empty
            case 1 -> Interval.prefix(key);
            case 2 -> new Interval(key, ALL);
            case 3 -> new Interval(ALL, ALL);
            default -> new Interval(key, "");
        };
    }

    /** A range that is neither sorted nor filtered. */
    static RangeRequest.Builder plainRange(RandomGenerator random) {
        Interval interval = interval(random);
        var range = RangeRequest.newBuilder()
                .setKey(bytes(interval.from))
                .setRangeEnd(bytes(interval.to))
                .setSerializable(random.nextInt(4) == 0)
                .setKeysOnly(random.nextInt(8) == 0)
                .setCountOnly(random.nextInt(8) == 0);
        return random.nextInt(3) == 0 ? range.setLimit(random.nextLong(1, KEYS.size() - 2)) : range;
    }

    RangeRequest.Builder range(RandomGenerator random) {
        var range = plainRange(random);
        if (random.nextInt(3) == 0) {
            // Without an order but with a limit, an etcd sorts only some of the keys.
            boolean hasOrder = range.getLimit() > 0 || random.nextInt(4) > 0;
            range.setSortTarget(anyOf(random, SORT_TARGETS))
                    .setSortOrder(hasOrder ? anyOf(random, SORT_ORDERS) : SortOrder.NONE);
        }
        while (random.nextInt(4) == 0) {
            long revision = recent(random);
            switch (random.nextInt(4)) {
                case 0 -> range.setMinModRevision(revision);
                case 1 -> range.setMaxModRevision(revision);
                case 2 -> range.setMinCreateRevision(revision);
                default -> range.setMaxCreateRevision(revision);
            }
        }
        return range;
    }

    PutRequest put(RandomGenerator random) {
        return put(random, random.nextInt(100) == 0 ? "b" + PADDING : anyOf(random, KEYS));
    }

    private PutRequest put(RandomGenerator random, String key) {
        var put = PutRequest.newBuilder().setKey(bytes(key)).setPrevKv(random.nextInt(3) == 0);
        if (random.nextInt(8) == 0) {
            put.setIgnoreValue(true);
        } else {
            put.setValue(bytes(value(random)));
        }
        if (random.nextInt(8) == 0) {
            put.setIgnoreLease(true);
        } else if (random.nextInt(4) == 0) {
            put.setLease(leases.forKey(random));
        }
        return put.build();
    }

    /** Most values are unique, so that a read shows which write has made a revision. */
    private String value(RandomGenerator random) {
        int choice = random.nextInt(40);
        if (choice < 4) {
            return anyOf(random, ODD_VALUES);
        }
        return "v" + ++lastValue + (choice == 4 ? PADDING : choice < 20 ? HIGHEST : "");
    }

    /** The known value, an odd one, or one that equals the known one only if it is decoded, trimmed or put in upper case. */
    private static String comparedWith(String known, RandomGenerator random) {
        return switch (random.nextInt(12)) {
            case 0, 1 -> anyOf(random, ODD_VALUES);
            case 2, 3, 4 -> known.replace(HIGHEST, ALMOST_HIGHEST);
            case 5 -> known + anyOf(random, List.of(" ", "\0"));
            case 6 -> known.replace('v', 'V');
            default -> known;
        };
    }

    /** Mostly deletes one key, so that some are left. */
    static DeleteRangeRequest delete(RandomGenerator random) {
        return delete(random, random.nextInt(4) == 0 ? interval(random) : new Interval(anyOf(random, KEYS), ""));
    }

    private static DeleteRangeRequest delete(RandomGenerator random, Interval interval) {
        return DeleteRangeRequest.newBuilder()
                .setKey(bytes(interval.from))
                .setRangeEnd(bytes(interval.to))
                .setPrevKv(random.nextBoolean())
                .build();
    }

    TxnRequest transaction(RandomGenerator random) {
        if (random.nextInt(40) == 0) { // deletions seldom overlap among other operations
            return transaction(random, () -> Etcd.op(delete(random, interval(random))));
        }
        return transaction(random, new Writes(random), NESTED_LEVELS);
    }

    /** A transaction with nothing but puts that return nothing, which a session can repeat. */
    TxnRequest transactionOfPuts(RandomGenerator random) {
        var writes = new Writes(random);
        return transaction(
                random,
                () -> Etcd.op(put(random, writes.keyToPut()).toBuilder()
                        .setPrevKv(false)
                        .build()));
    }

    /** The keys that a transaction writes. One that is put may not be written again, but deletions may overlap. */
    private static final class Writes {
        private final RandomGenerator random;
        private final List<String> unused = new ArrayList<>(KEYS);
        private final List<String> put = new ArrayList<>();

        Writes(RandomGenerator random) {
            this.random = random;
            Collections.shuffle(unused, random);
        }

        /** Needs an unused key. */
        String keyToPut() {
            put.add(unused.removeLast());
            return put.getLast();
        }

        /** Needs an unused key. */
        Interval keysToDelete() {
            Interval wide = random.nextBoolean() ? interval(random) : Interval.prefix(unused.getLast());
            Interval keys = random.nextInt(3) > 0
                            && wide.contains(wide.from)
                            && put.stream().noneMatch(wide::contains)
                    ? wide
                    : new Interval(unused.getLast(), "");
            unused.removeIf(keys::contains);
            return keys;
        }
    }

    private TxnRequest transaction(RandomGenerator random, Writes writes, int levels) {
        return transaction(random, () -> operation(random, writes, levels));
    }

    private TxnRequest transaction(RandomGenerator random, Supplier<RequestOp> operation) {
        var transaction = TxnRequest.newBuilder();
        for (int i = random.nextInt(3); i > 0; i--) {
            transaction.addCompare(compare(random));
        }
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            transaction.addSuccess(operation.get());
        }
        for (int i = random.nextInt(3); i > 0; i--) {
            transaction.addFailure(operation.get());
        }
        return transaction.build();
    }

    private RequestOp operation(RandomGenerator random, Writes writes, int levels) {
        int choice = random.nextInt(10);
        if (choice < 3 || writes.unused.isEmpty()) {
            var range = range(random);
            return Etcd.op((random.nextInt(12) == 0 ? range.setRevision(NEVER_REACHED) : range).build());
        } else if (choice < 7) {
            return Etcd.op(put(random, writes.keyToPut()));
        } else if (choice < 9 || levels == 0) {
            return Etcd.op(delete(random, writes.keysToDelete()));
        }
        return Etcd.op(transaction(random, writes, levels - 1));
    }

    /** A transaction that every store must refuse, because of one of its operations or two of them together. */
    TxnRequest malformed(RandomGenerator random) {
        String key = anyOf(random, KEYS.subList(0, KEYS.size() - 1)); // an etcd misses overlaps without an end
        var put = PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes("v" + ++lastValue));
        List<RequestOp> operations = new ArrayList<>(
                switch (random.nextInt(7)) {
                    case 0 -> List.of(Etcd.op(put.clearKey().build()));
                    case 1 -> List.of(Etcd.op(put.setIgnoreValue(true).build()));
                    case 2 ->
                        List.of(Etcd.op(put.setIgnoreLease(true).setLease(1).build()));
                    case 3 -> List.of(Etcd.op(put.build()), Etcd.op(put.build()));
                    case 4 -> List.of(Etcd.op(put.build()), Etcd.op(delete(random, new Interval(key, ""))));
                    case 5 -> List.of(Etcd.op(put.build()), Etcd.op(delete(random, new Interval("a", "c"))));
                    default -> List.of(Etcd.op(delete(random, new Interval("", ""))));
                });
        if (random.nextBoolean()) {
            var nested = inAnyBranch(random, List.of(operations.remove(random.nextInt(operations.size()))));
            operations.add(Etcd.op(nested));
        }
        Collections.shuffle(operations, random);
        return inAnyBranch(random, operations);
    }

    private TxnRequest inAnyBranch(RandomGenerator random, List<RequestOp> operations) {
        var transaction = TxnRequest.newBuilder().addCompare(compare(random));
        return (random.nextBoolean() ? transaction.addAllSuccess(operations) : transaction.addAllFailure(operations))
                .build();
    }

    /** A comparison that is true about as often as not. */
    private Compare compare(RandomGenerator random) {
        Interval interval = random.nextInt(4) == 0 ? interval(random) : new Interval(anyOf(random, KEYS), "");
        var known = shown.getOrDefault(interval.from, UNKNOWN);
        var compare = Compare.newBuilder()
                .setKey(bytes(interval.from))
                .setRangeEnd(bytes(interval.to))
                .setResult(anyOf(random, RESULTS));
        switch (random.nextInt(5)) {
            case 0 -> compare.setTarget(CompareTarget.VERSION).setVersion(known.number("version"));
            case 1 -> compare.setTarget(CompareTarget.CREATE).setCreateRevision(known.number("createRevision"));
            case 2 -> compare.setTarget(CompareTarget.LEASE).setLease(known.number("lease"));
            case 3 -> compare.setTarget(CompareTarget.VALUE).setValue(bytes(comparedWith(known.text("value"), random)));
            default -> compare.setTarget(CompareTarget.MOD).setModRevision(known.number("modRevision"));
        }
        return compare.build();
    }
}
