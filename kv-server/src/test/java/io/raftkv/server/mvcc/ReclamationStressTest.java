package io.raftkv.server.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.server.Race;
import io.raftkv.server.store.memory.MemoryStore;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;

@EnabledIfSystemProperty(named = Race.SECONDS, matches = "\\d+")
@Isolated
class ReclamationStressTest {

    private record Requests(Reclamation reclamation, Queue<CompletableFuture<Void>> answers) {
        void add() {
            answers.add(reclamation.request());
        }
    }

    @Test
    void runAnswersAllRequestsBeforeIt() {
        try (var store = new MemoryStore()) {
            new Race<>(
                            () -> new Requests(new Reclamation(store), new ConcurrentLinkedQueue<>()),
                            Requests::add,
                            Requests::add)
                    .check(requests -> {
                        requests.reclamation().run(() -> true);
                        assertThat(requests.answers()).allMatch(CompletableFuture::isDone);
                    });
        }
    }
}
