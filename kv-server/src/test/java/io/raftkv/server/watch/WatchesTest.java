package io.raftkv.server.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest;
import io.raftkv.client.proto.etcdserverpb.WatchCreateRequest.FilterType;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.server.LoggedLines;
import io.raftkv.server.mvcc.EventHistory;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests what clients receive through their watches. */
class WatchesTest {

    private static final UnaryOperator<WatchCreateRequest.Builder> PLAIN = request -> request;

    private final WatchedStore store = new WatchedStore();
    private final WatchedStore.Client client = store.connect();
    private final WatchedStore.Client other = store.connect();

    private static UnaryOperator<WatchCreateRequest.Builder> from(long revision) {
        return request -> request.setStartRevision(revision);
    }

    private static UnaryOperator<WatchCreateRequest.Builder> everything() {
        return request -> request.setRangeEnd(ByteString.copyFrom(new byte[1]));
    }

    @Test
    void watchBeginsAfterTheRevisionThatItsAnswerNames() {
        store.put("a", "1");
        var created = client.watch("a", PLAIN);
        store.put("a", "2");
        store.put("b", "2");
        store.delete("a");
        store.serve();

        assertThat(created.getHeader().getRevision()).isEqualTo(2);
        assertThat(client.events()).containsExactly("3 a=2", "5 -a");
    }

    @Test
    void watchFromAnOldRevisionSeesHistoryThenNews() {
        store.put("a", "1");
        store.put("a", "2");
        client.watch("a", from(2));
        store.put("a", "3");
        store.serve();

        assertThat(client.events()).containsExactly("2 a=1", "3 a=2", "4 a=3");
    }

    @Test
    void watchFromAFutureRevisionSeesNothingEarlierNotEvenProgress() {
        client.watch("a", request -> request.setStartRevision(4).setProgressNotify(true));
        client.received();
        store.put("a", "1");
        store.put("a", "2");
        store.serve();
        client.askForProgress();
        store.letPass(WatchedStore.PROGRESS_INTERVAL);
        assertThat(client.received()).isEmpty();

        store.put("a", "3");
        store.serve();
        assertThat(client.received())
                .extracting(WatchResponse::getWatchId, WatchResponse::getEventsCount)
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple(0L, 1), org.assertj.core.groups.Tuple.tuple(-1L, 0));
    }

    @Test
    void progressIsNotOlderThanTheEventsBeforeIt() {
        store.put("a", "1");
        store.put("a", "2");
        client.create("a", from(2));
        client.whenRequestIsDone(() -> store.put("a", "3"));
        client.askForProgress();
        store.serve();

        assertThat(client.received())
                .filteredOn(response -> !response.getCreated())
                .extracting(response -> response.getHeader().getRevision())
                .containsExactly(4L, 4L);
    }

    @Test
    void eventsOfARevisionArriveTogetherAndInOrder() {
        client.watch("a", everything());
        client.received();
        store.apply(batch -> batch.txn(io.raftkv.client.proto.etcdserverpb.TxnRequest.newBuilder()
                .addSuccess(io.raftkv.client.proto.etcdserverpb.RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("c"))))
                .addSuccess(io.raftkv.client.proto.etcdserverpb.RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("b"))))
                .build()));
        store.serve();

        var received = client.received();
        assertThat(received).hasSize(1);
        assertThat(received.getFirst().getEventsList())
                .extracting(Events::print)
                .containsExactly("2 c=", "2 b=");
    }

    @Test
    void filtersAndPreviousPairsAreAsRequested() {
        store.put("a", "1");
        client.watch("a", request -> request.addFilters(FilterType.NOPUT).setPrevKv(true));
        client.watch("a", request -> request.addFilters(FilterType.NODELETE).setPrevKv(true));
        store.put("a", "2");
        store.delete("a");
        store.put("a", "3");
        store.serve();

        assertThat(client.events()).containsExactlyInAnyOrder("4 -a (2)", "3 a=2 (1)", "5 a=3");
    }

    @Test
    void slowClientReceivesEverythingLaterAndDelaysNoOtherClient() {
        var other = store.connect();
        client.watch("a", PLAIN);
        client.watch("a", everything());
        other.watch("a", PLAIN);
        client.received();
        client.readOnly(1);
        for (int i = 0; i < 5_000; i++) {
            store.put("a", "" + i);
            if (i % 100 == 0) {
                store.serve();
            }
        }
        store.serve();
        assertThat(other.events()).hasSize(5_000);
        assertThat(client.received()).hasSize(1);

        client.readOn();
        var ofEach = client.received().stream()
                .flatMap(response -> response.getEventsList().stream())
                .map(event -> event.getKv().getModRevision())
                .toList();
        assertThat(ofEach).hasSize(2 * 5_000 - 1);
    }

    @Test
    void watchThatIsUpToDateLosesNothingToACompaction() {
        client.watch("a", PLAIN);
        client.received();
        store.put("a", "1");
        store.put("a", "2");
        store.put("a", "3");
        store.compact(4);
        store.serve();

        assertThat(client.events()).containsExactly("2 a=1", "3 a=2", "4 a=3");
    }

    @Test
    void watchWhoseNextEventsAreCompactedIsCancelledWithTheRevision() {
        store.put("a", "1");
        store.put("a", "2");
        store.delete("a");
        store.compact(4);
        client.create("a", from(3));
        client.create("a", from(4));
        store.serve();

        var received = client.received();
        assertThat(received)
                .filteredOn(WatchResponse::getCanceled)
                .singleElement()
                .satisfies(cancelled -> {
                    assertThat(cancelled.getWatchId()).isZero();
                    assertThat(cancelled.getCompactRevision()).isEqualTo(4);
                });
        assertThat(received.stream().flatMap(response -> response.getEventsList().stream()))
                .extracting(Events::print)
                .as("the deletion at the compacted revision itself")
                .containsExactly("4 -a");
    }

    @Test
    void progressIsReportedWhenEveryWatchOfTheStreamHasItsEvents() {
        client.watch("a", PLAIN);
        client.received();
        client.readOnly(0);
        store.put("a", "1");
        store.serve();
        client.askForProgress();
        assertThat(client.received()).isEmpty();

        client.readOn();
        var received = client.received();
        assertThat(received).hasSize(2);
        assertThat(received.getFirst().getEventsCount()).isEqualTo(1);
        assertThat(received.getLast().getWatchId()).isEqualTo(-1);
        assertThat(received.getLast().getHeader().getRevision()).isEqualTo(2);
    }

    @Test
    void idleWatchReceivesRegularProgressReportsOnRequest() {
        client.watch("quiet", request -> request.setProgressNotify(true));
        client.watch("quiet", PLAIN);
        store.letPass(WatchedStore.PROGRESS_INTERVAL);
        client.received();
        store.put("a", "1");
        store.letPass(WatchedStore.PROGRESS_INTERVAL);

        assertThat(client.received()).singleElement().satisfies(progress -> {
            assertThat(progress.getWatchId()).isZero();
            assertThat(progress.getHeader().getRevision()).isEqualTo(2);
            assertThat(progress.getEventsCount()).isZero();
        });
    }

    @Test
    void fragmentsAreMarkedUpToTheLastOne() {
        client.watch(
                "a",
                request -> request.setRangeEnd(ByteString.copyFromUtf8("b")).setFragment(true));
        client.received();
        for (int i = 0; i < 10; i++) {
            store.put("a" + i, "x".repeat(200));
        }
        store.apply(batch -> batch.deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("a"))
                .setRangeEnd(ByteString.copyFromUtf8("b"))
                .build()));
        store.serve();

        var received = client.received();
        assertThat(received).hasSizeGreaterThan(2);
        assertThat(received.subList(0, received.size() - 1)).allMatch(WatchResponse::getFragment);
        assertThat(received.getLast().getFragment()).isFalse();
        assertThat(received).allMatch(response -> response.getSerializedSize() < 2 * WatchedStore.MAX_FRAGMENT_BYTES);
        assertThat(received.stream().mapToInt(WatchResponse::getEventsCount).sum())
                .isEqualTo(20);
    }

    @Test
    void idsAreGivenFromZeroAndTakenOnesAreRefused() {
        assertThat(client.watch("a", PLAIN).getWatchId()).isZero();
        assertThat(client.watch("a", request -> request.setWatchId(1)).getWatchId())
                .isEqualTo(1);
        assertThat(client.watch("a", PLAIN).getWatchId()).isEqualTo(2);
        var refused = client.watch("a", request -> request.setWatchId(1));

        assertThat(refused.getWatchId()).isEqualTo(-1);
        assertThat(refused.getCanceled()).isTrue();
        assertThat(refused.getCancelReason()).contains("duplicate watch ID");
    }

    @Test
    void intervalWithoutKeysIsRefused() {
        var refused = client.watch("b", request -> request.setRangeEnd(ByteString.copyFromUtf8("a")));

        assertThat(refused.getCanceled()).isTrue();
        assertThat(refused.getCancelReason()).contains("range is empty");
    }

    @Test
    void cancellationIsConfirmedAndEndsTheEvents() {
        client.watch("a", PLAIN);
        client.received();
        client.cancel(0);
        client.cancel(7);
        store.put("a", "1");
        store.serve();

        assertThat(client.received()).singleElement().satisfies(cancelled -> {
            assertThat(cancelled.getCanceled()).isTrue();
            assertThat(cancelled.getWatchId()).isZero();
        });
        assertThat(client.requestsDone()).isEqualTo(3);
    }

    @Test
    void newWatchCanContinueAfterTheRevisionOfACancellation() {
        client.watch("a", PLAIN);
        client.received();
        store.put("a", "1"); // not served before the cancellation
        client.cancel(0);
        var cancelled = client.received().getLast();
        client.watch("a", from(cancelled.getHeader().getRevision() + 1));
        store.serve();

        assertThat(cancelled.getCanceled()).isTrue();
        assertThat(client.events()).containsExactly("2 a=1");
    }

    @Test
    void responseWaitsForMemoryAndOneThatNeverFitsEndsTheWatch() {
        var small = new WatchedStore(100_000);
        var reader = small.connect();
        reader.watch("b", PLAIN);
        reader.received();
        reader.lackMemory();
        small.put("b", "y".repeat(45_000));
        small.serve();
        assertThat(reader.received()).isEmpty();

        reader.readOn();
        assertThat(reader.events()).hasSize(1);

        small.put("b", "z".repeat(60_000));
        small.serve();
        assertThat(reader.received()).singleElement().matches(WatchResponse::getCanceled);
    }

    @Test
    void historyOfLargeValuesIsReadInSmallParts() {
        client.watch("a", PLAIN);
        for (int i = 0; i < 20; i++) {
            store.put("a", "x".repeat(1 << 20));
        }
        try (var history = store.store().history(2, new EventHistory.Wanted(1_000, Long.MAX_VALUE, event -> true))) {
            assertThat(history.events()).hasSizeBetween(1, 4);
        }

        store.serve();
        assertThat(client.events()).hasSize(20);
    }

    @Test
    void revisionWithTooManyEventsEndsOnlyTheWatchesThatSelectTooMany() {
        var small = new WatchedStore(100_000);
        for (int i = 1_000; i < 3_000; i++) {
            small.put("k" + i, "");
        }
        long deletion = small.revision() + 1;
        var readers = Stream.generate(small::connect).limit(5).toList();
        readers.get(0).watch("k", everything());
        readers.get(1).watch("k2999", PLAIN);
        readers.get(2).watch("k2900", everything());
        readers.get(3).watch("k", request -> everything().apply(request).setStartRevision(deletion + 1));
        readers.forEach(WatchedStore.Client::received);
        small.store().keepRecentEvents(false); // as for a revision that is too large for them

        small.apply(batch -> batch.deleteRange(DeleteRangeRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("k"))
                .setRangeEnd(ByteString.copyFromUtf8("l"))
                .build()));
        small.put("k2999", "again");

        small.serve();
        readers.get(4).watch("k", request -> everything().apply(request).setStartRevision(deletion - 1));

        assertThat(readers.get(0).received()).singleElement().matches(WatchResponse::getCanceled);
        assertThat(readers.get(1).events()).containsExactly(deletion + " -k2999", (deletion + 1) + " k2999=again");
        assertThat(readers.get(2).events()).hasSize(101);
        assertThat(readers.get(3).events()).containsExactly((deletion + 1) + " k2999=again");
        assertThat(readers.get(4).received())
                .extracting(WatchResponse::getEventsCount, WatchResponse::getCanceled)
                .containsExactly(tuple(0, false), tuple(1, false), tuple(0, true));
    }

    @Test
    void disconnectedClientsLeaveNothingBehind() {
        for (int i = 0; i < 100; i++) {
            var guest = store.connect();
            guest.watch("a" + i, PLAIN);
            guest.readOnly(0);
            store.put("a" + i, "1");
            store.serve();
            guest.leave();
            assertThat(guest.hasEnded()).isTrue();
        }

        assertThat(List.of(store.revision())).containsExactly(101L);
    }

    @Test
    void watchBeyondTheLimitOfItsConnectionIsRefusedAndOthersGoOn() {
        for (int i = 0; i < WatchedStore.MAX_WATCHES_PER_CONNECTION; i++) {
            assertThat(client.watch("a", PLAIN).getCanceled()).isFalse();
        }
        assertThat(client.watch("a", PLAIN).getCancelReason())
                .isEqualTo("etcdserver: too many watches on this connection; cancel some, or open another one");
        assertThat(store.connect().watch("a", PLAIN).getCanceled()).isFalse();

        client.cancel(0);
        assertThat(client.watch("a", PLAIN).getCanceled()).isFalse();
    }

    @Test
    void watchBeyondTheLimitOfTheMemberIsRefusedUntilAClientLeaves() {
        for (int i = 0; i < WatchedStore.MAX_WATCHES; i++) {
            assertThat((i % 2 == 0 ? client : other).watch("a", PLAIN).getCanceled())
                    .isFalse();
        }
        var third = store.connect();
        assertThat(third.watch("a", PLAIN).getCancelReason())
                .isEqualTo("etcdserver: too many watches on this member; use another one");

        other.leave();
        assertThat(third.watch("a", PLAIN).getCanceled()).isFalse();
    }

    @Test
    void newWatchesFromTheFirstRevisionDelayThoseThatAreBehindByNoMoreThanTwoPasses() {
        int readsPerPass = 20;
        for (int i = 0; i < 1_000 * readsPerPass; i++) {
            store.put("busy", "");
        }
        store.put("quiet", "");
        var newClient = store.connect();
        other.create("quiet", from(2));
        client.create("quiet", from(store.revision()));

        for (int turn = 1; turn <= 2 * readsPerPass + 2; turn++) {
            newClient.create("quiet", from(2));
            store.serveOneTurn();
            if (turn == 2) {
                assertThat(client.events()).hasSize(1);
            }
        }

        assertThat(other.events()).hasSize(1);
    }

    @Test
    void watchFromAnAbandonedHistoryEndsOnceThisMemberIsKnownNotToLag() {
        client.watch("a", request -> request.setStartRevision(FutureWatches.MAX_LEAD + 2));
        client.watch("a", request -> request.setStartRevision(FutureWatches.MAX_LEAD + 3));
        store.letPass(WatchedStore.PROGRESS_INTERVAL);
        assertThat(client.received()).noneMatch(WatchResponse::getCanceled);

        store.put("a", "1");
        store.linearizableRead.complete(null);
        store.letPass(WatchedStore.PROGRESS_INTERVAL);

        assertThat(client.received())
                .singleElement()
                .returns(1L, WatchResponse::getWatchId)
                .returns(true, WatchResponse::getCanceled)
                .returns(2L, WatchResponse::getCompactRevision);
    }

    @Test
    void refusedWatchesAreLoggedWithTheFlagOncePerMinute() {
        try (var log = new LoggedLines(OpenWatches.class)) {
            for (int i = 0; i < WatchedStore.MAX_WATCHES_PER_CONNECTION + 2; i++) {
                client.watch("a", PLAIN);
            }
            assertThat(log.lines()).singleElement().asString().contains("--max-watches-per-connection");

            while (!store.connect().watch("a", PLAIN).getCanceled()) {}
            assertThat(log.lines()).last().asString().contains("--max-watches ");

            store.letPass(java.time.Duration.ofMinutes(2));
            client.watch("a", PLAIN);
            assertThat(log.lines()).hasSize(3);
        }
    }
}
