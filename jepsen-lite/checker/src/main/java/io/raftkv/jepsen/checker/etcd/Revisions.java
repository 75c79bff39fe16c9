package io.raftkv.jepsen.checker.etcd;

import io.raftkv.jepsen.model.EtcdStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests of a history, arranged by the revisions that their answers name. */
public final class Revisions {

    /** The answered requests by the revision that they saw or made, in the order of their ends. */
    private final Map<Long, List<EtcdCall>> executed = new HashMap<>();

    /** The answered reads of old revisions, by that revision. */
    private final Map<Long, List<EtcdCall>> lookedBack = new HashMap<>();

    /** Writes that can have made any revision, in the order of their beginnings. */
    public final List<EtcdCall> unplaced = new ArrayList<>();

    /** Answered requests whose answers do not say at which revision the store gave them, in the order of the requests. */
    final List<EtcdCall> unnumbered = new ArrayList<>();

    final List<EtcdCall> compactions = new ArrayList<>();
    final List<EtcdCall> watches = new ArrayList<>();

    /** For some revisions, the first answer that shows this or a later one. */
    private final TreeMap<Long, EtcdCall> firstShown = new TreeMap<>();

    /** For the beginnings of some requests, the earliest revision that was shown to this one or a later one. */
    private final TreeMap<Long, Long> earliestShown = new TreeMap<>();

    /** For the beginning of each read of an old revision, the read of the oldest one among this and all later reads. */
    private final TreeMap<Long, EtcdCall> oldestRead = new TreeMap<>();

    public Revisions(List<EtcdCall> calls) {
        calls.stream().filter(call -> !call.hasFailed()).forEach(this::arrange);
        executed.values().forEach(same -> same.sort(Comparator.comparingLong(EtcdCall::end)));
        EtcdCall first = null;
        for (var shown : firstShown.descendingMap().entrySet()) {
            first = first == null || shown.getValue().end() < first.end() ? shown.getValue() : first;
            shown.setValue(first);
        }
        long earliest = Long.MAX_VALUE;
        for (var shown : earliestShown.descendingMap().entrySet()) {
            earliest = Math.min(earliest, shown.getValue());
            shown.setValue(earliest);
        }
        EtcdCall oldest = null;
        for (var read : oldestRead.descendingMap().entrySet()) {
            oldest = oldest == null || read.getValue().askedRevision() < oldest.askedRevision()
                    ? read.getValue()
                    : oldest;
            read.setValue(oldest);
        }
    }

    private void arrange(EtcdCall call) {
        boolean isCompaction = call.function().equals("Compact");
        if (call.isRefused()) {
            if (call.hasPlace() && EtcdStore.REASONS.contains(call.answer().get(EtcdStore.REFUSED))) {
                unnumbered.add(call);
            }
            return;
        }
        if (call.isAnswered()) {
            firstShown.merge(call.revision(), call, (one, other) -> one.end() <= other.end() ? one : other);
        }
        if (isCompaction) {
            if (call.isAnswered()) {
                compactions.add(call);
            }
        } else if (call.askedRevision() > 0 && call.isAnswered()) {
            lookedBack
                    .computeIfAbsent(call.askedRevision(), none -> new ArrayList<>())
                    .add(call);
            if (!call.isSerializable()) {
                oldestRead.put(call.begin(), call);
            }
        } else if (call.is("Watch") && call.isAnswered()) {
            watches.add(call);
        } else if (call.is("LeaseTimeToLive")
                && call.isAnswered()
                && call.request().isSet("keys")) {
            unnumbered.add(call);
        } else if (call.hasPlace()) {
            executed.computeIfAbsent(call.revision(), none -> new ArrayList<>()).add(call);
            if (!call.isSerializable()) {
                earliestShown.put(call.begin(), call.revision());
            }
        } else if (call.mayWrite()) {
            unplaced.add(call);
            if (call.isAnswered()) {
                unnumbered.add(call);
            }
        }
    }

    /** The latest revision that an answer names. */
    public long last() {
        return firstShown.isEmpty() ? 0 : firstShown.lastKey();
    }

    /** The latest revision whose keys an answer may show. Later ones appear only in headers. */
    public long lastWithKeys() {
        return Stream.of(
                        executed.keySet().stream(),
                        lookedBack.keySet().stream(),
                        watches.stream().map(EtcdCall::revision))
                .flatMap(some -> some)
                .reduce(0L, Math::max);
    }

    /** The index of a write in {@link #unplaced}. */
    public int placeOf(EtcdCall write) {
        return Collections.binarySearch(unplaced, write, Comparator.comparingLong(EtcdCall::begin));
    }

    /** The requests that saw or made a revision. */
    public List<EtcdCall> executedAt(long revision) {
        return executed.getOrDefault(revision, List.of());
    }

    /** The reads that asked for a revision. */
    public List<EtcdCall> readsOf(long revision) {
        return lookedBack.getOrDefault(revision, List.of());
    }

    List<EtcdCall> readsOfOldRevisions() {
        return lookedBack.values().stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparingLong(EtcdCall::end))
                .toList();
    }

    /**
     * A read that began after a request had ended, and has read an older revision than this one; null if there is none.
     * It proves that the store was not compacted up to this revision when the request ended.
     */
    @Nullable
    EtcdCall laterReadBelow(EtcdCall call, long revision) {
        var read = oldestRead.higherEntry(call.end());
        return read != null && read.getValue().askedRevision() < revision ? read.getValue() : null;
    }

    /** The first answer that shows a revision or a later one; null if none does. */
    public @Nullable EtcdCall firstToShow(long revision) {
        var shown = firstShown.ceilingEntry(revision);
        return shown == null ? null : shown.getValue();
    }

    /** The latest revision that an answer had shown before a request began. */
    long shownBefore(EtcdCall call) {
        for (var shown : firstShown.descendingMap().entrySet()) {
            if (shown.getValue().end() < call.begin()) {
                return shown.getKey();
            }
        }
        return 1;
    }

    /** The earliest revision that was shown to a request that began after the answer to this one. */
    public long shownAfter(EtcdCall call) {
        var shown = earliestShown.higherEntry(call.end());
        return shown == null ? Long.MAX_VALUE : shown.getValue();
    }

    /**
     * Finds out whether a request began after an answer had shown a revision that should come after the request.
     *
     * @param next the first revision that should
     */
    public @Nullable Contradiction staleness(EtcdCall call, long next) {
        EtcdCall shown = firstToShow(next);
        if (shown == null || shown.end() > call.begin() || call.isSerializable()) {
            return null;
        }
        return new Contradiction(
                "stale",
                call + " is answered at revision " + call.revision() + ", although " + shown + " had shown revision "
                        + shown.revision() + " before it began",
                call,
                null,
                shown);
    }
}
