package io.raftkv.server.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.interleaving.ManualScheduler;
import io.raftkv.interleaving.Race;
import io.raftkv.interleaving.Stubs;
import io.raftkv.server.permissions.Caller;
import io.raftkv.server.state.MvccStore;
import io.raftkv.server.store.memory.MemoryStore;
import io.raftkv.server.watch.Subscriber;
import io.raftkv.server.watch.WatchMemory;
import io.raftkv.server.watch.Watches;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class StoreInterleavingTest {

    private static final ByteString KEY = ByteString.copyFromUtf8("a");

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void watchThatBeginsDuringAWriteGetsEachEventOnceAndInOrder(int startRevision) {
        Race.explore(race -> {
            var scheduler = new ManualScheduler();
            var store = new MvccStore(new MemoryStore());
            var limits = new Watches.Limits(10, 10, 1 << 20, WatchMemory.unlimited());
            var watches = new Watches(
                    scheduler,
                    store,
                    1 << 20,
                    new Watches.Settings(Duration.ofHours(1), 1024, limits),
                    store::header,
                    CompletableFuture::new);
            var revisions = new ArrayList<Long>();
            var client = Stubs.proxy(Subscriber.class, (self, method, arguments) -> {
                if (method.getName().equals("send")) {
                    WatchResponse.parseFrom((ByteString) arguments[0])
                            .getEventsList()
                            .forEach(event -> revisions.add(event.getKv().getModRevision()));
                }
                return true;
            });
            var request = WatchRequest.newBuilder()
                    .setCreateRequest(
                            WatchCreateRequest.newBuilder().setKey(KEY).setStartRevision(startRevision))
                    .build();
            put(store);
            race.thread(() -> put(store), scheduler::runDue);
            race.thread(() -> watches.open(client, Caller.MEMBER, "connection").take(request), scheduler::runDue);
            race.atEnd(() -> assertThat(revisions)
                    .isEqualTo(LongStream.rangeClosed(startRevision, 3).boxed().toList()));
        });
    }

    @Test
    void readDuringAWriteSeesTheStateOfTheRevisionThatItNames() {
        Race.explore(race -> {
            var store = new MvccStore(new MemoryStore());
            var single = RangeRequest.newBuilder().setKey(KEY).build();
            var range = single.toBuilder().setRangeEnd(KEY.concat(KEY)).build();
            var revisions = new ArrayList<Long>();
            put(store);
            race.thread(() -> put(store));
            race.thread(() -> List.of(single, range, single).forEach(request -> revisions.add(read(store, request))));
            race.atEnd(() -> {
                assertThat(revisions).isSorted();
                assertThat(read(store, single)).isEqualTo(3);
            });
        });
    }

    @Test
    void reclamationThatIsClosedAnswersAllRequests() {
        Race.explore(race -> {
            var reclamation = new Reclamation(new MemoryStore(), () -> {});
            var answers = new ArrayList<CompletableFuture<Void>>();
            race.thread(() -> answers.add(reclamation.request()));
            race.thread(
                    () -> answers.add(reclamation.request()), () -> reclamation.run(() -> true), reclamation::close);
            race.atEnd(() -> assertThat(answers).allMatch(CompletableFuture::isDone));
        });
    }

    @Test
    void watchSeesAllEventsOfABatchOrNone() {
        var event = new StoredVersion(VersionKey.of(KEY, 1, 0, VersionKey.Kind.DELETE), StoredVersion.TOMBSTONE);
        Race.explore(race -> {
            var events = new RecentEvents(1 << 20);
            LongConsumer addTwo = first -> {
                var batch = events.newBatch();
                batch.add(first, event);
                batch.add(first + 1, event);
                events.add(batch);
            };
            addTwo.accept(1);
            race.thread(() -> addTwo.accept(3));
            race.thread(() -> assertThat(events.from(1, 100)).size().isIn(2, 4));
        });
    }

    private static long read(MvccStore store, RangeRequest request) {
        try {
            var response = store.range(request);
            assertThat(response.getKvs(0).getModRevision())
                    .as("the key's revision")
                    .isEqualTo(response.getHeader().getRevision());
            return response.getHeader().getRevision();
        } catch (KvException e) {
            throw new AssertionError(e);
        }
    }

    private static void put(MvccStore store) {
        try (var batch = store.newBatch()) {
            batch.put(PutRequest.newBuilder().setKey(KEY).build());
            batch.commit(store.state().appliedIndex() + 1);
        } catch (KvException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void countOfAPageIsFoundWhileAnotherOneIsRemembered() {
        Race.explore(100, race -> {
            var all = new Interval(KEY, KEY.concat(KEY));
            var counts = new PageCounts();
            counts.rememberRest(all, 1, 10);
            counts.rememberRest(all, 2, 20);
            race.thread(() -> counts.rememberRest(all, 3, 30));
            race.thread(() -> assertThat(counts.nearest(all, 1)).isEqualTo(new PageCounts.Known(KEY, 10)));
            race.atEnd(() -> assertThat(counts.nearest(all, 3)).isEqualTo(new PageCounts.Known(KEY, 30)));
        });
    }
}
