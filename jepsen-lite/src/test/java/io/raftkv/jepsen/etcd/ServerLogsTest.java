package io.raftkv.jepsen.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.checker.Verdict;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ServerLogsTest {

    @Test
    void exceptionOfTheJdkIsNamedWithTheLineOfTheServer() throws IOException {
        assertThat(found("""
            2026-01-01T00:00:00.000Z ERROR Answers - request failed because of an internal error
            java.util.concurrent.CompletionException: java.util.ConcurrentModificationException
            \tat io.raftkv.server.api.admission.Responses.send(Answers.java:1)
            Caused by: java.util.ConcurrentModificationException: null
            \tat java.base/java.util.LinkedHashMap.nextNode(LinkedHashMap.java:2)
            \tat io.raftkv.server.mvcc.PageCounts.nearest(PageCounts.java:3)
            """))
                .contains("S1 threw java.util.ConcurrentModificationException: null"
                        + "\n  at io.raftkv.server.mvcc.PageCounts.nearest(PageCounts.java:3)");
        assertThat(found("Exception in thread \"applier\" java.lang.NullPointerException"))
                .contains("S1 threw java.lang.NullPointerException");
    }

    @Test
    void warningsAndFailuresOfTheMachineAreNoMistakes() throws IOException {
        assertThat(found("""
            2026-01-01T00:00:00.000Z ERROR RaftNode - node failed
            java.io.IOException: No space left on device
            Caused by: java.lang.OutOfMemoryError: unable to create native thread
            2026-01-01T00:00:00.000Z WARN  Peer - connection closed
            java.lang.IllegalStateException: closed
            """)).isEmpty();
    }

    @Test
    void lackOfMemoryAndAdmittedBugsAreViolationsAtAnyLevel() throws IOException {
        for (String line : List.of(
                "java.lang.OutOfMemoryError: Cannot reserve 65536 bytes of direct buffer memory",
                "Terminating due to java.lang.OutOfMemoryError: Java heap space",
                "2026-01-01T00:00:00.000Z ERROR SystemLoop - a loop failed; this is a bug, please report it")) {
            assertThat(found("2026-01-01T00:00:00.000Z WARN  Peer - closed\n" + line))
                    .contains("S1 logged: " + line);
        }
    }

    private static Optional<String> found(String log) throws IOException {
        return ServerLogs.firstException("S1", new BufferedReader(new StringReader(log)))
                .map(Verdict::explanation);
    }
}
