package io.raftkv.jepsen.model;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * etcd's store at one revision, and what each request does to it: a specification without concurrency, disks or
 * members.
 *
 * <p>Requests and answers are {@linkplain EtcdMessage etcd's messages as plain data}, without headers. Keys and values
 * have one character for each byte.
 *
 * @param revision 1 at first; each request that writes raises it by one
 * @param pairs the existing keys
 */
public record EtcdStore(long revision, SortedMap<String, Pair> pairs) {

    /** The store before the first write. */
    public static final EtcdStore EMPTY = new EtcdStore(1, new TreeMap<>());

    /** The field of an answer that holds the store's reason for not executing the request. */
    public static final String REFUSED = "refused";

    /** Why a read of a revision that does not exist yet is refused. */
    public static final String FUTURE_REVISION = "etcdserver: mvcc: required revision is a future revision";

    /** Why a read of a compacted revision is refused. A store at one revision never gives this reason. */
    public static final String COMPACTED_REVISION = "etcdserver: mvcc: required revision has been compacted";

    private static final String KEY_NOT_FOUND = "etcdserver: key not found";

    /** The reasons that depend on what a store holds, and that can therefore be right or wrong. */
    public static final Set<String> REASONS = Set.of(KEY_NOT_FOUND, FUTURE_REVISION, COMPACTED_REVISION);

    /** The end of an interval without an end, and the lowest key. */
    private static final String NUL = "\0";

    /** A key with its value. */
    public record Pair(String key, String value, long createRevision, long modRevision, long version, long lease) {

        /** What comparisons see in place of a key that does not exist. */
        private static final Pair ABSENT = new Pair("", "", 0, 0, 0, 0);

        /** The pair as an answer shows it. */
        public Map<String, Object> plain(boolean withValue) {
            var fields = new Answer()
                    .with("key", key)
                    .with("createRevision", createRevision)
                    .with("modRevision", modRevision)
                    .with("version", version)
                    .with("lease", lease);
            return (withValue ? fields.with("value", value) : fields).fields;
        }
    }

    /**
     * What a request leads to.
     *
     * @param store after the request
     * @param answer without a header
     */
    public record Result(EtcdStore store, Map<String, Object> answer) {}

    /** An answer, from which default values are left out. */
    private record Answer(Map<String, Object> fields) {
        Answer() {
            this(new TreeMap<>());
        }

        Answer with(String name, Object value) {
            if (!value.equals(0L) && !value.equals("") && !value.equals(false) && !value.equals(List.of())) {
                fields.put(name, value);
            }
            return this;
        }
    }

    /**
     * Executes a request.
     *
     * @param function {@code Range}, {@code Put}, {@code DeleteRange}, {@code Txn} or {@code LeaseRevoke}
     * @throws IllegalArgumentException if there is no such request; the message says what was expected
     */
    public Result execute(String function, EtcdMessage request) {
        List<String> reasons = reasonsToRefuse(function, request);
        return reasons.isEmpty()
                ? execute(function, request, this)
                : new Result(this, new Answer().with(REFUSED, reasons.getFirst()).fields);
    }

    /**
     * Checks that every field of a request has a meaning, also those on which the answer does not depend at the moment.
     *
     * @throws IllegalArgumentException if one has none; the message says what was expected
     */
    public static void requireMeaning(String function, EtcdMessage request) {
        switch (function) {
            case "Range" -> {
                var _ = range(request, List.of(Pair.ABSENT, Pair.ABSENT));
            }
            case "Txn" -> {
                request.messages("compare").forEach(compare -> holds(compare, Pair.ABSENT));
                for (String branch : List.of("success", "failure")) {
                    for (EtcdMessage operation : request.messages(branch)) {
                        var only = operation.only();
                        requireMeaning(functionOf(only.getKey()), only.getValue());
                    }
                }
            }
            default -> {
                var _ = EMPTY.execute(function, request);
            }
        }
        EMPTY.in(request);
    }

    /** Whether an answer proves that the request has written something. */
    public static boolean hasWritten(String function, EtcdMessage answer) {
        return switch (function) {
            case "Put" -> !answer.fields().containsKey(REFUSED);
            case "DeleteRange" -> answer.number("deleted") > 0;
            case "Txn" ->
                answer.messages("responses").stream()
                        .map(EtcdMessage::only)
                        .anyMatch(response ->
                                hasWritten(response.getKey().substring("response".length()), response.getValue()));
            default -> false;
        };
    }

    /**
     * The reasons to refuse a request, in the order of its operations; none if it is executed. A transaction is refused as
     * a whole, and a store may name any of them: etcd 3.7 names the first, and etcd 3.5 checks all puts before the reads.
     */
    public List<String> reasonsToRefuse(String function, EtcdMessage request) {
        if (function.equals("Txn")) {
            return chosen(request).stream()
                    .map(EtcdMessage::only)
                    .flatMap(only -> reasonsToRefuse(functionOf(only.getKey()), only.getValue()).stream())
                    .toList();
        }
        if (lacksKey(function, request)) {
            return List.of(KEY_NOT_FOUND);
        }
        return readsTheFuture(function, request) ? List.of(FUTURE_REVISION) : List.of();
    }

    private boolean lacksKey(String function, EtcdMessage request) {
        return function.equals("Put")
                && (request.isSet("ignoreValue") || request.isSet("ignoreLease"))
                && !pairs.containsKey(request.text("key"));
    }

    private boolean readsTheFuture(String function, EtcdMessage request) {
        return function.equals("Range") && request.number("revision") > revision;
    }

    /**
     * Executes a request, or one operation of a transaction, whose comparisons see the store before it.
     *
     * @param before the store before the whole request
     */
    private Result execute(String function, EtcdMessage request, EtcdStore before) {
        return switch (function) {
            case "Range" -> new Result(this, range(request, in(request)));
            case "Put" -> put(request, before.revision + 1);
            case "DeleteRange" -> {
                List<Pair> deleted = List.copyOf(in(request));
                var answer = new Answer().with("deleted", (long) deleted.size());
                if (request.isSet("prevKv")) {
                    answer.with("prevKvs", plain(deleted, true));
                }
                yield new Result(without(deleted, before.revision + 1), answer.fields);
            }
            case "Txn" -> transaction(request, before);
            case "LeaseRevoke" -> {
                long lease = request.number("ID");
                var attached = select(pairs.values(), pair -> pair.lease == lease);
                yield new Result(without(attached, before.revision + 1), Map.of());
            }
            default ->
                throw new IllegalArgumentException(
                        "one of the functions Range, Put, DeleteRange, Txn, LeaseRevoke, but found " + function);
        };
    }

    private Result put(EtcdMessage request, long next) {
        String key = request.text("key");
        Pair old = pairs.getOrDefault(key, Pair.ABSENT);
        var changed = new TreeMap<>(pairs);
        changed.put(
                key,
                new Pair(
                        key,
                        request.isSet("ignoreValue") ? old.value : request.text("value"),
                        old.version == 0 ? next : old.createRevision,
                        next,
                        old.version + 1,
                        request.isSet("ignoreLease") ? old.lease : request.number("lease")));
        var answer = new Answer();
        if (request.isSet("prevKv") && old.version > 0) {
            answer.with("prevKv", old.plain(true));
        }
        return new Result(new EtcdStore(next, Collections.unmodifiableSortedMap(changed)), answer.fields);
    }

    private EtcdStore without(Collection<Pair> deleted, long next) {
        if (deleted.isEmpty()) {
            return this;
        }
        var left = new TreeMap<>(pairs);
        deleted.forEach(pair -> left.remove(pair.key));
        return new EtcdStore(next, Collections.unmodifiableSortedMap(left));
    }

    private Result transaction(EtcdMessage request, EtcdStore before) {
        var store = this;
        var responses = new ArrayList<Map<String, Object>>();
        for (EtcdMessage operation : before.chosen(request)) {
            var only = operation.only();
            String function = functionOf(only.getKey());
            Result result = store.execute(function, only.getValue(), before);
            store = result.store;
            responses.add(Map.of("response" + function, result.answer));
        }
        var answer = new Answer().with("succeeded", before.succeeds(request)).with("responses", responses);
        return new Result(store, answer.fields);
    }

    private static String functionOf(String field) {
        if (!field.startsWith("request")) {
            throw new IllegalArgumentException("a field such as requestPut, but found " + field);
        }
        return field.substring("request".length());
    }

    private boolean succeeds(EtcdMessage transaction) {
        return transaction.messages("compare").stream().allMatch(this::holds);
    }

    private List<EtcdMessage> chosen(EtcdMessage transaction) {
        return transaction.messages(succeeds(transaction) ? "success" : "failure");
    }

    /** Whether a comparison is true for every key of its interval. */
    private boolean holds(EtcdMessage compare) {
        Collection<Pair> found = in(compare);
        boolean isOfValue = compare.text("target").equals("VALUE");
        return found.isEmpty()
                ? !isOfValue && holds(compare, Pair.ABSENT)
                : found.stream().allMatch(pair -> holds(compare, pair));
    }

    private static boolean holds(EtcdMessage compare, Pair pair) {
        int order = switch (compare.text("target")) {
            case "", "VERSION" -> Long.compare(pair.version, compare.number("version"));
            case "CREATE" -> Long.compare(pair.createRevision, compare.number("createRevision"));
            case "MOD" -> Long.compare(pair.modRevision, compare.number("modRevision"));
            case "LEASE" -> Long.compare(pair.lease, compare.number("lease"));
            case "VALUE" -> pair.value.compareTo(compare.text("value"));
            default -> throw new IllegalArgumentException("a target, but found " + compare.text("target"));
        };
        return switch (compare.text("result")) {
            case "", "EQUAL" -> order == 0;
            case "NOT_EQUAL" -> order != 0;
            case "GREATER" -> order > 0;
            case "LESS" -> order < 0;
            default -> throw new IllegalArgumentException("a comparison, but found " + compare.text("result"));
        };
    }

    private static Map<String, Object> range(EtcdMessage request, Collection<Pair> found) {
        var answer = new Answer().with("count", (long) found.size());
        if (request.isSet("countOnly")) {
            return answer.fields;
        }
        List<Pair> selected = select(
                found,
                pair -> isWithin(pair.modRevision, request.number("minModRevision"), request.number("maxModRevision"))
                        && isWithin(
                                pair.createRevision,
                                request.number("minCreateRevision"),
                                request.number("maxCreateRevision")));
        var sorted = new ArrayList<>(selected);
        sorted.sort(order(request));
        long limit = request.number("limit");
        boolean hasMore = limit > 0 && sorted.size() > limit;
        return answer.with("more", hasMore)
                .with("kvs", plain(hasMore ? sorted.subList(0, (int) limit) : sorted, !request.isSet("keysOnly")))
                .fields;
    }

    /** Keys that compare as equal are in ascending order. */
    private static Comparator<Pair> order(EtcdMessage request) {
        Comparator<Pair> order = switch (request.text("sortTarget")) {
            case "", "KEY" -> Comparator.comparing(Pair::key);
            case "VERSION" -> Comparator.comparingLong(Pair::version);
            case "CREATE" -> Comparator.comparingLong(Pair::createRevision);
            case "MOD" -> Comparator.comparingLong(Pair::modRevision);
            case "VALUE" -> Comparator.comparing(Pair::value);
            default -> throw new IllegalArgumentException("a sort target, but found " + request.text("sortTarget"));
        };
        return (request.text("sortOrder").equals("DESCEND") ? order.reversed() : order).thenComparing(Pair::key);
    }

    /** The pairs in the interval of a request or a comparison, in the order of their keys. */
    private Collection<Pair> in(EtcdMessage request) {
        String from = request.text("key");
        String to = request.text("rangeEnd");
        if (to.isEmpty()) {
            Pair pair = pairs.get(from);
            return pair == null ? List.of() : List.of(pair);
        }
        if (to.equals(NUL)) {
            return pairs.tailMap(from).values();
        }
        return from.compareTo(to) < 0 ? pairs.subMap(from, to).values() : List.of();
    }

    private static boolean isWithin(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }

    private static List<Pair> select(Collection<Pair> pairs, Predicate<Pair> condition) {
        return pairs.stream().filter(condition).toList();
    }

    private static List<Map<String, Object>> plain(List<Pair> pairs, boolean withValues) {
        return pairs.stream().map(pair -> pair.plain(withValues)).toList();
    }
}
