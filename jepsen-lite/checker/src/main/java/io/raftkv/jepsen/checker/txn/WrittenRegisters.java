package io.raftkv.jepsen.checker.txn;

import io.raftkv.jepsen.checker.explain.Explanations;
import io.raftkv.jepsen.checker.txn.Dependency.Kind;
import io.raftkv.jepsen.history.Operation;
import io.raftkv.jepsen.model.UnsuitableEventException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The values written to registers and read from them. Unlike a list, a register does not show the order of its values. Only
 * this is known: the unset register comes first; a value comes before the one that its reader writes; and, if real time counts,
 * before the values of transactions that begin after its writer has ended. The rest is left to a {@link VersionOrderSearch}.
 */
public final class WrittenRegisters implements Versions {

    /** A key with a value; null if it is unset. */
    private record Version(String key, @Nullable Object value) {}

    private final List<ObservedTransaction> transactions;
    private final boolean usesRealTime;
    private final Map<Version, Integer> writers = new HashMap<>();

    /** For each key, the transactions that write it. */
    private final Map<String, Set<Integer>> writersOfKey = new HashMap<>();

    /** Who has read each version from another transaction. */
    private final Map<Version, Set<Integer>> readers = new LinkedHashMap<>();

    /** Who has read each version and then written its key. */
    private final Map<Version, Set<Integer>> successors = new HashMap<>();

    /** Who has read each version from another transaction after writing its key itself. */
    private final Map<Version, Set<Integer>> overwrittenReaders = new LinkedHashMap<>();

    private final Set<Anomaly> anomalies = new LinkedHashSet<>();
    private final BitSet committed = new BitSet();

    public WrittenRegisters(List<ObservedTransaction> transactions, boolean usesRealTime)
            throws UnsuitableEventException {
        this.transactions = transactions;
        this.usesRealTime = usesRealTime;
        for (int i = 0; i < transactions.size(); i++) {
            for (ObservedTransaction.Step step : transactions.get(i).steps()) {
                if (step instanceof ObservedTransaction.Append(var key, var value)) {
                    if (writers.putIfAbsent(new Version(key, value), i) != null) {
                        throw new UnsuitableEventException(
                                transactions.get(i).operation().invokedAt(),
                                "expected a new value for key " + key + ", but found " + value + " a second time");
                    }
                    writersOfKey
                            .computeIfAbsent(key, none -> new LinkedHashSet<>())
                            .add(i);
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

    private void read(int number) {
        var known = new HashMap<String, Version>();
        var lastRead = new HashMap<String, Version>();
        var written = new HashMap<String, List<Object>>();
        for (ObservedTransaction.Step step : transactions.get(number).steps()) {
            String key = step.key();
            switch (step) {
                case ObservedTransaction.Append write -> {
                    known.put(key, new Version(key, write.value()));
                    if (!written.containsKey(key) && lastRead.containsKey(key)) {
                        overwrite(number, lastRead.get(key));
                    }
                    written.computeIfAbsent(key, none -> new ArrayList<>()).add(write.value());
                }
                case ObservedTransaction.Read read -> {
                    var version = new Version(
                            key, read.values().isEmpty() ? null : read.values().getFirst());
                    Version before = known.put(key, version);
                    List<Object> own = written.getOrDefault(key, List.of());
                    boolean isOwn = version.value() != null && own.contains(version.value());
                    if (version.value() == null && !own.isEmpty()) {
                        anomaly("own-write", number, version, "though it had written that key");
                    } else if (isOwn && !own.getLast().equals(version.value())) {
                        anomaly("own-write", number, version, "though it had overwritten that with " + own.getLast());
                    } else if (before != null && !before.equals(version)) {
                        anomaly("internal", number, version, "though it had " + before.value() + " there before");
                    }
                    if (version.equals(before) || isOwn) {
                        continue;
                    }
                    if (isSound(number, version) && own.isEmpty()) {
                        readers.computeIfAbsent(version, none -> new LinkedHashSet<>())
                                .add(number);
                        lastRead.put(key, version);
                    } else if (!own.isEmpty()) {
                        overwrittenReaders
                                .computeIfAbsent(version, none -> new LinkedHashSet<>())
                                .add(number);
                    }
                }
            }
        }
    }

    /** Whether a read shows the unset register or the last value of another transaction. */
    private boolean isSound(int number, Version version) {
        Integer writer = writers.get(version);
        if (version.value() == null) {
            return true;
        } else if (writer == null) {
            anomaly("unwritten", number, version, "which was never written");
        } else if (writer == number) {
            anomaly("future-read", number, version, "which it writes itself at another time");
        } else if (transactions.get(writer).isFailed()) {
            anomaly("G1a", number, version, "which is of T" + writer + ", which failed");
        } else if (!transactions.get(writer).appendsTo(version.key()).getLast().equals(version.value())) {
            anomaly("G1b", number, version, "which T" + writer + " overwrote itself");
        } else {
            committed.set(writer);
            return true;
        }
        return false;
    }

    private void overwrite(int number, Version version) {
        var others = successors.computeIfAbsent(version, none -> new LinkedHashSet<>());
        if (others.size() == 1) {
            anomaly(
                    "lost-update",
                    number,
                    version,
                    "and overwrote it, as did T" + others.iterator().next());
        }
        others.add(number);
    }

    private void anomaly(String name, int number, Version read, String how) {
        Operation reader = transactions.get(number).operation();
        String text = name + ": T" + number + " (" + Explanations.of(reader) + ") read "
                + Explanations.cut(String.valueOf(read.value())) + " at key " + read.key() + " " + how
                + AnomalyNames.ofRead(name);
        anomalies.add(new Anomaly(name, text, List.of(reader)));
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
        readers.forEach((version, itsReaders) -> {
            Integer writer = writers.get(version);
            String what = version.value() + " at key " + version.key();
            Set<Integer> next = successors.getOrDefault(version, Set.of());
            if (writer != null) {
                itsReaders.forEach(reader -> graph.add(writer, reader, Kind.WR, "T" + reader + " read its " + what));
            }
            for (int later : writersOfKey.getOrDefault(version.key(), Set.of())) {
                if (committed.get(later) && (writer == null || next.contains(later) || isAfter(writer, later))) {
                    String reason = "it read " + what + ", which T" + later + " overwrote";
                    itsReaders.forEach(reader -> graph.add(reader, later, Kind.RW, reason));
                }
            }
        });
        overwrittenReaders.forEach((version, itsReaders) -> {
            Integer writer = writers.get(version);
            if (writer != null && committed.get(writer)) {
                String what = version.value() + " at key " + version.key();
                for (int reader : itsReaders) {
                    graph.add(reader, writer, Kind.WW, "it read T" + writer + "'s " + what + " after its own write");
                    graph.add(writer, reader, Kind.WR, "T" + reader + " read its " + what);
                }
            }
        });
    }

    @Override
    public List<VersionOrderSearch.Write> unordered() {
        var writes = new ArrayList<VersionOrderSearch.Write>();
        writersOfKey.forEach((key, itsWriters) -> itsWriters.stream()
                .filter(committed::get)
                .forEach(writer -> {
                    var last = new Version(
                            key, transactions.get(writer).appendsTo(key).getLast());
                    writes.add(new VersionOrderSearch.Write(key, writer, readers.getOrDefault(last, Set.of())));
                }));
        return writes;
    }

    private boolean isAfter(int earlier, int later) {
        return usesRealTime
                && transactions.get(earlier).operation().completedAt()
                        < transactions.get(later).operation().invokedAt();
    }
}
