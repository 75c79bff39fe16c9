package io.raftkv.server.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class RecentEventsTest {

    /** Room for a few revisions. */
    private final RecentEvents events = new RecentEvents(2_000);

    private List<StoredVersion> add(long revision, int count) {
        var batch = events.newBatch();
        var added = new ArrayList<StoredVersion>();
        for (int sub = 0; sub < count; sub++) {
            byte[] key = VersionKey.of(ByteString.copyFromUtf8("a"), revision, sub, VersionKey.Kind.DELETE);
            added.add(new StoredVersion(key, StoredVersion.TOMBSTONE));
            batch.add(revision, added.getLast());
        }
        events.add(batch);
        return added;
    }

    @Test
    void latestRevisionsAreKeptAndOlderOnesAreUnknown() {
        var all = new ArrayList<StoredVersion>();
        for (long revision = 1; revision <= 100; revision++) {
            all.addAll(add(revision, 2));

            for (long from = Math.max(1, revision - 4); from <= revision; from++) {
                assertThat(events.from(from, 100)).isEqualTo(all.subList(2 * (int) (from - 1), all.size()));
            }
            assertThat(events.from(revision - 10, 100)).isNull();
            assertThat(events.from(revision + 1, 100)).isNull();
        }
    }

    @Test
    void limitOnEventsNeverSplitsARevision() {
        var first = add(7, 3);
        add(8, 3);

        assertThat(events.from(7, 2)).isEqualTo(first);
    }

    @Test
    void eventsThatAreNotWantedLeaveNoGap() {
        add(1, 1);
        events.keep(false);
        add(2, 1);
        events.keep(true);
        var third = add(3, 1);

        assertThat(events.from(1, 100)).isNull();
        assertThat(events.from(2, 100)).isNull();
        assertThat(events.from(3, 100)).isEqualTo(third);
    }

    @Test
    void batchThatDoesNotFitLeavesNoGap() {
        add(1, 1);
        add(2, 100);
        var third = add(3, 1);

        assertThat(events.from(1, 100)).isNull();
        assertThat(events.from(2, 100)).isNull();
        assertThat(events.from(3, 100)).isEqualTo(third);
    }
}
