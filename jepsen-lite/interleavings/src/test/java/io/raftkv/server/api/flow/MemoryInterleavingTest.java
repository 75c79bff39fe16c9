package io.raftkv.server.api.flow;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.interleaving.ManualEventLoop;
import io.raftkv.interleaving.Race;
import io.raftkv.interleaving.RecordedCall;
import io.raftkv.interleaving.Signal;
import io.raftkv.server.budget.Charge;
import io.raftkv.server.budget.MemoryBudget;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The budget's regular tick never runs here, so a waiting call depends on the release that wakes it. */
@Tag("slow")
class MemoryInterleavingTest {

    private static final int LIMIT = 1 << 20;

    /** Only one call at a time can have this much. */
    private static final int LARGE = LIMIT / 2;

    /** Two calls of different connections. The first one has taken a large part of the budget. */
    private static final class Calls {
        private final ManualEventLoop timer = new ManualEventLoop();
        private final MemoryBudget budget = new MemoryBudget(LIMIT, timer);
        private final Charge holding =
                budget.open("first", Duration.ofMinutes(1), () -> {}).open();
        private final Charge asking =
                budget.open("second", Duration.ofMinutes(1), () -> {}).open();

        Calls() {
            holding.force(LARGE);
        }

        void assertUsed(long bytes) {
            assertThat(budget.usedBytes()).as("used bytes of the budget").isEqualTo(bytes);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void waitingCallIsAnsweredAndNoByteIsLost(boolean ends) {
        Race.explore(race -> {
            var calls = new Calls();
            var answer = new AtomicReference<CompletableFuture<Boolean>>();
            race.thread(() -> answer.set(calls.asking.acquire(LARGE, Charge.NO_TIMEOUT)), calls.timer::runDue);
            race.thread(() -> calls.holding.release(LARGE), ends ? calls.asking::close : () -> {}, calls.timer::runDue);
            race.atEnd(() -> {
                assertThat(answer.get()).isDone();
                calls.assertUsed(ends ? 0 : LARGE);
            });
        });
    }

    @Test
    void releaseDuringARoundOfGrantsCausesAnotherRound() {
        Race.explore(race -> {
            var calls = new Calls();
            var answer = calls.asking.acquire(LARGE, Charge.NO_TIMEOUT);
            race.thread(() -> calls.holding.release(1), calls.timer::runDue);
            race.thread(calls.holding::close, calls.timer::runDue);
            race.atEnd(() -> assertThat(answer).isCompletedWithValue(true));
        });
    }

    @Test
    void freeMemoryIsGrantedOnce() {
        Race.explore(race -> {
            var calls = new Calls();
            calls.holding.release(LARGE);
            race.thread(() -> calls.holding.tryAcquire(LARGE));
            race.thread(() -> calls.asking.tryAcquire(LARGE), () -> calls.asking.tryAcquireBeyondShare(LARGE));
            race.atEnd(() -> calls.assertUsed(LARGE));
        });
    }

    @Test
    void streamThatWaitsForMemoryIsWoken() {
        Race.explore(race -> {
            var calls = new Calls();
            var reserved = new Signal();
            var memory = new ResponseMemory(calls.asking, 1, reserved::set);
            race.thread(calls.holding::close, calls.timer::runDue);
            race.thread(
                    () -> {
                        while (!memory.reserve(LARGE)) {
                            reserved.await();
                        }
                        assertThat(memory.send(LARGE, false))
                                .as("the reserved response is sent")
                                .isTrue();
                    },
                    memory::drained);
            race.atEnd(() -> calls.assertUsed(0));
        });
    }

    @Test
    void callThatIsCancelledWhileItWorksReturnsItsMemory() {
        Race.explore(race -> {
            var calls = new Calls();
            var served = new AtomicReference<ServerCall<PutRequest, PutResponse>>();
            var gate = new RequestGate(calls.holding, calls.timer, () -> true, RequestGate.Source.PAID);
            var events = ChargedCall.start(
                    new RecordedCall<>(KVGrpc.getPutMethod()),
                    new Metadata(),
                    (call, headers) -> {
                        served.set(call);
                        return new ServerCall.Listener<>() {};
                    },
                    gate,
                    1);
            events.onHalfClose();
            race.thread(
                    () -> served.get().sendMessage(PutResponse.getDefaultInstance()),
                    () -> served.get().close(Status.OK, new Metadata()));
            race.thread(events::onCancel);
            race.atEnd(() -> calls.assertUsed(0));
        });
    }
}
