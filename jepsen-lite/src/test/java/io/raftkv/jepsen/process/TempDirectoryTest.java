package io.raftkv.jepsen.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class TempDirectoryTest {

    /** After Ctrl-C, the shutdown hook and the thread of the run both clean up. */
    @Test
    void secondThreadWaitsForTheCleanUpInsteadOfOvertakingIt() throws InterruptedException {
        var temp = TempDirectory.open();
        var second = new Thread(temp::close);
        var wasOvertaken = new AtomicBoolean();
        temp.atEnd(() -> {
            second.start();
            while (second.isAlive() && second.getState() != Thread.State.BLOCKED) {
                Thread.onSpinWait();
            }
            wasOvertaken.set(!Files.exists(temp.path()));
        });

        temp.close();
        second.join();

        assertThat(wasOvertaken).isFalse();
        assertThat(temp.path()).doesNotExist();
    }
}
