package io.raftkv.jepsen.junit;

import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.nemesis.Nemeses;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.real.ControlRun;
import io.raftkv.jepsen.real.RealRun;
import io.raftkv.jepsen.real.Reproduction;
import io.raftkv.jepsen.report.RunDirectory;
import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.SavedRun;
import io.raftkv.jepsen.run.TestResult;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.run.internal.Runner;
import io.raftkv.jepsen.system.SystemClient;
import io.raftkv.jepsen.system.internal.SystemDescription;
import io.raftkv.jepsen.system.internal.SystemFile;
import io.raftkv.jepsen.system.internal.SystemWorld;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A partition test of real servers that a YAML file describes, for an ordinary test method. The client can be a lambda. For one
 * thread.
 */
public final class SystemTest {
    private static final Logger LOG = LoggerFactory.getLogger(SystemTest.class);

    private final SystemDescription system;
    private SystemClient.@Nullable Connector connector;
    private TestSpec spec;
    private Path report;
    private boolean hasOwnTime;

    private SystemTest(SystemDescription system) {
        this.system = system;
        this.spec = system.test(Nemeses.ANY_PARTITION, Long.getLong("raftkv.jepsen.seed", 1));
        this.report = Path.of("target", "jepsen-lite").resolve(system.file().getFileName());
    }

    /**
     * A test with partitions, the seed 1 or that of the system property {@code raftkv.jepsen.seed}, and the usual length.
     *
     * @throws IllegalArgumentException if the file is wrong; the message names the line
     */
    public static SystemTest of(Path file) {
        return new SystemTest(SystemFile.read(file));
    }

    /** Uses clients in this JVM in place of the file's program. */
    public SystemTest client(SystemClient.Connector clients) {
        connector = clients;
        return this;
    }

    /** Sets the faults, such as {@code partition+kill}. */
    public SystemTest nemesis(String names) {
        spec = spec.nemesis(system.qualified(names));
        if (!hasOwnTime) {
            spec = spec.time(system.lengthOf(spec.nemesis(), spec.nodes()));
        }
        return this;
    }

    /** Sets how long the clients work. */
    public SystemTest time(Duration time) {
        spec = spec.time(time);
        hasOwnTime = true;
        return this;
    }

    /** Sets the seed of the faults and requests. */
    public SystemTest seed(long seed) {
        spec = spec.seed(seed);
        return this;
    }

    /** Sets the directory for the report of a run that is not good, in place of one in {@code target/jepsen-lite}. */
    public SystemTest report(Path directory) {
        report = directory;
        return this;
    }

    /**
     * Runs the test, and returns when all its processes are gone.
     *
     * @return a result that is good
     * @throws AssertionError if the verdict is a violation or unknown
     * @throws HarnessException if the test cannot be carried out, for example because the servers do not start
     */
    public TestResult run() {
        var worlds = SystemWorld.of(system, null, connector, LOG::warn);
        RealRun world = worlds.open(Plan.of(spec), LOG::info);
        TestResult result = ControlRun.confirm(
                world, Runner.run(world), control -> Runner.run(worlds.open(control, LOG::info)), LOG::info);
        if (result.isGood()) {
            return result;
        }
        String findings = result.findings().stream()
                .filter(finding -> !(finding.verdict() instanceof Verdict.Valid))
                .map(finding -> finding.verdict().conclusion() + ": " + finding.check() + ": "
                        + finding.verdict().explanation())
                .collect(Collectors.joining("\n", "seed " + spec.seed() + ": " + result.conclusion() + "\n", "\n"));
        try {
            var saved = SavedRun.of(world.name(), world.plan(), result);
            String again = connector == null ? spec.commandLine(world.name()) : "";
            throw new AssertionError(findings + "report: "
                    + RunDirectory.write(
                            saved,
                            result,
                            again,
                            world,
                            connector == null ? Reproduction.write(world, "", report) : Map.of(),
                            report));
        } catch (IOException e) {
            throw new AssertionError(findings + "cannot write the report to " + report, e);
        }
    }
}
