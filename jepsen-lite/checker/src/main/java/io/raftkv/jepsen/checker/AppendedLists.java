package io.raftkv.jepsen.checker;

import io.raftkv.jepsen.checker.explain.Explanations;
import io.raftkv.jepsen.checker.txn.Anomaly;
import io.raftkv.jepsen.checker.txn.AnomalyNames;
import io.raftkv.jepsen.checker.txn.Dependency;
import io.raftkv.jepsen.checker.txn.Dependency.Kind;
import io.raftkv.jepsen.checker.txn.DependencyGraph;
import io.raftkv.jepsen.checker.txn.ObservedTransaction;
import io.raftkv.jepsen.checker.txn.ObservedTransaction.Append;
import io.raftkv.jepsen.checker.txn.ObservedTransaction.Read;
import io.raftkv.jepsen.checker.txn.VersionOrderSearch;
import io.raftkv.jepsen.checker.txn.Versions;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The values appended to each key and read from it: their order, what contradicts that order, and the dependencies that
 * follow from it.
 */
final class AppendedLists implements Versions {

    /**
     * A read of the values that other transactions appended.
     *
     * @param reader number of the reading transaction
     * @param version how many of those values it saw
     */
    private record Seen(int reader, int version) {}

    private final List<ObservedTransaction> transactions;
    private final ConsistencyModel model;
    private final Map<String, Map<Object, Integer>> writers = new TreeMap<>();
    private final Map<String, List<?>> longest = new HashMap<>();
    private final Map<String, Set<Seen>> seen = new HashMap<>();
    private final Set<Anomaly> anomalies = new LinkedHashSet<>();

    /** All that is known about the order of the appends if reads may be dirty. */
    private final Set<Dependency> dirtyOrder = new LinkedHashSet<>();

    /**
     * The transactions that took effect. These are the acknowledged transactions, and those with an unknown outcome if
     * an acknowledged one has read any of their values. All appends of such a transaction count, even if no transaction
     * has read them.
     */
    private final BitSet committed = new BitSet();

    AppendedLists(List<ObservedTransaction> transactions, ConsistencyModel model) throws UnsuitableEventException {
        this.model = model;
        this.transactions = transactions;
        for (int i = 0; i < transactions.size(); i++) {
            for (ObservedTransaction.Step step : transactions.get(i).steps()) {
                if (step instanceof Append append) {
                    Integer other = writers.computeIfAbsent(append.key(), absent -> new HashMap<>())
                            .putIfAbsent(append.value(), i);
                    if (other != null) {
                        throw new UnsuitableEventException(
                                transactions.get(i).operation().invokedAt(),
                                "expected a new value for key " + append.key() + ", but found " + append.value()
                                        + " a second time");
                    }
                }
            }
        }
        for (int i = 0; i < transactions.size(); i++) {
            if (transactions.get(i).isAcknowledged()) {
                committed.set(i);
                read(i);
            }
        }
    }

    @Override
    public int committed() {
        return committed.cardinality();
    }

    @Override
    public Set<Anomaly> anomalies() {
        return anomalies;
    }

    @Override
    public void addDependencies(DependencyGraph graph) {
        if (model == ConsistencyModel.READ_UNCOMMITTED) {
            dirtyOrder.forEach(edge -> graph.add(edge.from(), edge.to(), edge.kind(), edge.reason()));
            return;
        }
        var keys = new LinkedHashSet<>(writers.keySet());
        keys.addAll(longest.keySet());
        for (String key : keys) {
            addDependencies(key, graph);
        }
    }

    @Override
    public List<VersionOrderSearch.Write> unordered() {
        var unseen = new LinkedHashSet<VersionOrderSearch.Write>();
        writers.forEach((key, values) -> {
            var known = new HashSet<Object>(longest.getOrDefault(key, List.of()));
            values.forEach((value, writer) -> {
                if (!known.contains(value) && committed.get(writer)) {
                    unseen.add(new VersionOrderSearch.Write(key, writer, List.of()));
                }
            });
        });
        return List.copyOf(unseen);
    }

    private void addDependencies(String key, DependencyGraph graph) {
        List<?> order = longest.getOrDefault(key, List.of());
        for (int i = 0; i + 1 < order.size(); i++) {
            Integer earlier = writer(key, order.get(i));
            Integer later = writer(key, order.get(i + 1));
            if (earlier != null && later != null) {
                String reason = "its " + order.get(i) + " comes right before T" + later + "'s " + order.get(i + 1)
                        + " at key " + key;
                graph.add(earlier, later, Kind.WW, reason);
            }
        }
        for (Seen read : seen.getOrDefault(key, Set.of())) {
            if (read.version > 0) {
                Integer writer = writer(key, order.get(read.version - 1));
                if (writer != null) {
                    String reason = "T" + read.reader + " read its " + order.get(read.version - 1) + " at key " + key;
                    graph.add(writer, read.reader, Kind.WR, reason);
                }
            }
            if (read.version < order.size()) {
                addAntiDependency(key, read.reader, order.get(read.version), graph);
            }
        }
        addUnseen(key, order, graph);
    }

    /**
     * Adds that a committed value which no read shows came after the longest list read, because every list read is a
     * prefix of that one.
     */
    private void addUnseen(String key, List<?> order, DependencyGraph graph) {
        var known = new HashSet<Object>(order);
        writers.getOrDefault(key, Map.of()).forEach((value, writer) -> {
            if (!known.contains(value) && committed.get(writer)) {
                Integer last = order.isEmpty() ? null : writer(key, order.getLast());
                if (last != null) {
                    String reason = "T" + writer + "'s " + value + " at key " + key
                            + " is in no list that was read, so it came after its " + order.getLast();
                    graph.add(last, writer, Kind.WW, reason);
                }
                for (Seen read : seen.getOrDefault(key, Set.of())) {
                    if (read.version == order.size()) {
                        addAntiDependency(key, read.reader, value, graph);
                    }
                }
            }
        });
    }

    private void addAntiDependency(String key, int reader, @Nullable Object value, DependencyGraph graph) {
        Integer writer = writer(key, value);
        if (writer != null) {
            String reason = "it did not read T" + writer + "'s " + value + " at key " + key;
            graph.add(reader, writer, Kind.RW, reason);
        }
    }

    /** The transaction that appended a value; null if there is none or it failed, which are anomalies of their own. */
    private @Nullable Integer writer(String key, @Nullable Object value) {
        Integer writer =
                value == null ? null : writers.getOrDefault(key, Map.of()).get(value);
        return writer == null || transactions.get(writer).isFailed() ? null : writer;
    }

    private void read(int number) {
        Map<String, List<Object>> own = new HashMap<>();
        Map<String, List<?>> before = new HashMap<>();
        for (ObservedTransaction.Step step : transactions.get(number).steps()) {
            switch (step) {
                case Append append ->
                    own.computeIfAbsent(append.key(), absent -> new ArrayList<>())
                            .add(append.value());
                case Read read -> {
                    List<Object> mine = own.getOrDefault(read.key(), List.of());
                    if (model == ConsistencyModel.READ_UNCOMMITTED) {
                        orderDirty(number, read);
                    }
                    int version = read.values().size() - mine.size();
                    boolean endsWithOwn = version >= 0
                            && read.values()
                                    .subList(version, read.values().size())
                                    .equals(mine);
                    if (!endsWithOwn) {
                        // The appends of others may follow its own as far as that makes no forbidden cycle.
                        if (!model.forbids("internal") && read.values().containsAll(mine)) {
                            judge(number, read, read.values(), mine);
                        } else {
                            String name = model.forbids("internal") ? "internal" : "own-write";
                            anomaly(name, number, read, "without its own earlier appends " + mine);
                        }
                        continue;
                    }
                    List<?> others = read.values().subList(0, version);
                    List<?> earlier = before.putIfAbsent(read.key(), others);
                    if (earlier != null && !earlier.equals(others)) {
                        anomaly(
                                "internal",
                                number,
                                read,
                                "though it read " + earlier + " of other transactions before");
                    }
                    judge(number, read, others, mine);
                }
            }
        }
    }

    /**
     * A dirty read may show appends that are undone later, and lack some that end up before those it shows. It tells only
     * the order of the acknowledged ones in it.
     */
    private void orderDirty(int number, Read read) {
        Object earlier = null;
        int former = -1;
        for (Object value : read.values()) {
            Integer writer = writer(read.key(), value);
            if (writer == null || !transactions.get(writer).isAcknowledged()) {
                continue;
            }
            if (writer == former) {
                List<Object> all = transactions.get(writer).appendsTo(read.key());
                if (all.indexOf(earlier) > all.indexOf(value)) {
                    anomaly("G0", number, read, "though T" + writer + " appended " + all + " in this order");
                }
            } else if (earlier != null) {
                String reason = "its " + earlier + " comes before T" + writer + "'s " + value + " at key " + read.key();
                dirtyOrder.add(new Dependency(former, writer, Kind.WW, reason));
            }
            earlier = value;
            former = writer;
        }
    }

    /** Judges a read of which {@code others} is the part that others determine, after its own appends {@code mine}. */
    private void judge(int number, Read read, List<?> others, List<Object> mine) {
        var known = new HashSet<Object>();
        for (Object value : read.values()) {
            Integer writer = value == null
                    ? null
                    : writers.getOrDefault(read.key(), Map.of()).get(value);
            if (!known.add(value)) {
                anomaly("duplicate", number, read, "in which " + value + " is twice");
            } else if (writer == null) {
                anomaly("unwritten", number, read, "in which " + value + " was never appended");
            } else if (transactions.get(writer).isFailed()) {
                anomaly("G1a", number, read, "in which " + value + " is of T" + writer + ", which failed");
            } else if (writer == number && !mine.contains(value)) {
                anomaly(
                        "future-read",
                        number,
                        read,
                        "in which " + value + " is appended only later by T" + number + " itself");
            }
        }
        if (!mine.isEmpty()
                && !read.values().stream().filter(mine::contains).toList().equals(mine)) {
            anomaly("own-write", number, read, "though it appended " + mine + " in this order");
        }
        judgeParts(number, read, others);
        List<?> other = longest.getOrDefault(read.key(), List.of());
        int common = Math.min(other.size(), read.values().size());
        if (!other.subList(0, common).equals(read.values().subList(0, common))) {
            anomaly("incompatible-order", number, read, "while another read " + Explanations.cut(other.toString()));
            return;
        }
        if (read.values().size() > other.size()) {
            longest.put(read.key(), read.values());
        }
        seen.computeIfAbsent(read.key(), absent -> new LinkedHashSet<>()).add(new Seen(number, others.size()));
    }

    /** Checks that a read shows all appends of another transaction to the key or none, and in their order. */
    private void judgeParts(int number, Read read, List<?> others) {
        Map<Integer, List<Object>> parts = new LinkedHashMap<>();
        for (Object value : others) {
            Integer writer = writer(read.key(), value);
            if (value != null && writer != null && writer != number) {
                committed.set(writer);
                parts.computeIfAbsent(writer, absent -> new ArrayList<>()).add(value);
            }
        }
        parts.forEach((writer, part) -> {
            List<Object> all = transactions.get(writer).appendsTo(read.key());
            if (part.size() < all.size() && part.equals(all.subList(0, part.size()))) {
                anomaly("G1b", number, read, "between the appends " + all + " of T" + writer);
            } else if (!part.equals(all)) {
                anomaly(
                        "incompatible-order",
                        number,
                        read,
                        "though T" + writer + " appended " + all + " in this order");
            }
        });
    }

    private void anomaly(String name, int number, Read read, String how) {
        Operation reader = transactions.get(number).operation();
        String text = name + ": T" + number + " (" + Explanations.of(reader) + ") read "
                + Explanations.cut(read.values().toString()) + " at key " + read.key() + " " + how
                + AnomalyNames.ofRead(name);
        anomalies.add(new Anomaly(name, text, List.of(reader)));
    }
}
