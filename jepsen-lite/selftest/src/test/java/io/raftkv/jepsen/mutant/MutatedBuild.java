package io.raftkv.jepsen.mutant;

import io.raftkv.raft.mistake.ChangedProgram;
import io.raftkv.raft.mistake.Replacement;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;

/**
 * The servers as they ship, but for some changes of their source. Protocol, histories and checkers are those of the class
 * path, which costs less.
 */
final class MutatedBuild {

    private static final List<String> OWN = List.of(
            "io.raftkv.raft.",
            "io.raftkv.server.",
            "io.raftkv.client.",
            "io.raftkv.jepsen.sim.",
            "io.raftkv.jepsen.selftest.",
            "io.raftkv.jepsen.run.",
            "io.raftkv.jepsen.report.",
            "io.raftkv.jepsen.workload.",
            "io.raftkv.jepsen.nemesis.",
            RunInside.class.getName());

    private static final List<String> PROTOCOLS = List.of("io.raftkv.server.proto.", "io.raftkv.client.proto.");

    private final BiFunction<Trial, Long, List<String>> run;

    /**
     * The build with these changes.
     *
     * @throws IllegalStateException when a change does not fit the source any more, or does not compile
     */
    @SuppressWarnings("unchecked")
    MutatedBuild(List<Replacement> replacements) {
        try {
            this.run = new ChangedProgram(Path.of("../.."), replacements, MutatedBuild::isOwn)
                    .create(RunInside.class, BiFunction.class);
        } catch (IOException e) {
            throw new UncheckedIOException("the sources cannot be read", e);
        }
    }

    private static boolean isOwn(String name) {
        return PROTOCOLS.stream().noneMatch(name::startsWith) && OWN.stream().anyMatch(name::startsWith);
    }

    /** What is found broken in one test of this build, see {@link RunInside}. */
    List<String> run(Trial trial, long seed) {
        return run.apply(trial, seed);
    }
}
