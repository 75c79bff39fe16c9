package io.raftkv.server.config;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class NonBlockingOutputTest {
    @Test
    void linesThatDoNotFitAreCountedAndTheLastOnesAreWritten() throws Exception {
        var isBlocked = new CompletableFuture<Void>();
        var isRead = new CompletableFuture<Void>();
        var target = new ByteArrayOutputStream() {
            @Override
            public void flush() {
                isBlocked.complete(null);
                isRead.join();
            }
        };
        var output = NonBlockingOutput.start(target, 4, lines -> lines + " dropped\n");
        output.write("a\n".getBytes(UTF_8));
        isBlocked.join();

        output.write("b\nc\nd\ne\nf\n".getBytes(UTF_8));
        output.drain(Duration.ofMillis(1));
        isRead.complete(null);
        output.drain(Duration.ofMinutes(5));

        assertThat(target.toString(UTF_8).lines()).containsExactly("a", "3 dropped", "e", "f");
        assertThat(output.droppedLines()).isEqualTo(3);
    }
}
