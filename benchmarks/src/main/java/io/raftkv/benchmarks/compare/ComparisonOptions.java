package io.raftkv.benchmarks.compare;

import java.nio.file.Path;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of all comparisons: how much to measure, and where to write the results. */
public final class ComparisonOptions {

    @Option(names = "--quick", description = "fewer and shorter rounds, about three minutes")
    private boolean quick;

    @Option(names = "--rounds", paramLabel = "N", converter = OneOrMore.class, description = "number of rounds")
    private @Nullable Integer rounds;

    @Option(
            names = "--out",
            converter = WritableDirectory.class,
            paramLabel = "DIR",
            description = "directory for the results (default: benchmarks/target/compare)")
    private @Nullable Path out;

    /**
     * The selected plan.
     *
     * @param withRounds returns the same plan with another number of rounds
     */
    public <P> P plan(P quickPlan, P fullPlan, BiFunction<P, Integer, P> withRounds) {
        P usual = quick ? quickPlan : fullPlan;
        return rounds == null ? usual : withRounds.apply(usual, rounds);
    }

    /** The directory for the results. */
    public Path directory() {
        return out == null ? Surroundings.target().resolve("compare") : out.toAbsolutePath();
    }
}
