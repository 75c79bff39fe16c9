package io.raftkv.jepsen.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.Endpoint;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.report.RunDirectory;
import io.raftkv.jepsen.report.RunTrace;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.sim.internal.SimulatedRun;
import io.raftkv.jepsen.sim.internal.SimulatedServers;
import io.raftkv.jepsen.sim.invariant.LaggingMembers;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.raft.sim.Simulation;
import io.raftkv.server.store.DamagedStoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the tester says about a mistake of the servers. */
@Tag("slow")
class WhereToLookTest {

    private static final Plan PLAN = Plan.of(TestSpec.of("register", "none", 1).time(Duration.ofSeconds(6)));

    @Test
    void requestThatIsNeverAnsweredIsAViolation() {
        var violation = violation("answers", PlantedMistakes.oneRead(answer -> new CompletableFuture<>()));

        assertThat(violation.explanation())
                .matches("read of process \\d+ began at [\\d.]+ s, and S\\d never answered.*");
        assertThat(violation.events()).as("its invocation").hasSize(1);
    }

    @Test
    void exceptionInsideARequestIsNamedWithItsLine() {
        var build = PlantedMistakes.oneRead(answer -> answer.whenComplete((read, failure) -> new Endpoint("", 0)));

        assertThat(violation("servers", build).explanation())
                .contains("java.lang.IllegalArgumentException", "(Endpoint.java:");
    }

    @Test
    void exceptionThatStopsAServerIsNamedWithItsLine() {
        var build = PlantedMistakes.secondStore((store, commands) -> new Endpoint("", 0));

        assertThat(violation("servers", build).explanation())
                .startsWith("S2 stops")
                .contains("java.lang.IllegalArgumentException", "(Endpoint.java:")
                .doesNotContain("disk");
    }

    @Test
    void damageWithoutAFaultOfTheDiskIsBlamedOnTheCode() {
        var build = PlantedMistakes.secondStore((store, commands) -> {
            throw new DamagedStoreException("the store is damaged");
        });

        assertThat(violation("servers", build).explanation()).contains("no fault has damaged this disk");
    }

    @Test
    void reportOfAWrongStoreShowsTheVersionsOfTheKeyInPlaceOfMessages(@TempDir Path directory) throws IOException {
        TestResult result = SimulatedWorld.run(PLAN, storeThatAppliesOneBatchTwice());
        RunTrace runTrace = SimulatedWorld.runTrace(PLAN, storeThatAppliesOneBatchTwice());

        Path page = RunDirectory.write(SavedRun.of("sim", PLAN, result), result, "", runTrace, directory);

        assertThat(Files.readString(page))
                .containsPattern("Versions of \\S+ on each member")
                .contains("<tr class=\"at-fault\">")
                .doesNotContain("id=\"messages\"");
    }

    @Test
    void memberThatIsBehindIsToldWithItsEntryAndWhatItWaitsFor() {
        var simulation = new Simulation(1);
        var servers = new SimulatedServers(simulation, 3, Build.CORRECT, SimulatedRun.usualTrace());
        simulation.runFor(Duration.ofSeconds(5));
        long leader = servers.cluster().leaders().getFirst();
        long follower = leader % 3 + 1;
        long applied = servers.cluster().node(follower).status().appliedIndex();
        servers.cluster().network().unplug(follower);
        var _ = servers.store(leader).put(Etcd.put("a", "1"));
        simulation.runFor(Duration.ofMillis(300));

        assertThat(LaggingMembers.of(servers.cluster(), leader))
                .singleElement()
                .asString()
                .startsWith("S%d is stuck at entry %d of %d: it waits for entries from S%d"
                        .formatted(follower, applied, applied + 1, leader));
    }

    private static Build storeThatAppliesOneBatchTwice() {
        return PlantedMistakes.secondStore((store, commands) -> {
            if (commands.stream().anyMatch(command -> command.index() / 10 == 21)) {
                store.apply(commands);
            }
        });
    }

    private static Verdict.Invalid violation(String check, Build build) {
        List<Finding> findings = SimulatedWorld.run(PLAN, build).findings();
        assertThat(findings)
                .anyMatch(finding -> finding.check().equals(check) && finding.verdict() instanceof Verdict.Invalid);
        return (Verdict.Invalid) findings.stream()
                .filter(finding -> finding.check().equals(check))
                .findFirst()
                .orElseThrow()
                .verdict();
    }
}
