package io.raftkv.jepsen.checker.etcd;

import io.raftkv.jepsen.model.EtcdStore;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The answers that do not say at which revision the store gave them: refusals, those to a LeaseRevoke, and the keys
 * of a lease. Each must fit the store of some revision that existed between the request and its answer.
 */
public final class Unnumbered {

    /**
     * An answer and the revisions at which the store can have given it.
     *
     * @param earliest the latest revision that was shown before the request
     * @param latest the earliest revision that was shown to a request after the answer
     */
    private record Window(EtcdCall call, long earliest, long latest) {}

    /** In the order of their earliest revisions. {@link PossibleStore#fitted()} has their places in this list. */
    private final List<Window> windows = new ArrayList<>();

    public Unnumbered(Revisions revisions) {
        for (EtcdCall call : revisions.unnumbered) {
            long earliest = call.isSerializable() ? 1 : revisions.shownBefore(call);
            windows.add(new Window(call, earliest, revisions.shownAfter(call)));
        }
        windows.sort(Comparator.comparingLong(Window::earliest));
    }

    /**
     * The answers that fit a store or one of those before it.
     *
     * @param last the store before it, with the answers that fit so far; for the first store, that store itself
     * @param maker the request that made the store; null for the first one
     */
    public BitSet fitting(EtcdStore store, PossibleStore last, @Nullable EtcdCall maker) {
        BitSet before = last.fitted();
        var fitted = (BitSet) before.clone();
        for (int i = open(before, 0, store); i >= 0; i = open(before, i + 1, store)) {
            Window window = windows.get(i);
            boolean fits = window.call.is("LeaseTimeToLive")
                    ? hasKeysOf(window.call, window.earliest < store.revision() ? last.store() : store, store)
                    : window.call.equals(maker) || fits(window.call, store);
            fitted.set(i, store.revision() <= window.latest && fits);
        }
        return fitted;
    }

    /** The next answer that fits no earlier store and may fit this one; -1 if there is none. */
    private int open(BitSet fitted, int from, EtcdStore store) {
        int next = fitted.nextClearBit(from);
        return next < windows.size() && windows.get(next).earliest <= store.revision() ? next : -1;
    }

    /** Whether an answer shows the keys of a lease. An etcd may read them while a write changes one after the other. */
    private static boolean hasKeysOf(EtcdCall call, EtcdStore before, EtcdStore after) {
        long lease = call.request().number("ID");
        List<?> shown = call.response().list("keys");
        var possible = new HashSet<String>();
        for (EtcdStore store : List.of(before, after)) {
            for (EtcdStore.Pair pair : store.pairs().values()) {
                // Only a pair that both stores have is seen twice.
                if (pair.lease() == lease
                        && !possible.add(pair.key())
                        && pair.equals(before.pairs().get(pair.key()))
                        && !shown.contains(pair.key())) {
                    return false;
                }
            }
        }
        return possible.containsAll(shown) && Set.copyOf(shown).size() == shown.size();
    }

    private static boolean fits(EtcdCall call, EtcdStore store) {
        if (EtcdStore.COMPACTED_REVISION.equals(call.answer().get(EtcdStore.REFUSED))) {
            // Stores also compact by themselves, but never beyond the newest revision.
            return !call.function().equals("Range") || call.askedRevision() < store.revision();
        }
        return call.isRefused()
                ? store.reasonsToRefuse(call.function(), call.request())
                        .contains(call.answer().get(EtcdStore.REFUSED))
                : call.executeOn(store).store().revision() == store.revision();
    }

    /** The answers that fit no store up to this one, and cannot fit the next one if {@code maker} makes it. */
    public List<Contradiction> missed(PossibleStore last, EtcdCall maker) {
        var missed = new ArrayList<Contradiction>();
        for (int i = open(last.fitted(), 0, last.store()); i >= 0; i = open(last.fitted(), i + 1, last.store())) {
            Window window = windows.get(i);
            if (window.latest <= last.store().revision() || window.call.end() < maker.begin()) {
                missed.add(contradiction(window, last));
            }
        }
        return missed;
    }

    /** Whether each answer fits a store up to this one. */
    public boolean allFit(PossibleStore last) {
        return last.fitted().cardinality() == windows.size();
    }

    /** Why no store up to the last one is enough. */
    public Contradiction unfitting(PossibleStore last) {
        return contradiction(windows.get(last.fitted().nextClearBit(0)), last);
    }

    private static Contradiction contradiction(Window window, PossibleStore last) {
        EtcdCall call = window.call;
        long to = Math.max(window.earliest, Math.min(window.latest, last.store().revision()));
        String when = " at revision " + window.earliest + (to == window.earliest ? "" : " to " + to);
        if (call.is("LeaseTimeToLive")) {
            return new Contradiction("lease", call + " shows other keys than the lease had" + when, call, null, null);
        }
        return call.isRefused()
                ? new Contradiction(
                        "refused",
                        call + " is refused with \"" + call.answer().get(EtcdStore.REFUSED)
                                + "\", although the store had no reason for it" + when,
                        call,
                        null,
                        null)
                : new Contradiction(
                        "lease",
                        call + " is acknowledged, but the keys of the lease were not deleted" + when,
                        call,
                        Map.of(),
                        null);
    }
}
