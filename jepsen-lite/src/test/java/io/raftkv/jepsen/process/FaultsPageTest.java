package io.raftkv.jepsen.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.nemesis.Nemesis;
import io.raftkv.jepsen.nemesis.SystemNemeses;
import io.raftkv.jepsen.node.NodeWorld;
import io.raftkv.jepsen.system.SystemFile;
import io.raftkv.jepsen.workload.Workloads;
import io.raftkv.raft.sim.Fault;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The manual lists the faults and the workloads that the tester has. */
class FaultsPageTest {

    private static final String HEADER =
            "| `--nemesis` | what happens | simulation | `--world process` | `--system` | `--node` |\n|---|---|---|---|---|---|\n";

    /** Faults that are in no list of {@link Nemeses}, by the listed fault that has the same kind of steps. */
    private static final Map<String, String> VARIANTS = Map.of(
            "partition-half", Nemeses.ANY_PARTITION,
            "flapping", Nemeses.FLAPPING_PRIMARIES,
            "pause", Nemeses.PAUSE_PRIMARIES);

    @TempDir
    private Path directory;

    @Test
    void pageHasEveryFaultAndWhereItWorks() throws IOException {
        var withProcesses = new ArrayList<>(ProcessDraw.MOUNTING);
        withProcesses.addAll(ProcessDraw.of(ProcessOptions.USUAL, /* workload= */ null, /* nemesis= */ null)
                .faults());
        var table = new StringBuilder(HEADER);
        for (Nemesis listed : listedFaults()) {
            // Without an action of a system file, its steps are plain kills and partitions.
            boolean isPlain = SystemNemeses.ALL.contains(listed) && !SystemNemeses.has(listed.name());
            for (Nemesis fault : withVariant(listed)) {
                table.append("| `%s` | %s | %s | %s | %s | %s |\n"
                        .formatted(
                                fault.name(),
                                fault.description(),
                                Nemeses.ofKeyspaces().contains(listed)
                                        ? "with keyspaces"
                                        : mark(isPlain || Nemeses.all().contains(listed)),
                                mark(fault, isPlain || withProcesses.contains(listed.name())),
                                mark(fault, systemFileAllows(fault)),
                                mark(fault, NodeWorld.nemeses().contains(fault.name()))));
            }
        }

        String page = Files.readString(Path.of("docs/faults.md"));
        assertThat(page).contains(HEADER);
        int start = page.indexOf(HEADER);
        String right = page.substring(0, start) + table + page.substring(page.indexOf("\n\n", start) + 1);
        Files.writeString(Path.of("target/faults.md"), right);
        assertThat(page).as("copy target/faults.md to docs/faults.md").isEqualTo(right);
    }

    private static List<Nemesis> listedFaults() {
        return Stream.of(Nemeses.all(), Nemeses.ofProcesses(), SystemNemeses.ALL, Nemeses.ofKeyspaces())
                .flatMap(List::stream)
                .toList();
    }

    private static List<Nemesis> withVariant(Nemesis fault) {
        String variant = VARIANTS.get(fault.name());
        return variant == null ? List.of(fault) : Nemeses.parse(fault.name() + "+" + variant);
    }

    private boolean systemFileAllows(Nemesis fault) throws IOException {
        // The programs of a system file must exist, and only Java is certain to.
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        Path file = Files.writeString(directory.resolve("system.yaml"), """
                ports: {client: 2379}
                start: ["%1$s"]
                leader: ["%1$s"]
                client: ["%1$s"]
                workload: lin-kv
                faults: [%2$s]
                """.formatted(java, fault.name()));
        try {
            SystemFile.read(file);
            return !SystemFile.IMPOSSIBLE_FAULTS.contains(fault.name());
        } catch (RuntimeException refusal) {
            assertThat(refusal).hasMessageContaining("unknown fault");
            return false;
        }
    }

    private static String mark(Nemesis fault, boolean works) {
        return works && ProcessDraw.MOUNTING.contains(fault.name()) ? "with root" : mark(works);
    }

    private static String mark(boolean works) {
        return works ? "yes" : "no";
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
