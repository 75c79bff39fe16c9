package io.raftkv.jepsen.real;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/** Adds to a report what somebody on another machine needs to repeat a run of real servers. */
public final class Reproduction {

    private static final String SCRIPT = "reproduce.sh";

    private Reproduction() {}

    /**
     * Writes the script, the version of the servers and the files of the user.
     *
     * @param flags more flags of the run, each after a space
     * @return rows for the page
     */
    public static Map<String, String> write(RealRun run, String flags, Path report) throws IOException {
        Files.createDirectories(report);
        String faults = run.plan().schedule().steps().isEmpty() ? "--nemesis none" : "--schedule schedule.txt";
        Path script = Files.writeString(report.resolve(SCRIPT), """
                #!/bin/sh
                # Repeats the faults of this report. Needs the server of version.txt, and jepsen-lite on the PATH or in $JEPSEN_LITE.
                # Real servers never do the same twice, so add --runs 5 if the first run is good.
                cd -- "$(dirname -- "$0")" || exit 2
                exec "${JEPSEN_LITE:-jepsen-lite}" run %s "$@"
                """.formatted(
                        run.plan().spec().arguments(run.target().export(report), faults) + flags));
        var _ = script.toFile().setExecutable(true, false); // sh can run it in any case
        String version =
                run.target().version().isEmpty() ? "unknown" : run.target().version();
        Files.writeString(report.resolve("version.txt"), version + "\n");
        return new TreeMap<>(
                Map.of("server version", version, "on another machine", "sh " + SCRIPT + ", in this directory"));
    }
}
