package io.raftkv.jepsen.sequence.clients;

import static io.raftkv.jepsen.workload.internal.Etcd.bytes;

import io.raftkv.client.KeyRange;
import io.raftkv.jepsen.sequence.SequenceRun;
import java.util.List;
import java.util.stream.Stream;

/** A range of {@link #KEYS}, as the API, the command line and a declaration name it. */
record RandomRange(String key, String end, String words, String yaml) {

    /** All other keys of the sequence are lower, so no random range contains them. */
    static final List<String> KEYS = List.of("k/a", "k/aa", "k/ab", "k/b", "k/ba", "k/é");

    static RandomRange of(SequenceRun run) {
        int first = run.random().nextInt(KEYS.size() - 1);
        String key = KEYS.get(first);
        String end = run.pick(KEYS.subList(first + 1, KEYS.size()));
        return run.pick(List.of(
                new RandomRange(key, "", key, "key: " + key),
                new RandomRange(key, end, key + " " + end, "key: " + key + ", range-end: " + end),
                new RandomRange(key, endOfPrefix(key), key + " --prefix", "prefix: " + key),
                new RandomRange(key, "\0", key + " --from-key", "from-key: " + key)));
    }

    static String endOfPrefix(String key) {
        return key.substring(0, key.length() - 1) + (char) (key.charAt(key.length() - 1) + 1);
    }

    /** The keys of a range at which a random range can begin or end. They decide whether ranges cover each other. */
    static List<String> boundaries(String from, String end) {
        return KEYS.stream()
                .flatMap(key -> Stream.of(key, key + "\0", endOfPrefix(key)))
                .filter(key -> key.compareTo(from) >= 0)
                .filter(key -> key.equals(from) || end.equals("\0") || key.compareTo(end) < 0)
                .toList();
    }

    KeyRange keys() {
        return new KeyRange(bytes(key), bytes(end));
    }
}
