package io.raftkv.server.sequences;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The program that {@link OperatorSequencesIT} runs in simulated time. Prints the steps of each sequence that fails. */
final class SequenceSearch {
    private SequenceSearch() {}

    /**
     * Arguments: {@code server} or {@code library}, the first seed, the number of sequences, and a directory for the data. With
     * {@code released} after them, it also runs with the jars of release 39af8597.
     */
    public static void main(String[] arguments) {
        int status = 2;
        try {
            boolean usesOnlyReleased = List.of(arguments).contains("released");
            Deployment deployment =
                    arguments[0].equals("server") ? new ServerDeployment(usesOnlyReleased) : new LibraryDeployment();
            status = search(
                            deployment,
                            usesOnlyReleased,
                            Long.parseLong(arguments[1]),
                            Integer.parseInt(arguments[2]),
                            Path.of(arguments[3]))
                    ? 0
                    : 1;
        } catch (IOException | RuntimeException | Error e) {
            e.printStackTrace();
        }
        VirtualTime.exit(status);
    }

    private static boolean search(
            Deployment deployment, boolean usesOnlyReleased, long firstSeed, int count, Path directory)
            throws IOException {
        var root = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        root.setLevel(count == 1 ? ch.qos.logback.classic.Level.INFO : ch.qos.logback.classic.Level.OFF);
        var totals = new TreeMap<String, Integer>();
        int failed = 0;
        for (long seed = firstSeed; seed < firstSeed + count; seed++) {
            String network = "127." + (1 + ProcessHandle.current().pid() % 250) + "." + seed % 250;
            var site = new Site(
                    deployment,
                    Files.createTempDirectory(directory, "sequence-").toRealPath(),
                    network);
            try (site) {
                new Operator(site, deployment, usesOnlyReleased, seed).run();
            }
            site.trace.forEach(line -> totals.merge(line.substring(0, line.indexOf(':')), 1, Integer::sum));
            totals.merge("acknowledged writes", site.histories.acknowledged(), Integer::sum);
            if (!site.violations.isEmpty()) {
                failed++;
                System.out.println("seed " + seed + ": " + site.violations.getFirst());
                site.trace.forEach(line -> System.out.println("    " + line));
            }
            long done = seed - firstSeed + 1;
            if (done % 100 == 0 || done == count) {
                System.out.println(done + " sequences, " + failed + " with a violation " + totals);
            }
        }
        return failed == 0;
    }
}
