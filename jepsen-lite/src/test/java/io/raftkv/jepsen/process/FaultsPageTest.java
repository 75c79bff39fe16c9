package io.raftkv.jepsen.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.node.NodeWorld;
import io.raftkv.jepsen.workload.Workloads;
import io.raftkv.raft.sim.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual lists the faults and the workloads that the tester has. */
class FaultsPageTest {

    private static final String HEADER =
            "| `--nemesis` | what happens | simulation | processes | programs |\n|---|---|---|---|---|\n";

    @Test
    void pageHasEveryFaultAndWhereItWorks() throws IOException {
        List<String> withProcesses = ProcessDraw.of(ProcessOptions.USUAL, /* workload= */ null, /* nemesis= */ null)
                .faults();
        var table = new StringBuilder(HEADER);
        Stream.concat(Nemeses.all().stream(), Nemeses.ofProcesses().stream())
                .forEach(fault -> table.append("| `%s` | %s | %s | %s | %s |\n"
                        .formatted(
                                fault.name(),
                                fault.description(),
                                mark(Nemeses.all().contains(fault)),
                                mark(
                                        fault,
                                        withProcesses.contains(fault.name())
                                                || ProcessDraw.MOUNTING.contains(fault.name())),
                                mark(fault, NodeWorld.nemeses().contains(fault.name())))));

        String page = Files.readString(Path.of("docs/faults.md"));
        assertThat(page).contains(HEADER);
        int start = page.indexOf(HEADER);
        String right = page.substring(0, start) + table + page.substring(page.indexOf("\n\n", start) + 1);
        Files.writeString(Path.of("target/faults.md"), right);
        assertThat(page).as("copy target/faults.md to docs/faults.md").isEqualTo(right);
    }

    private static String mark(Nemesis fault, boolean works) {
        return works && ProcessDraw.MOUNTING.contains(fault.name()) ? "with root" : mark(works);
    }

    private static String mark(boolean works) {
        return works ? "yes" : "no";
    }

    @Test
    void everyWorkloadAndEveryFaultOfKeyspacesHasARow() throws IOException {
        assertRows("workloads", Workloads.all().stream().map(Workloads.Entry::name));
        assertRows("keyspaces", Nemeses.ofKeyspaces().stream().map(Nemesis::name));
    }

    private static void assertRows(String page, Stream<String> names) throws IOException {
        assertThat(Files.readString(Path.of("docs", page + ".md")))
                .contains(names.map(name -> "\n| `" + name + "` |").toList());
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
