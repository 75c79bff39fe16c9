package io.raftkv.jepsen.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.nemesis.internal.NemesisCatalog;
import io.raftkv.jepsen.nemesis.internal.NemesisKind;
import io.raftkv.jepsen.nemesis.internal.NemesisKind.Family;
import io.raftkv.jepsen.nemesis.internal.NemesisKind.Mode;
import io.raftkv.jepsen.nemesis.internal.NemesisKind.Trait;
import io.raftkv.jepsen.process.internal.ProcessTestGenerator;
import io.raftkv.jepsen.workload.Workloads;
import io.raftkv.raft.sim.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual lists the faults and the workloads that the tester has. */
class FaultsPageTest {

    private static final String HEADER =
            "| `--nemesis` | what happens | simulation | `--world process` | `--system` | `--node` |\n|---|---|---|---|---|---|\n";

    @Test
    void pageHasEveryFaultAndWhereItWorks() throws IOException {
        var withProcesses = new ArrayList<>(ProcessTestGenerator.MOUNTING);
        withProcesses.addAll(ProcessTestGenerator.of(ProcessOptions.USUAL, /* workload= */ null, /* nemesis= */ null)
                .faults());
        var table = new StringBuilder(HEADER);
        for (NemesisKind kind : NemesisCatalog.ALL) {
            if (!kind.has(Trait.ON_REQUEST)) {
                assertThat(withProcesses.contains(kind.name()))
                        .as(kind.name())
                        .isEqualTo(kind.modes().contains(Mode.PROCESS));
            }
            table.append("| `%s` | %s |".formatted(kind.name(), kind.nemesis().description()));
            Stream.of(Mode.values()).forEach(mode -> table.append(" " + mark(kind, mode) + " |"));
            table.append("\n");
        }

        String page = Files.readString(Path.of("docs/faults.md"));
        assertThat(page).contains(HEADER);
        int start = page.indexOf(HEADER);
        String right = page.substring(0, start) + table + page.substring(page.indexOf("\n\n", start) + 1);
        Files.writeString(Path.of("target/faults.md"), right);
        assertThat(page).as("copy target/faults.md to docs/faults.md").isEqualTo(right);
    }

    private static String mark(NemesisKind kind, Mode mode) {
        if (!kind.modes().contains(mode)) {
            return "no";
        } else if (kind.family() == Family.KEYSPACE) {
            return "with keyspaces";
        }
        return kind.needsRoot() && mode != Mode.SIMULATION ? "with root" : "yes";
    }

    @Test
    void everyWorkloadHasARow() throws IOException {
        assertThat(Files.readString(Path.of("docs/workloads.md")))
                .contains(Workloads.all().stream()
                        .map(workload -> "\n| `" + workload.name() + "` |")
                        .toList());
    }

    @Test
    void pageOfSchedulesHasAWorkingExampleOfEveryFault() throws IOException {
        var shown = Files.readAllLines(Path.of("docs/schedules.md")).stream()
                .filter(line -> line.startsWith("| `"))
                .flatMap(row -> Pattern.compile("`(.*?)`")
                        .matcher(row.split("\\|", 3)[1])
                        .results())
                .<Class<?>>map(example -> Fault.parse(example.group(1)).getClass());

        assertThat(shown).containsAll(kindsOf(Fault.class).toList());
    }

    private static Stream<Class<?>> kindsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(FaultsPageTest::kindsOf)
                : Stream.of(type);
    }
}
