package io.raftkv.jepsen.workload;

import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import io.raftkv.client.proto.mvccpb.KeyValue;
import io.raftkv.jepsen.model.EtcdMessage;
import io.raftkv.jepsen.workload.internal.Etcd;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Finds the first key in which the stores of members differ. */
public final class StoreDifference {

    private static final String ALL = "\0";
    private static final String NONE = "no key that can still be read differs";

    /** Reads the store of one member. */
    @FunctionalInterface
    public interface Reader {
        /** The member's own answer; empty if it cannot read the revision. */
        Optional<RangeResponse> read(long member, RangeRequest request);
    }

    private StoreDifference() {}

    /**
     * Says which member has what, for the first key that differs. If the stores hold the same now, that is a key that
     * differed at an earlier revision.
     */
    public static String text(Collection<Long> members, Reader reader) {
        long revision = 0; // the current one
        while (true) {
            Map<Long, Map<String, String>> stores = new TreeMap<>();
            long newest = Long.MAX_VALUE;
            for (long member : members) {
                var answer = reader.read(member, allAt(revision));
                if (answer.isEmpty()) {
                    return NONE;
                }
                newest = Math.min(newest, answer.get().getHeader().getRevision());
                stores.put(member, pairs(answer.get()));
            }
            SortedSet<String> keys = new TreeSet<>();
            stores.values().forEach(store -> keys.addAll(store.keySet()));
            for (String key : keys) {
                var owners = owners(key, stores);
                if (owners.size() > 1) {
                    return text(key, revision, owners);
                }
            }
            revision = revision == 0 ? newest : revision - 1;
            if (revision == 0) {
                return NONE;
            }
        }
    }

    /** Reads all keys from the member that is asked; 0 is its current revision. */
    static RangeRequest allAt(long revision) {
        return RangeRequest.newBuilder()
                .setKey(Etcd.bytes(ALL))
                .setRangeEnd(Etcd.bytes(ALL))
                .setSerializable(true)
                .setRevision(revision)
                .build();
    }

    /** The other fields of each key, as text. */
    static Map<String, String> pairs(RangeResponse answer) {
        var pairs = new HashMap<String, String>();
        for (KeyValue pair : answer.getKvsList()) {
            var fields = PlainMessage.of(pair);
            String key = String.valueOf(fields.remove("key"));
            pairs.put(EtcdMessage.legible(key), EtcdMessage.legible(fields.toString()));
        }
        return pairs;
    }

    /** The members that have the same, by what they have. */
    private static Map<String, List<String>> owners(String key, Map<Long, Map<String, String>> stores) {
        Map<String, List<String>> owners = new LinkedHashMap<>();
        stores.forEach(
                (member, store) -> owners.computeIfAbsent(store.getOrDefault(key, "nothing"), none -> new ArrayList<>())
                        .add("S" + member));
        return owners;
    }

    private static String text(String key, long revision, Map<String, List<String>> owners) {
        var parts = new ArrayList<String>();
        owners.forEach((pair, members) ->
                parts.add(String.join(" and ", members) + (members.size() == 1 ? " has " : " have ") + pair));
        return "the first key that differs is " + key + (revision == 0 ? "" : " at revision " + revision) + ": "
                + String.join(", ", parts);
    }
}
