package io.raftkv.server.api.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchRequest;
import io.raftkv.client.proto.etcdserverpb.WatchResponse;
import io.raftkv.interleaving.ManualScheduler;
import io.raftkv.interleaving.Race;
import io.raftkv.interleaving.RecordedCall;
import io.raftkv.server.config.ClientLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class AdmissionInterleavingTest {

    private static final MethodDescriptor<WatchRequest, WatchResponse> WATCH = WatchGrpc.getWatchMethod();
    private static final ClientLimits ONE_CALL = new ClientLimits(1, 1, 1, 1);

    @Test
    void onePermitAdmitsOneCallAndIsNotLost() {
        Race.explore(race -> {
            var limit = new CallLimit(ONE_CALL, "clients");
            var admitted = new ArrayList<Boolean>();
            race.thread(() -> admitted.add(limit.begin(WATCH)));
            race.thread(() -> admitted.add(limit.begin(WATCH)));
            race.atEnd(() -> {
                assertThat(admitted).containsOnlyOnce(true);
                limit.end(WATCH);
                assertThat(List.of(limit.begin(WATCH), limit.begin(WATCH))).containsExactly(true, false);
            });
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void callThatBeginsOrEndsWhileTheServerStopsIsClosedOnce(boolean ends) {
        Race.explore(race -> {
            var calls = new OpenCalls(ONE_CALL, "clients");
            var call = new RecordedCall<>(WATCH);
            race.thread(calls::endAll);
            race.thread(() -> calls.interceptCall(
                            call,
                            new Metadata(),
                            (open, headers) -> onHalfClose(() -> {
                                open.sendMessage(WatchResponse.getDefaultInstance());
                                if (ends) {
                                    open.close(Status.OK, new Metadata());
                                }
                            }))
                    .onHalfClose());
            race.atEnd(() -> assertThat(call.status()).as("the call's status").isNotNull());
        });
    }

    @Test
    void eventThatArrivesWhileAHeldCallBeginsReachesTheServiceOnce() {
        Race.explore(race -> {
            var events = new AtomicInteger();
            var held = new HeldCall<>(new RecordedCall<>(WATCH), () -> onHalfClose(events::incrementAndGet));
            race.thread(held::begin);
            race.thread(held::onHalfClose);
            race.atEnd(() -> assertThat(events).hasValue(1));
        });
    }

    @Test
    void streamThatArrivesWithTheFirstLeaderEndsWhenTheLeaderIsLost() {
        Race.explore(race -> {
            var scheduler = new ManualScheduler();
            var hasLeader = new AtomicBoolean();
            var timeout = Duration.ofSeconds(3);
            var required = new LeaderRequired(scheduler, hasLeader::get, timeout).unless(() -> false);
            var call = new RecordedCall<>(WATCH);
            var headers = new Metadata();
            headers.put(Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER), "true");
            race.thread(() -> hasLeader.set(true), scheduler::runDue);
            race.thread(
                    () -> required.interceptCall(call, headers, (open, same) -> onHalfClose(() -> {})),
                    scheduler::runDue);
            race.atEnd(() -> {
                hasLeader.set(false);
                scheduler.advance(timeout);
                assertThat(call.status()).isEqualTo(LeaderRequired.NO_LEADER);
            });
        });
    }

    private static ServerCall.Listener<WatchRequest> onHalfClose(Runnable action) {
        return new ServerCall.Listener<>() {
            @Override
            public void onHalfClose() {
                action.run();
            }
        };
    }
}
