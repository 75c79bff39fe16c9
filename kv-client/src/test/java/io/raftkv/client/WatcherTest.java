package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(PatientAwaits.class)
@Tag("slow")
class WatcherTest {
    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (var each : open.reversed()) {
            each.close();
        }
    }

    @Test
    void watchContinuesAtAnotherServerWithoutGapOrRepetition() throws Exception {
        var first = server(10);
        var second = server(10);
        var watcher = client(first, second).watch(Watch.of("a").from(3));

        assertThat(revisions(watcher, 8)).containsExactlyElementsOf(range(3, 10));
        first.close();
        first.writeTo(20);
        second.writeTo(20);

        assertThat(revisions(watcher, 10)).containsExactlyElementsOf(range(11, 20));
        assertThat(second.startRevisions()).containsExactly(11L);
    }

    @Test
    void watchFromNowOnDeliversWhatIsWrittenAfterItsStartAlsoIfItsServerDiesBeforeTheFirstEvent() throws Exception {
        var first = server(10);
        var second = server(10);
        var watcher = client(first, second).watch(Watch.of("a"));

        second.writeTo(12);
        first.close();

        assertThat(revisions(watcher, 2)).containsExactly(11L, 12L);
    }

    @Test
    void slowReaderLeavesTheEventsAtTheServer() throws Exception {
        var server = server(1000);
        var watcher = client(server).watch(Watch.of("a").from(2));

        assertThat(revisions(watcher, 3)).containsExactly(2L, 3L, 4L);
        await().until(() -> server.sent() >= 4);
        // An event has a mebibyte, and gRPC buffers up to 8 MiB, depending on how long a round trip takes.
        assertThat(server.sent()).isLessThan(50);
        assertThat(revisions(watcher, 996)).containsExactlyElementsOf(range(5, 1000));
    }

    @Test
    void watchThatWasOvertakenByACompactionSaysSo() {
        var server = server(10);
        server.compact(7);
        var watcher = client(server).watch(Watch.of("a").from(3));

        var overtaken = catchThrowableOfType(HistoryCompactedException.class, watcher::next);

        assertThat(overtaken.compactRevision()).isEqualTo(7);
        assertThatThrownBy(watcher::next).isInstanceOf(HistoryCompactedException.class);
    }

    @Test
    void idleWatchIsNotOvertakenByACompactionOfWhatItHasSeen() throws Exception {
        var first = server(10);
        var second = server(10);
        var watcher = client(first, second).watch(Watch.of("quiet").from(3));
        assertThat(watcher.progressAsync().get()).isEqualTo(10);

        second.compact(10);
        first.close();
        second.writeTo(11);

        assertThat(watcher.progressAsync().get()).isGreaterThanOrEqualTo(10);
        assertThat(second.startRevisions()).containsExactly(11L);
    }

    @Test
    void watchFailsAtAClusterWithAnotherId() {
        var restored = server(20);
        restored.setClusterId(0xb);

        assertThatThrownBy(movedAtRevision10(Watch.of("a"), restored)::next)
                .isInstanceOf(HistoryReplacedException.class)
                .hasMessageContainingAll("its id was 1 and is now b", "read the keys again");
    }

    @Test
    void watchFailsAtAClusterWithTheSameIdAndALowerRevision() {
        assertThatThrownBy(movedAtRevision10(Watch.of("a"), server(5))::next)
                .isInstanceOf(HistoryReplacedException.class)
                .hasMessageContaining("its revision was 10 and is now 5");
    }

    @Test
    void watchFailsAtAClusterThatLacksItsLastEvent() throws Exception {
        var rewritten = server(20);
        rewritten.rewriteHistory();

        for (var restored : List.of(rewritten, server(5))) {
            var first = server(10);
            var watcher = client(first, restored).watch(Watch.of("a").from(10));
            watcher.next();
            first.close();

            assertThatThrownBy(watcher::next).isInstanceOf(HistoryReplacedException.class);
        }
    }

    @Test
    void checkThatCannotFinishIsRepeatedBeforeAnyEventIsDelivered() throws Exception {
        var first = server(10);
        var restored = server(20);
        restored.rewriteHistory();
        restored.failReads(2);
        var watcher = client(first, restored).watch(Watch.of("a").from(10));
        watcher.next();

        first.close();

        assertThatThrownBy(watcher::next).isInstanceOf(HistoryReplacedException.class);
        assertThat(restored.startRevisions()).hasSize(3);
    }

    @Test
    void restoreThatMarksTheHistoryAsCompactedIsReportedAsACompaction() {
        var restored = server(1000);
        restored.setClusterId(2);
        restored.compact(1000);

        assertThatThrownBy(movedAtRevision10(Watch.of("a"), restored)::next)
                .isInstanceOf(HistoryCompactedException.class);
    }

    @Test
    void watchContinuesAtAMemberThatLags() throws Exception {
        var lagging = server(5);
        lagging.lagBehind(11);

        assertThat(revisions(movedAtRevision10(Watch.of("a"), lagging), 1)).containsExactly(11L);
    }

    @Test
    void watchFromAFutureRevisionContinuesAtAnotherServer() throws Exception {
        var second = server(10);
        var watcher = movedAtRevision10(Watch.of("a").from(15), second);
        watcher.progressAsync().get();
        await().until(() -> !second.startRevisions().isEmpty());

        second.writeTo(15);

        assertThat(revisions(watcher, 1)).containsExactly(15L);
    }

    @Test
    void watchAfterAReadFailsIfTheClusterWasRestoredSinceTheRead() {
        var client = client(server(5));

        assertThatThrownBy(() -> client.watchAfter(new Header(1, 1, 10, 1), Watch.of("a")))
                .isInstanceOf(HistoryReplacedException.class);
    }

    @Test
    void eventsOfACancelledReadAreReturnedByTheNextOne() throws Exception {
        var server = server(1);
        var watcher = client(server).watch(Watch.of("a"));
        watcher.nextAsync().cancel(false);

        server.writeTo(3);

        assertThat(revisions(watcher, 2)).containsExactly(2L, 3L);
    }

    @Test
    void onlyOneCanWaitForTheNextEventsAndClosingEndsTheWait() {
        var watcher = client(server(1)).watch(Watch.of("a"));
        var waiting = watcher.nextAsync();
        assertThatThrownBy(watcher::nextAsync).isInstanceOf(IllegalStateException.class);

        watcher.close();

        assertThatThrownBy(waiting::join).isInstanceOf(CancellationException.class);
        assertThatThrownBy(watcher::next).isInstanceOf(CancellationException.class);
    }

    @Test
    void watchThatNoServerAcceptsFailsInTime() {
        var server = server(1);
        server.close();
        var client = new KvClient(KvClientConfig.of(List.of(server.endpoint())).requestTimeout(Duration.ofMillis(300)));
        open.add(client);

        assertThatThrownBy(() -> client.watch(Watch.of("a"))).isInstanceOf(UnavailableException.class);
    }

    @Test
    void closedClientEndsItsWatches() {
        var client = client(server(1));
        var watcher = client.watch(Watch.of("a"));

        client.close();

        assertThatThrownBy(watcher::next).isInstanceOf(UnavailableException.class);
    }

    /** A watch that has started at a server with revision 10, which has then failed. */
    private Watcher movedAtRevision10(Watch watch, FakeWatchServer second) {
        var first = server(10);
        var watcher = client(first, second).watch(watch);
        first.close();
        return watcher;
    }

    private FakeWatchServer server(long revision) {
        var server = new FakeWatchServer(revision);
        open.add(server);
        return server;
    }

    private KvClient client(FakeWatchServer... servers) {
        var endpoints = List.of(servers).stream().map(FakeWatchServer::endpoint).toList();
        var client = new KvClient(KvClientConfig.of(endpoints).requestTimeout(Duration.ofSeconds(60)));
        open.add(client);
        return client;
    }

    private static List<Long> revisions(Watcher watcher, int count) throws InterruptedException {
        var revisions = new ArrayList<Long>();
        while (revisions.size() < count) {
            watcher.next().events().forEach(event -> revisions.add(event.pair().modRevision()));
        }
        return revisions;
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }
}
