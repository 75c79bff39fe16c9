package io.raftkv.jepsen.workload;

import io.raftkv.client.proto.etcdserverpb.RangeResponse;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The latest versions of one key, as each member reads them from its own store.
 *
 * @param key as in an explanation
 * @param members the names of the members
 * @param versions for each revision at which any member has changed the key, what each member has there, in their order
 */
public record KeyVersions(String key, List<String> members, SortedMap<Long, List<String>> versions) {

    /** No key. */
    public static final KeyVersions NONE = new KeyVersions("", List.of(), new TreeMap<>());

    /** In place of a version that a member has compacted, or has not reached. */
    public static final String UNREADABLE = "(not readable)";

    private static final String ABSENT = "absent";
    private static final int MAX_REVISIONS = 500;
    private static final int MAX_VERSIONS = 20;

    /** What stands before a key in the explanations of violations. */
    private static final String BEFORE_KEY = "(?:key\\W{1,3}|of |lacks |shows |differs is )";

    /** Reads the versions of the first key that the explanation of a violation names; {@link #NONE} if it names none. */
    public static KeyVersions ofKeyIn(String explanation, List<Long> members, StoreDifference.Reader reader) {
        List<NavigableMap<Long, Map<String, String>>> stores =
                members.stream().map(member -> latestStores(member, reader)).toList();
        return stores.stream()
                .flatMap(revisions -> revisions.values().stream())
                .flatMap(store -> store.keySet().stream())
                .distinct()
                .filter(key -> placeIn(explanation, key) >= 0)
                .min(Comparator.comparingInt((String key) -> placeIn(explanation, key))
                        .thenComparingInt(key -> -key.length()))
                .map(key -> new KeyVersions(
                        key, members.stream().map(member -> "S" + member).toList(), versions(key, stores)))
                .orElse(NONE);
    }

    private static int placeIn(String explanation, String key) {
        Matcher matcher =
                Pattern.compile(BEFORE_KEY + Pattern.quote(key) + "(?![\\w/])").matcher(explanation);
        return matcher.find() ? matcher.start() : -1;
    }

    /** The pairs of a member at each of its latest revisions. */
    private static NavigableMap<Long, Map<String, String>> latestStores(long member, StoreDifference.Reader reader) {
        var stores = new TreeMap<Long, Map<String, String>>();
        Optional<RangeResponse> all = reader.read(member, StoreDifference.allAt(0));
        long revision = all.map(now -> now.getHeader().getRevision()).orElse(0L);
        while (all.isPresent() && revision > 0 && stores.size() < MAX_REVISIONS) {
            stores.put(revision--, StoreDifference.pairs(all.get()));
            all = reader.read(member, StoreDifference.allAt(revision));
        }
        return stores;
    }

    private static SortedMap<Long, List<String>> versions(
            String key, List<NavigableMap<Long, Map<String, String>>> stores) {
        var revisions = new TreeSet<Long>();
        stores.forEach(store -> revisions.addAll(store.keySet()));
        var versions = new TreeMap<Long, List<String>>();
        for (long revision : revisions) {
            List<String> row = stores.stream()
                    .map(store -> store.get(revision))
                    .map(pairs -> pairs == null ? UNREADABLE : pairs.getOrDefault(key, ABSENT))
                    .toList();
            if (versions.isEmpty() || !versions.lastEntry().getValue().equals(row)) {
                versions.put(revision, row);
            }
        }
        while (versions.size() > MAX_VERSIONS) {
            versions.pollFirstEntry();
        }
        return versions;
    }

    /** Whether there is no key. */
    public boolean isEmpty() {
        return versions.isEmpty();
    }
}
