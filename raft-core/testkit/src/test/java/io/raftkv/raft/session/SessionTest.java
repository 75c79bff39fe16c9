package io.raftkv.raft.session;

import static io.raftkv.raft.session.Sum.bytes;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.sim.Simulation;
import java.io.DataInput;
import java.io.DataOutput;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SessionTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** What happens to an attempt. */
    private enum Fate {
        ANSWERED,
        REFUSED,
        ANSWER_LOST,
        ANSWER_AND_SESSIONS_LOST,
        DISK_FULL,
        STOPPED
    }

    private final Simulation simulation = new Simulation(1);
    private final Sum sum = new Sum();
    private final ClientSessions cluster = new ClientSessions(sum);
    private Supplier<Fate> possibleFaults = () -> Fate.ANSWERED;

    private final Session.Clock clock = new Session.Clock() {
        private final RandomGenerator random = simulation.random("session");

        @Override
        public long nanoTime() {
            return simulation.now();
        }

        @Override
        public void schedule(long delayNanos, Runnable action) {
            simulation.schedule(delayNanos, action);
        }

        @Override
        public long randomLong() {
            return random.nextLong();
        }
    };

    private final Session session = new Session(this::attempt, TIMEOUT, clock);

    @Test
    void callerMayReuseTheBufferOfACommandAtOnce() {
        var buffer = bytes(1);
        possibleFaults = () -> Fate.REFUSED;
        var result = session.propose(buffer);
        possibleFaults = () -> Fate.ANSWERED;
        buffer.putLong(0, 100);
        simulation.runUntil(result::isDone, TIMEOUT);

        assertThat(result.join()).isEqualTo(bytes(1));
    }

    @Test
    void concurrentCommandsCountOnceWhateverIsLost() {
        var random = new SplittableRandom(1);
        possibleFaults =
                () -> List.of(Fate.ANSWERED, Fate.REFUSED, Fate.ANSWER_LOST).get(random.nextInt(3));
        var sums = Stream.generate(() -> session.propose(bytes(1))).limit(500).toList();
        simulation.runFor(TIMEOUT);

        assertThat(sums.stream().map(answer -> answer.resultNow().getLong()).sorted())
                .isEqualTo(LongStream.rangeClosed(1, 500).boxed().toList());
        assertThat(sum.value()).isEqualTo(500);
    }

    @Test
    void largeResultsBehindALateAnswerDoNotEndTheSession() {
        var large = new ClientSessions(new InMemoryStateMachine.State<ByteBuffer>() {
            @Override
            public ByteBuffer apply(ByteBuffer command) {
                return ByteBuffer.allocate(4 << 20);
            }

            @Override
            public void save(DataOutput out) {}

            @Override
            public void load(DataInput in) {}
        });
        var late = new CompletableFuture<ByteBuffer>();
        var attempts = new AtomicInteger();
        var own = new Session(
                request -> attempts.incrementAndGet() == 2 ? late : completedFuture(large.apply(request)),
                TIMEOUT,
                clock);

        var sizes = Stream.generate(() -> own.propose(bytes(1)).thenApply(ByteBuffer::remaining))
                .limit(20)
                .toList();
        late.completeExceptionally(new RaftException.OutcomeUnknown("lost"));
        simulation.runFor(TIMEOUT);

        assertThat(sizes).allSatisfy(size -> assertThat(size).isCompletedWithValue(4 << 20));
    }

    @Test
    void eachAttemptIsToldTheTimeThatIsLeft() {
        var ends = new HashSet<Long>();
        var own = Session.withTimedAttempts(
                (request, timeLeft) -> {
                    ends.add(simulation.now() + timeLeft.toNanos());
                    return attempt(request);
                },
                TIMEOUT,
                clock);
        long end = simulation.now() + TIMEOUT.toNanos();
        script(Fate.REFUSED, Fate.ANSWERED, Fate.ANSWER_LOST, Fate.ANSWERED);

        var answer = own.propose(bytes(1));
        simulation.runFor(TIMEOUT);

        assertThat(answer).isCompletedWithValue(bytes(1));
        assertThat(ends).containsExactly(end);
    }

    @Test
    void commandThatFindsItsSessionEndedRegistersAnother() {
        var _ = propose();
        endAllSessions();

        assertThat(propose().resultNow()).isEqualTo(bytes(2));
    }

    @Test
    void commandWhoseSessionEndsBetweenAttemptsIsNotRepeated() {
        script(Fate.ANSWERED, Fate.ANSWER_AND_SESSIONS_LOST, Fate.ANSWERED);

        assertThat(propose().exceptionNow()).isInstanceOf(RaftException.OutcomeUnknown.class);
        assertThat(sum.value()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"REFUSED", "DISK_FULL", "STOPPED"})
    void refusalAfterALostAnswerLeavesTheOutcomeUnknown(Fate last) {
        script(Fate.ANSWERED, Fate.ANSWER_LOST, last);

        assertThat(propose().exceptionNow()).isInstanceOf(RaftException.OutcomeUnknown.class);
    }

    @Test
    void commandWhoseAnswerWasLostIsRepeatedUntilTheDiskHasSpace() {
        script(Fate.ANSWERED, Fate.ANSWER_LOST, Fate.DISK_FULL, Fate.DISK_FULL, Fate.ANSWERED);

        assertThat(propose()).isCompletedWithValue(bytes(1));
        assertThat(sum.value()).isEqualTo(1);
    }

    @Test
    void commandThatHadNoEffectIsNotRepeatedOnAFullDisk() {
        script(Fate.ANSWERED, Fate.REFUSED, Fate.DISK_FULL, Fate.ANSWERED);

        assertThat(propose().exceptionNow()).isInstanceOf(RaftException.DiskFull.class);
        assertThat(sum.value()).isZero();
    }

    @Test
    void commandThatNeverGotASessionHadNoEffect() {
        script(Fate.ANSWER_LOST);

        assertThat(propose().exceptionNow()).isInstanceOf(RaftException.NoLeader.class);
    }

    @Test
    void stateWithoutSessionsIsNamed() {
        var mistaken =
                new Session(command -> CompletableFuture.completedFuture(bytes(1)), TIMEOUT, Session.Clock.SYSTEM);

        assertThat(mistaken.propose(bytes(1)).exceptionNow()).hasMessageContaining("wrap its state in ClientSessions");
    }

    /** With equal nonces, one client could get the results of another after a restore. */
    @Test
    void systemClockDrawsDifferentNoncesAndRunsItsActionsLater() {
        var system = Session.Clock.SYSTEM;
        var ranAt = new CompletableFuture<Long>();
        long before = system.nanoTime();

        system.schedule(1_000_000, () -> ranAt.complete(system.nanoTime()));

        assertThat(ranAt.join() - before).isPositive();
        assertThat(system.randomLong()).isNotEqualTo(system.randomLong());
    }

    @Test
    void closedSessionRefusesCommands() {
        session.close();

        assertThat(propose().exceptionNow()).isInstanceOf(RaftException.Stopped.class);
    }

    /** The last fate lasts. */
    private void script(Fate... script) {
        var left = new ArrayDeque<>(List.of(script));
        possibleFaults = () -> left.size() > 1 ? left.remove() : left.element();
    }

    private CompletableFuture<ByteBuffer> propose() {
        var answer = session.propose(bytes(1));
        simulation.runFor(TIMEOUT);
        return answer;
    }

    private CompletableFuture<ByteBuffer> attempt(ByteBuffer request) {
        Fate callFaults = possibleFaults.get();
        if (callFaults == Fate.DISK_FULL) {
            return CompletableFuture.failedFuture(new RaftException.DiskFull("full"));
        }
        if (callFaults == Fate.REFUSED || callFaults == Fate.STOPPED) {
            return CompletableFuture.failedFuture(
                    callFaults == Fate.REFUSED
                            ? new RaftException.NoLeader("none")
                            : new RaftException.Stopped("stopped"));
        }
        ByteBuffer reply = cluster.apply(request);
        if (callFaults == Fate.ANSWER_AND_SESSIONS_LOST) {
            endAllSessions();
        }
        return callFaults == Fate.ANSWERED
                ? CompletableFuture.completedFuture(reply)
                : CompletableFuture.failedFuture(new RaftException.OutcomeUnknown("lost"));
    }

    private void endAllSessions() {
        var register = new SessionFormat.Request(SessionFormat.Kind.REGISTER, 0, 0, 0, 0, ByteBuffer.allocate(0));
        for (int i = 0; i < ClientSessions.MAX_SESSIONS; i++) {
            var _ = cluster.apply(register.encode());
        }
    }

    @Test
    void commandsEndInTimeAndTheirErrorsTellTheTruthWhateverIsRefusedDelayedOrLost() {
        var random = new SplittableRandom(1);
        var fates = List.of(Fate.ANSWERED, Fate.REFUSED, Fate.ANSWER_LOST, Fate.DISK_FULL, Fate.STOPPED);
        possibleFaults = () -> fates.get(random.nextInt(fates.size()));
        var outcomes = new HashSet<String>();
        for (int round = 0; round < 300; round++) {
            var own = Session.withTimedAttempts(
                    (request, timeLeft) -> delayed(request, timeLeft, random), TIMEOUT, clock);
            long before = sum.value();
            var answers = new ArrayList<CompletableFuture<ByteBuffer>>();
            var late = new ArrayList<Integer>();
            for (int bit = 0; bit < 4; bit++) {
                var timeout = Duration.ofSeconds(1 + random.nextInt(20));
                var answer = own.propose(bytes(1L << 8 * bit), timeout);
                answers.add(answer);
                int command = bit;
                simulation.schedule(timeout.toNanos() + 1, () -> {
                    if (!answer.isDone()) {
                        late.add(command);
                    }
                });
                simulation.runFor(Duration.ofMillis(random.nextInt(2_000)));
            }
            simulation.runFor(TIMEOUT);

            assertThat(late).as("round %d", round).isEmpty();
            for (int bit = 0; bit < 4; bit++) {
                long applied = (sum.value() - before) >> 8 * bit & 0xff;
                var answer = answers.get(bit);
                String outcome = !answer.isCompletedExceptionally()
                        ? "ok"
                        : answer.exceptionNow() instanceof RaftException.OutcomeUnknown ? "unknown" : "no effect";
                outcomes.add(outcome);
                assertThat(applied)
                        .as("round %d: %s", round, outcome)
                        .isBetween(outcome.equals("ok") ? 1L : 0L, outcome.equals("no effect") ? 0L : 1L);
            }
        }
        assertThat(outcomes).hasSize(3);
    }

    /** An attempt whose answer takes up to 8 s. Like those of a {@code RaftClient}, it ends when its time is up. */
    private CompletableFuture<ByteBuffer> delayed(ByteBuffer request, Duration timeLeft, RandomGenerator random) {
        var answer = attempt(request);
        var arrived = new CompletableFuture<ByteBuffer>();
        simulation.schedule(
                random.nextLong(Duration.ofSeconds(8).toNanos()),
                () -> answer.whenComplete((reply, failure) -> {
                    if (failure == null) {
                        arrived.complete(reply);
                    } else {
                        arrived.completeExceptionally(failure);
                    }
                }));
        simulation.schedule(
                Math.max(0, timeLeft.toNanos()),
                () -> arrived.completeExceptionally(new RaftException.OutcomeUnknown("timed out")));
        return arrived;
    }
}
