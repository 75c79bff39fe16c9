package io.raftkv.jepsen.checker.etcd;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the answers that depend on whether a lease exists. It knows only the leases that the history grants for so long
 * that they cannot expire. {@link Unnumbered} checks the keys of leases.
 */
public final class LeaseAnswers {
    private static final String ID = "ID";
    private static final String TTL = "TTL";
    static final String NOT_FOUND = "etcdserver: requested lease not found";
    private static final String EXISTS = "etcdserver: lease already exists";
    private static final String TOO_LONG = "etcdserver: too large lease TTL";
    private static final long LONGEST_TTL = 9_000_000_000L;

    /** A lease with at least this TTL loses less than half of it in any test. */
    private static final long LASTING_TTL = 100_000_000;

    /** A new leader of etcd extends each lease by its election timeout. */
    private static final long LONGEST_EXTENSION = 60;

    private final Map<Long, Lifetime> leases = new TreeMap<>();

    public LeaseAnswers(List<EtcdCall> calls) {
        var lasting = new HashSet<Long>();
        var expiring = new HashSet<Long>();
        for (EtcdCall call : calls) {
            boolean isGrant = call.is("LeaseGrant");
            if ((isGrant || call.is("LeaseRevoke")) && !call.hasFailed() && !call.isRefused()) {
                long id = idOf(call);
                leases.computeIfAbsent(id, none -> new Lifetime()).add(call, isGrant);
                if (isGrant) {
                    (call.request().number(TTL) < LASTING_TTL ? expiring : lasting).add(id);
                }
            }
        }
        leases.keySet().retainAll(lasting);
        leases.keySet().removeAll(expiring);
        leases.remove(0L); // of grants without an id and without an answer
    }

    private static long idOf(EtcdCall call) {
        long asked = call.request().number(ID);
        return asked == 0 ? call.response().number(ID) : asked;
    }

    /** What is wrong with the outcome of a request; null if nothing is. */
    public @Nullable Contradiction contradiction(EtcdCall call) {
        if (call.hasFailed()) {
            return ofRefusal(call);
        }
        if (!call.isAnswered() || call.isRefused()) {
            return null;
        }
        return switch (call.function()) {
            case "LeaseGrant" -> ofGrant(call);
            case "LeaseRevoke" -> ofUse(call, idOf(call));
            case "LeaseKeepAlive" -> ofTtl(call, TTL, 0);
            case "LeaseTimeToLive" -> ofTtl(call, "grantedTTL", -1);
            case "LeaseLeases" -> ofList(call);
            case "Put", "Txn" ->
                Contradiction.first(leasesOf(call.executed(call.answer())), lease -> ofUse(call, lease));
            default -> null;
        };
    }

    private static List<Long> leasesOf(List<EtcdCall.Part> parts) {
        return parts.stream()
                .filter(part -> part.is("Put"))
                .map(put -> put.request().number("lease"))
                .filter(lease -> lease != 0)
                .toList();
    }

    private @Nullable Contradiction ofRefusal(EtcdCall call) {
        long id = call.request().number(ID);
        String text = "is refused with \"" + call.error() + "\", although ";
        return switch (call.error()) {
            case NOT_FOUND -> {
                List<Long> named = id == 0 ? leasesOf(call.parts()) : List.of(id);
                // A session repeats its first answer, however old that is.
                yield named.isEmpty() || call.isInSession() || named.stream().anyMatch(one -> grant(one, call) == null)
                        ? null
                        : wrong(call, text + "the lease exists", grant(named.getFirst(), call));
            }
            case EXISTS ->
                revocation(id, call) == null ? null : wrong(call, text + "it has ended", revocation(id, call));
            case TOO_LONG ->
                call.request().number(TTL) > LONGEST_TTL ? null : wrong(call, text + "the TTL is allowed", null);
            default -> null;
        };
    }

    private @Nullable Contradiction ofGrant(EtcdCall call) {
        long id = idOf(call);
        long asked = call.request().number(TTL);
        long granted = call.response().number(TTL);
        if (asked > LONGEST_TTL) {
            return wrong(call, "is accepted, although no TTL may exceed " + LONGEST_TTL + " s", null);
        }
        // The id and the TTL can be left out of a history.
        if (call.answer().containsKey(TTL) && (id == 0 || call.response().number(ID) != id)) {
            return wrong(call, "grants lease " + call.response().number(ID), null);
        }
        if (call.answer().containsKey(TTL) && (asked < LASTING_TTL ? granted < asked : granted != asked)) {
            return wrong(call, "grants a TTL of " + granted + " s instead of " + asked + " s", null);
        }
        EtcdCall earlier = grant(id, call);
        return earlier == null ? null : wrong(call, "is accepted, although lease " + id + " exists", earlier);
    }

    private @Nullable Contradiction ofUse(EtcdCall call, long lease) {
        EtcdCall revocation = revocation(lease, call);
        return revocation == null
                ? null
                : wrong(call, "is accepted, although lease " + lease + " has ended", revocation);
    }

    /**
     * Checks an answer with the remaining time of a lease.
     *
     * @param whole the field with the granted TTL
     * @param ofNone the remaining time of a lease that does not exist
     */
    private @Nullable Contradiction ofTtl(EtcdCall call, String whole, long ofNone) {
        long id = call.request().number(ID);
        long left = call.response().number(TTL);
        if (call.response().number(ID) != id) {
            return wrong(call, "answers for lease " + call.response().number(ID), null);
        }
        if (call.answer().containsKey("keys") && !call.request().isSet("keys")) {
            return wrong(call, "shows keys that were not asked for", null);
        }
        EtcdCall revocation = revocation(id, call);
        if (revocation != null && left != ofNone) {
            return wrong(call, "shows a TTL of " + left + " s, although lease " + id + " has ended", revocation);
        }
        EtcdCall grant = grant(id, call);
        if (grant == null) {
            return null;
        }
        long granted = grant.request().number(TTL);
        return call.response().number(whole) == granted && left > granted / 2 && left <= granted + LONGEST_EXTENSION
                ? null
                : wrong(call, "shows another TTL than the " + granted + " s of lease " + id, grant);
    }

    private @Nullable Contradiction ofList(EtcdCall call) {
        List<Long> listed = call.response().messages("leases").stream()
                .map(lease -> lease.number(ID))
                .toList();
        if (Set.copyOf(listed).size() < listed.size()) {
            return wrong(call, "lists a lease twice", null);
        }
        return Contradiction.first(leases.keySet(), id -> {
            boolean isListed = listed.contains(id);
            EtcdCall proof = isListed ? revocation(id, call) : grant(id, call);
            return proof == null
                    ? null
                    : wrong(call, (isListed ? "lists the ended lease " : "lacks lease ") + id, proof);
        });
    }

    private @Nullable EtcdCall grant(long id, EtcdCall during) {
        Lifetime lease = leases.get(id);
        return lease == null ? null : lease.presentDuring(during);
    }

    private @Nullable EtcdCall revocation(long id, EtcdCall during) {
        Lifetime lease = leases.get(id);
        return lease == null ? null : lease.absentDuring(during);
    }

    private static Contradiction wrong(EtcdCall call, String what, @Nullable EtcdCall because) {
        return new Contradiction("lease", call + " " + what, call, null, because);
    }
}
