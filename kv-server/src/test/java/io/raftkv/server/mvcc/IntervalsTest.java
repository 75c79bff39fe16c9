package io.raftkv.server.mvcc;

import static io.raftkv.server.mvcc.Requests.AND_AFTER;
import static io.raftkv.server.mvcc.Requests.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A set of intervals gives the same answers as a set of all its keys. */
class IntervalsTest {
    private static final List<ByteString> KEYS = "abcdefghij"
            .chars()
            .mapToObj(key -> bytes(String.valueOf((char) key)))
            .toList();

    private final Random random = new Random(1);

    /** Otherwise a deletion in steps of one key goes on with the key that has one more zero byte. */
    @Test
    void nothingIsLeftOfASingleKeyAfterThatKey() {
        var key = ByteString.copyFromUtf8("a");

        assertThat(new Interval(key, ByteString.EMPTY).after(key).isEmpty()).isTrue();
    }

    @Test
    void intervalsAnswerAsTheirKeysWould() {
        for (int round = 0; round < 2_000; round++) {
            var intervals = new Intervals();
            var keys = new TreeSet<>(Interval.ORDER);
            for (int i = random.nextInt(5); i >= 0; i--) {
                var interval = any();
                intervals.add(interval);
                keys.addAll(keysOf(interval));
            }
            for (ByteString key : KEYS) {
                assertThat(intervals.contains(key)).isEqualTo(keys.contains(key));
            }
            var some = new TreeSet<>(Interval.ORDER);
            some.addAll(KEYS.subList(random.nextInt(5), 5 + random.nextInt(5)));
            assertThat(intervals.containsAnyOf(some)).isEqualTo(some.stream().anyMatch(keys::contains));

            var asked = any();
            List<ByteString> missing = new ArrayList<>();
            intervals.missingOf(asked).forEach(part -> missing.addAll(keysOf(part)));
            assertThat(missing)
                    .isEqualTo(keysOf(asked).stream()
                            .filter(key -> !keys.contains(key))
                            .toList());
        }
    }

    private Interval any() {
        ByteString end = switch (random.nextInt(6)) {
            case 0 -> ByteString.EMPTY;
            case 1 -> AND_AFTER;
            default -> KEYS.get(random.nextInt(KEYS.size()));
        };
        return new Interval(KEYS.get(random.nextInt(KEYS.size())), end);
    }

    private static List<ByteString> keysOf(Interval interval) {
        return KEYS.stream()
                .filter(key -> Interval.ORDER.compare(key, interval.key()) >= 0)
                .filter(key -> Interval.compareEnd(interval.endKey(), key) > 0)
                .toList();
    }
}
