package io.raftkv.raft.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.interleaving.ManualEventLoop;
import io.raftkv.interleaving.Race;
import io.raftkv.interleaving.Stubs;
import io.raftkv.raft.internal.session.Backlog;
import io.raftkv.raft.node.InMemoryStateMachine;
import io.raftkv.raft.session.ClientSessions;
import io.raftkv.raft.session.Session;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ClientInterleavingTest {

    @Test
    void callThatEndsWhileItRespondsReturnsItsShare() {
        Race.explore(race -> {
            var budget = new ClientBudget("full");
            var share = budget.open(null);
            race.thread(() -> share.tryAcquire(ClientBudget.BYTES_PER_CONNECTION));
            race.thread(share::close);
            race.atEnd(() -> assertThat(budget.open(null).tryAcquire(1))
                    .as("the next call is admitted")
                    .isTrue());
        });
    }

    @Test
    void fullBacklogAdmitsOneRequestAndBecomesEmpty() {
        Race.explore(race -> {
            var backlog = new Backlog(1, () -> true);
            var answer = new CompletableFuture<Void>();
            var results = new ArrayList<CompletableFuture<Void>>();
            race.thread(() -> results.add(backlog.admit(1, () -> answer)));
            race.thread(() -> results.add(backlog.admit(1, () -> answer)));
            race.atEnd(() -> {
                assertThat(results)
                        .filteredOn(CompletableFuture::isDone)
                        .as("refused requests")
                        .hasSize(1);
                answer.complete(null);
                assertThat(backlog.bytes()).isZero();
            });
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void threadsShareOneSessionAndGetTheirOwnResults(boolean closes) {
        Race.explore(300, race -> {
            @SuppressWarnings("unchecked")
            InMemoryStateMachine.State<ByteBuffer> echo =
                    Stubs.proxy(InMemoryStateMachine.State.class, (self, method, arguments) -> arguments[0]);
            var sessions = new ClientSessions(echo);
            var cluster = new ManualEventLoop();
            var session = new Session(
                    command -> CompletableFuture.supplyAsync(() -> sessions.apply(command), cluster),
                    Session.DEFAULT_TIMEOUT,
                    Stubs.proxy(Session.Clock.class, (self, method, arguments) -> 1L));
            var results = new HashMap<Integer, CompletableFuture<ByteBuffer>>();
            race.thread(() -> results.put(1, session.propose(ByteBuffer.allocate(1))), cluster::runDue);
            race.thread(
                    closes ? session::close : () -> results.put(2, session.propose(ByteBuffer.allocate(2))),
                    cluster::runDue);
            race.atEnd(() -> {
                assertThat(results.values()).allMatch(CompletableFuture::isDone);
                assertThat(session.pendingBytes()).as("pending bytes").isZero();
                if (!closes) {
                    results.forEach(
                            (size, result) -> assertThat(result).isCompletedWithValue(ByteBuffer.allocate(size)));
                    assertThat(sessions.usage().sessions()).as("sessions").isOne();
                }
            });
        });
    }
}
