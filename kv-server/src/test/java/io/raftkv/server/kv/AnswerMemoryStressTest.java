package io.raftkv.server.kv;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.server.Race;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Isolated;

@EnabledIfSystemProperty(named = Race.SECONDS, matches = "\\d+")
@Isolated
class AnswerMemoryStressTest {

    private record Response(AnswerMemory memory, AnswerMemory.Share share) {}

    @Test
    void responseThatIsCancelledWhileItGrowsKeepsNoMemory() {
        new Race<>(
                        () -> {
                            var memory = new AnswerMemory(1 << 20);
                            return new Response(memory, memory.open());
                        },
                        response -> {
                            for (int part = 0; part < 20; part++) {
                                var unused = response.share().take(10_000);
                            }
                        },
                        response -> response.share().close())
                .check(response -> assertThat(response.memory().takenBytes()).isZero());
    }
}
