package io.raftkv.client.internal;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReportTest {
    private static final Finding NOTE = new Finding(Problem.LOAD, "busy", "");
    private static final Finding DOWN = new Finding(Problem.MEMBER_DOWN, "\"ä\"\n\u001b is down", "start it");

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();

    @Test
    void notesAreNotProblems() {
        assertThat(print(Report.Output.TEXT, NOTE)).isZero();

        assertThat(out.toString(UTF_8)).isEqualTo("OK: found nothing wrong with it\nNOTE: busy\n");
    }

    @Test
    void theMostUrgentFindingIsTheFirstLineWhateverItsTextContains() {
        assertThat(print(Report.Output.TEXT, NOTE, DOWN)).isOne();

        assertThat(out.toString(UTF_8))
                .isEqualTo("WARNING: \"ä\"\\x0a\\x1b is down\n  What to do: start it\n"
                        + "  Runbook: kv-server/docs/troubleshooting.md#a-server-that-does-not-answer\n"
                        + "NOTE: busy\n");
    }

    @Test
    void jsonHasTheSameFindingsAndExitCode() {
        assertThat(print(Report.Output.JSON, DOWN)).isOne();

        assertThat(out.toString(UTF_8))
                .isEqualTo("{\"healthy\":false,\"findings\":[{\"severity\":\"warning\",\"problem\":\"member_down\","
                        + "\"cause\":\"\\\"ä\\\"\\\\x0a\\\\x1b is down\",\"remedy\":\"start it\","
                        + "\"runbook\":\"kv-server/docs/troubleshooting.md#a-server-that-does-not-answer\"}]}\n");
    }

    private int print(Report.Output output, Finding... findings) {
        return new Report("it", List.of(findings)).print(output, new PrintStream(out, true, UTF_8));
    }
}
