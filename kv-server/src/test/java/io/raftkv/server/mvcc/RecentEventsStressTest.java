package io.raftkv.server.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.server.Race;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;

@EnabledIfSystemProperty(named = Race.SECONDS, matches = "\\d+")
@Isolated
class RecentEventsStressTest {

    private static final int REVISIONS = 4;
    private static final StoredVersion EVENT = new StoredVersion(
            VersionKey.of(ByteString.copyFromUtf8("a"), 1, 0, VersionKey.Kind.DELETE), StoredVersion.TOMBSTONE);

    @Test
    void watchSeesAllEventsOfABatchOrNone() {
        new Race<>(
                        () -> {
                            var events = new RecentEvents(1 << 20);
                            addBatch(events, 1);
                            return events;
                        },
                        events -> addBatch(events, REVISIONS + 1),
                        events -> {
                            for (int look = 0; look < REVISIONS; look++) {
                                assertThat(events.from(1, 100)).size().isIn(REVISIONS, 2 * REVISIONS);
                            }
                        })
                .check(events -> assertThat(events.from(1, 100)).hasSize(2 * REVISIONS));
    }

    private static void addBatch(RecentEvents events, long first) {
        var batch = events.newBatch();
        for (long revision = first; revision < first + REVISIONS; revision++) {
            batch.add(revision, EVENT);
        }
        events.add(batch);
    }
}
