package io.raftkv.client;

import static io.raftkv.client.FakeServer.Behaviour.ANSWERS;
import static io.raftkv.client.FakeServer.Behaviour.DIES;
import static io.raftkv.client.FakeServer.Behaviour.DOES_IT_AND_DIES;
import static io.raftkv.client.FakeServer.Behaviour.DOES_IT_AND_LOSES_LEADERSHIP;
import static io.raftkv.client.FakeServer.Behaviour.HAS_NO_LEADER;
import static io.raftkv.client.FakeServer.Behaviour.HAS_TOO_MANY_REQUESTS;
import static io.raftkv.client.FakeServer.Behaviour.LACKS_SPACE;
import static io.raftkv.client.FakeServer.Behaviour.REFUSES;
import static io.raftkv.client.FakeServer.Behaviour.STAYS_SILENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** When a request is sent to another server, and when it must not be. */
class FailoverTest {
    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(4);

    /** Much shorter than the request timeout, but long enough for a busy machine. */
    private static final Duration SOON = Duration.ofMinutes(1);

    private static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> SESSION =
            Metadata.Key.of("raftkv-session", Metadata.ASCII_STRING_MARSHALLER);

    private final List<AutoCloseable> open = new ArrayList<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    @Test
    void clientStaysWithTheServerThatWorks() {
        var first = server(ANSWERS);
        var second = server(ANSWERS);
        var client = client(first, second);

        client.put("a", "1");
        client.get("a");
        client.put("b", "2");

        assertThat(first.requests()).containsExactly("put", "range", "put");
        assertThat(second.requests()).isEmpty();
    }

    @Test
    void putWhoseConnectionIsRefusedGoesToTheNextServer() {
        var first = server(ANSWERS);
        var second = server(ANSWERS);
        var client = client(first, second);
        first.stop();

        client.put("a", "1");
        client.put("b", "2");

        assertThat(second.requests()).containsExactly("put", "put");
    }

    /** gRPC repeats such a call at the same address, so the client sees only a refused connection. */
    @Test
    void putThatAStoppingServerHasNotProcessedGoesToTheNextServer() throws Exception {
        var next = server(ANSWERS);
        try (var stopping = new StoppingPort(StoppingPort.Call.NOT_PROCESSED)) {
            client(configuration(stopping.endpoint(), next.endpoint())).put("a", "1");
        }

        assertThat(next.requests()).containsExactly("put");
    }

    @Test
    void putThatAStoppingServerMayHaveProcessedIsNotSentAgain() throws Exception {
        var next = server(ANSWERS);
        try (var stopping = new StoppingPort(StoppingPort.Call.MAY_BE_PROCESSED)) {
            var client = client(configuration(stopping.endpoint(), next.endpoint()));

            assertThatThrownBy(() -> client.put("a", "1")).isInstanceOf(OutcomeUnknownException.class);
        }
        assertThat(next.requests()).isEmpty();
    }

    @Test
    void putThatAServerHasNoSpaceForGoesToEachOtherServerOnce() {
        var full = server(LACKS_SPACE);
        var alsoFull = server(LACKS_SPACE);
        var working = server(ANSWERS);

        client(full, working).put("a", "1");
        assertThat(working.requests()).containsExactly("put");

        assertThatThrownBy(() -> client(full, alsoFull).put("a", "1"))
                .isInstanceOf(RequestRefusedException.class)
                .hasMessage("etcdserver: mvcc: database space exceeded");
        assertThat(alsoFull.requests()).containsExactly("put");
    }

    @Test
    void clientConnectsEvenIfAllServersNeedMuchLongerThanItsDialTimeout() throws Exception {
        var server = server(ANSWERS);
        var delay = Duration.ofSeconds(1);
        try (var first = new SlowPort(server, delay);
                var second = new SlowPort(server, delay);
                var client = new KvClient(new KvClientConfig(
                        List.of(first.endpoint(), second.endpoint()),
                        Duration.ofMillis(100),
                        REQUEST_TIMEOUT,
                        null,
                        Optional.empty(),
                        ""))) {
            client.put("a", "1");
        }
        assertThat(server.requests()).containsExactly("put");
    }

    @Test
    void putsGoToTheNextServerOnceAReadFoundTheFirstOneGone() {
        var first = server(ANSWERS);
        var second = server(ANSWERS);
        var client = client(first, second);
        client.put("a", "1");
        first.stop();

        client.get("a");
        client.put("b", "2");

        assertThat(first.requests()).containsExactly("put");
        assertThat(second.requests()).containsExactly("range", "put");
    }

    @Test
    void putWhoseServerDiedMidWayIsUnknownAndNotSentAgain() {
        var first = server(DOES_IT_AND_DIES);
        var second = server(ANSWERS);
        var client = client(first, second);

        assertThatThrownBy(() -> client.put("a", "1"))
                .isInstanceOf(OutcomeUnknownException.class)
                .hasMessageContaining("may have happened")
                .hasMessageContaining(first.endpoint().toString());

        assertThat(first.requests()).containsExactly("put");
        assertThat(second.requests()).isEmpty();
        client.put("b", "2");
        assertThat(second.requests()).containsExactly("put");
    }

    @Test
    void putOfASessionIsSentAgainWithTheSameNumberWhenItsServerDies() {
        var first = server(DOES_IT_AND_DIES);
        var second = server(ANSWERS);
        var client = KvClient.withSession(configuration(first, second));
        open.add(client);

        client.put("a", "1");
        client.put("b", "2");

        assertThat(sessionHeaders(first)).containsExactly("7/1/0");
        assertThat(sessionHeaders(second)).containsExactly("7/1/0", "7/2/1");
    }

    @Test
    void putOfASessionWaitsForSpaceOnlyIfItMayHaveHappened() {
        var only = server(ANSWERS).after(LACKS_SPACE, DOES_IT_AND_LOSES_LEADERSHIP, LACKS_SPACE);
        var client = KvClient.withSession(configuration(only));
        open.add(client);

        assertThatThrownBy(() -> client.put("a", "1")).isInstanceOf(RequestRefusedException.class);
        client.put("b", "2");

        assertThat(sessionHeaders(only)).containsExactly("7/1/0", "7/2/1", "7/2/1", "7/2/1");
    }

    @Test
    void putOfASessionThatMayHaveHappenedStaysUnknownIfTheDiskStaysFull() {
        withTimeoutFrom(Duration.ofMillis(500), timeout -> {
            var only = server(LACKS_SPACE).after(DOES_IT_AND_LOSES_LEADERSHIP);
            var client = KvClient.withSession(configuration(only).requestTimeout(timeout));
            open.add(client);

            assertThatThrownBy(() -> client.put("a", "1")).isInstanceOf(OutcomeUnknownException.class);
            assertThat(only.requests()).hasSizeGreaterThan(2);
        });
    }

    @Test
    void clusterWithoutSessionsReceivesOrdinaryWrites() {
        var only = server(REFUSES);
        var client = KvClient.withSession(configuration(only));
        open.add(client);

        assertThatThrownBy(() -> client.put("", "1"))
                .isInstanceOf(RequestRefusedException.class)
                .hasMessage("etcdserver: key is not provided");
        assertThat(sessionHeaders(only)).isEmpty();
    }

    private static List<String> sessionHeaders(FakeServer server) {
        return server.headers().stream()
                .map(headers -> headers.get(SESSION))
                .filter(Objects::nonNull)
                .toList();
    }

    @Test
    void putThatEndedWithAChangeOfLeaderIsUnknownAndNotSentAgain() {
        var first = server(DOES_IT_AND_LOSES_LEADERSHIP);
        var second = server(ANSWERS);
        var client = client(first, second);

        assertThatThrownBy(() -> client.put("a", "1")).isInstanceOf(OutcomeUnknownException.class);

        assertThat(second.requests()).isEmpty();
    }

    @Test
    void putThatAServerWithoutLeaderTurnedDownGoesToTheNextServer() {
        var first = server(HAS_NO_LEADER);
        var second = server(ANSWERS);

        client(first, second).put("a", "1");

        assertThat(first.requests()).containsExactly("put");
        assertThat(second.requests()).containsExactly("put");
    }

    @Test
    void putThatAnOverloadedServerTurnedDownGoesToTheNextServer() {
        var first = server(HAS_TOO_MANY_REQUESTS);
        var second = server(ANSWERS);

        client(first, second).put("a", "1");

        assertThat(second.requests()).containsExactly("put");
    }

    @Test
    void refusedRequestIsNotAskedElsewhere() {
        var first = server(REFUSES);
        var second = server(ANSWERS);
        var client = client(first, second);

        assertThatThrownBy(() -> client.put("", "1"))
                .isInstanceOf(RequestRefusedException.class)
                .hasMessage("etcdserver: key is not provided");
        assertThat(second.requests()).isEmpty();
    }

    @Test
    void readWhoseServerDiedMidWayIsAskedElsewhere() {
        var first = server(DIES);
        var second = server(ANSWERS);

        client(first, second).get("a");

        assertThat(first.requests()).containsExactly("range");
        assertThat(second.requests()).containsExactly("range");
    }

    @Test
    void readThatAServerLeavesUnansweredIsAskedElsewhere() {
        withTimeoutFrom(Duration.ofSeconds(4), timeout -> {
            var first = server(STAYS_SILENT);
            var second = server(ANSWERS);

            client(configuration(first, second).requestTimeout(timeout)).get("a");

            assertThat(second.requests()).containsExactly("range");
        });
    }

    @Test
    void transactionOfReadsIsAskedElsewhereAndOneWithAWriteIsNot() {
        var first = server(DIES);
        var second = server(ANSWERS);
        client(first, second).txn(Txn.when().then(Get.of("a")).otherwise(Get.of("b")));
        assertThat(second.requests()).containsExactly("txn");

        first.restart();
        var client = client(first, second);
        var write = Txn.when().then(Get.of("a")).otherwise(Put.of("b", "1"));
        assertThatThrownBy(() -> client.txn(write)).isInstanceOf(OutcomeUnknownException.class);
        assertThat(second.requests()).containsExactly("txn");
    }

    @Test
    void putIsNotSentToAServerThatAcceptsConnectionsAndThenStaysSilent() throws IOException {
        var stopped = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        open.add(stopped);
        var second = server(ANSWERS);
        var client =
                client(KvClientConfig.of(List.of(new Endpoint("127.0.0.1", stopped.getLocalPort()), second.endpoint()))
                        .dialTimeout(Duration.ofMillis(200))
                        .requestTimeout(REQUEST_TIMEOUT));

        client.put("a", "1");

        assertThat(second.requests()).containsExactly("put");
    }

    @Test
    void serverThatCameBackIsUsedAgain() {
        withTimeoutFrom(Duration.ofSeconds(2), timeout -> {
            var only = server(ANSWERS);
            var client = client(configuration(only).requestTimeout(timeout));
            client.put("a", "1");
            only.stop();
            assertThatThrownBy(() -> client.get("a")).isInstanceOf(UnavailableException.class);
            assertThatThrownBy(() -> client.put("b", "2")).isInstanceOf(UnavailableException.class);

            only.restart();
            client.put("c", "3");

            assertThat(only.requests()).containsExactly("put", "put");
        });
    }

    @Test
    void putWithoutAnAnswerEndsUnknownAtTheDeadlineAndTheNextOneGoesElsewhere() {
        withTimeoutFrom(Duration.ofSeconds(1), timeout -> {
            var first = server(STAYS_SILENT);
            var second = server(ANSWERS);
            var client = client(configuration(first, second).requestTimeout(timeout));

            long before = System.nanoTime();
            assertThatThrownBy(() -> client.put("a", "1")).isInstanceOf(OutcomeUnknownException.class);
            assertThat(Duration.ofNanos(System.nanoTime() - before)).isBetween(timeout, SOON);

            client.put("b", "2");
            assertThat(second.requests()).containsExactly("put");
        });
    }

    @Test
    void requestThatNobodyTakesEndsUnavailable() {
        withTimeoutFrom(Duration.ofMillis(400), timeout -> {
            var first = server(HAS_NO_LEADER);
            var second = server(ANSWERS);
            var client = client(configuration(first, second).requestTimeout(timeout));
            second.stop();

            assertThatThrownBy(() -> client.get("a"))
                    .isInstanceOf(UnavailableException.class)
                    .hasMessageContaining("attempts");
            // The outcome of a put whose last attempt is under way at the deadline is unknown, so one try may not be
            // enough.
            await().until(() -> catchThrowableOfType(KvException.class, () -> client.put("a", "1"))
                    instanceof UnavailableException);
        });
    }

    @Test
    void onlyRequestsThatNeedTheQuorumInsistOnALeader() {
        var only = server(ANSWERS);
        var client = client(only);

        client.put("a", "1");
        client.get("a");
        client.get(Get.of("a").consistency(Get.Consistency.SERIALIZABLE));

        assertThat(only.headers())
                .extracting(headers -> headers.get(HAS_LEADER))
                .containsExactly("true", "true", null);
    }

    @Test
    void statusIsAskedOnceAtTheOneServer() {
        var first = server(ANSWERS);
        var second = server(ANSWERS);
        var client = client(first, second);
        first.stop();

        long before = System.nanoTime();
        assertThatThrownBy(() -> client.status(first.endpoint()))
                .isInstanceOf(UnavailableException.class)
                .hasMessageContaining(first.endpoint().toString())
                .hasMessageContaining("Connection refused");
        assertThat(Duration.ofNanos(System.nanoTime() - before)).isLessThan(SOON);
        assertThatThrownBy(() -> client.status(new Endpoint("nowhere", 1)))
                .isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void statusOfAServerThatCameBackIsAnsweredAtOnce() {
        var only = server(ANSWERS);
        var client = client(only);
        only.stop();
        assertThatThrownBy(() -> client.status(only.endpoint())).isInstanceOf(UnavailableException.class);

        only.restart();

        assertThat(client.status(only.endpoint())).isNotNull();
    }

    @Test
    void putThatIsTooLargeForTheServerIsRefused() {
        var client = client(server(ANSWERS));
        var large = Put.of(ByteString.copyFromUtf8("a"), ByteString.copyFrom(new byte[5 << 20]));

        assertThatThrownBy(() -> client.put(large))
                .isInstanceOf(RequestRefusedException.class)
                .hasMessageContaining("maximum size");
    }

    @Test
    void everyRequestEndsEvenIfTheTimeToConnectIsOverBeforeItStarts() {
        var client = client(
                configuration(server(ANSWERS)).dialTimeout(Duration.ofNanos(1)).requestTimeout(Duration.ofMillis(200)));

        for (int i = 0; i < 20; i++) {
            var put = client.putAsync(Put.of("a", "1"));

            assertThat(put.handle((done, failure) -> failure))
                    .succeedsWithin(SOON)
                    .satisfiesAnyOf(
                            failure -> assertThat(failure).isNull(),
                            failure -> assertThat(failure).hasCauseInstanceOf(UnavailableException.class),
                            // The connection was made just before the timeout, so the put was already sent.
                            failure -> assertThat(failure).hasCauseInstanceOf(OutcomeUnknownException.class));
        }
    }

    @Test
    void closedClientEndsWhatIsUnderWay() {
        var only = server(STAYS_SILENT);
        var client = client(only);
        var put = client.putAsync(Put.of("a", "1"));
        await().until(() -> !only.requests().isEmpty());

        client.close();

        assertThat(put).failsWithin(SOON).withThrowableThat().havingCause().isInstanceOf(OutcomeUnknownException.class);
        assertThatThrownBy(() -> client.put(Put.of(ByteString.EMPTY, ByteString.EMPTY)))
                .isInstanceOf(UnavailableException.class);
    }

    @Test
    void closedClientDoesNotPassCallsToItsChannels() {
        var client = client(server(STAYS_SILENT));
        client.close();

        for (var call :
                List.of(client.putAsync(Put.of("a", "1")), client.leases().keepAliveAsync(1))) {
            assertThatThrownBy(call::join)
                    .cause()
                    .isInstanceOf(UnavailableException.class)
                    .hasMessage("the client was closed");
        }
        assertThatThrownBy(() -> client.watch(Watch.of("a"))).hasMessage("the client was closed");
    }

    /**
     * For a test in which a timeout must expire at one server, but be long enough for another. On a busy machine, the
     * test is repeated with longer timeouts.
     */
    private static void withTimeoutFrom(Duration timeout, Consumer<Duration> test) {
        try {
            test.accept(timeout);
        } catch (UnavailableException | OutcomeUnknownException | AssertionError failure) {
            if (timeout.toSeconds() >= 8) {
                throw failure;
            }
            withTimeoutFrom(timeout.multipliedBy(4), test);
        }
    }

    private FakeServer server(FakeServer.Behaviour generator) {
        var server = FakeServer.that(generator);
        open.add(server);
        return server;
    }

    private KvClient client(FakeServer... servers) {
        return client(configuration(servers));
    }

    private KvClient client(KvClientConfig config) {
        var client = new KvClient(config);
        open.add(client);
        return client;
    }

    private static KvClientConfig configuration(Endpoint first, Endpoint second) {
        return KvClientConfig.of(List.of(first, second)).dialTimeout(SOON).requestTimeout(REQUEST_TIMEOUT);
    }

    private static KvClientConfig configuration(FakeServer... servers) {
        return KvClientConfig.of(Stream.of(servers).map(FakeServer::endpoint).toList())
                .dialTimeout(SOON)
                .requestTimeout(REQUEST_TIMEOUT);
    }
}
