package io.raftkv.benchmarks.compare.failover;

import io.raftkv.benchmarks.compare.Plot;
import io.raftkv.benchmarks.compare.Samples;
import io.raftkv.benchmarks.compare.Surroundings;
import io.raftkv.benchmarks.compare.kv.ComparedServers;
import io.raftkv.benchmarks.compare.kv.ServerKind;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** What clients see while a {@link LastingFault} lasts, with raft-kv and with etcd. */
final class OutageComparison {
    private static final int SECONDS = 12;
    private static final int WARM_UP_SECONDS = 3;
    private static final int POINTS_PER_SECOND = 10;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** The puts under one fault. */
    record Run(ServerKind kind, LastingFault fault, List<PacedPuts.Put> puts) {
        long failed() {
            return puts.stream().filter(put -> !put.isAcknowledged()).count();
        }

        /** The longest time without an acknowledgement, including the time until the last put was sent. */
        double pauseMillis() {
            double longest = 0;
            double last = 0;
            for (double time : puts.stream()
                    .filter(PacedPuts.Put::isAcknowledged)
                    .mapToDouble(PacedPuts.Put::ended)
                    .sorted()
                    .toArray()) {
                longest = Math.max(longest, time - last);
                last = time;
            }
            return Math.max(longest, puts.getLast().sent() - last);
        }

        private Plot.Line line() {
            int each = PacedPuts.PER_SECOND / POINTS_PER_SECOND;
            var slowest = IntStream.range(0, puts.size() / each)
                    .mapToObj(point -> puts.subList(point * each, (point + 1) * each).stream()
                            .mapToDouble(put ->
                                    put.isAcknowledged() ? put.ended() - put.sent() : PacedPuts.TIMEOUT.toMillis())
                            .max()
                            .orElseThrow());
            return new Plot.Line(kind.title(), slowest.toList());
        }
    }

    private final Set<ServerKind> kinds;
    private final List<LastingFault> faults;
    private final List<Run> runs = new ArrayList<>();

    OutageComparison(Set<ServerKind> kinds, List<LastingFault> faults) {
        this.kinds = kinds;
        this.faults = faults;
    }

    /** Puts a new cluster of each kind through all faults. */
    void runRound(List<String> flags) throws IOException, InterruptedException {
        for (ServerKind kind : kinds) {
            ComparedServers.prepare(kind);
            try (var servers = ComparedServers.start(kind, 3, flags);
                    var asker =
                            new KvClient(KvClientConfig.of(servers.endpoints().toArray(String[]::new)))) {
                for (LastingFault fault : faults) {
                    var run = measure(kind, fault, servers, new Members(asker));
                    runs.add(run);
                    System.err.printf(
                            Locale.ROOT,
                            "%s, %s: %d failed, longest pause %.0f ms%n",
                            kind.title(),
                            fault.title(),
                            run.failed(),
                            run.pauseMillis());
                }
            }
        }
    }

    /** Sends the puts while one fault lasts, and repairs it. */
    static Run measure(ServerKind kind, LastingFault fault, ComparedServers servers, Members members)
            throws IOException, InterruptedException {
        members.awaitAllCaughtUp(TIMEOUT);
        var repairs = new ArrayList<LastingFault.Repair>();
        try (var client = new PacedPuts(servers.endpoints())) {
            var _ = client.send(WARM_UP_SECONDS);
            int leader = members.awaitAllCaughtUp(TIMEOUT);
            var puts = CompletableFuture.supplyAsync(() -> client.send(SECONDS));
            TimeUnit.SECONDS.sleep(1);
            fault.inject(servers, leader, repairs);
            return new Run(kind, fault, puts.join());
        } finally {
            for (var repair : repairs) {
                repair.run();
            }
        }
    }

    /** Writes the medians, all runs as CSV, and a plot of the first round of each fault. Returns the table of the medians. */
    String write(Path directory) throws IOException {
        Files.createDirectories(directory);
        var table = new StringBuilder("Failed puts of " + SECONDS * PacedPuts.PER_SECOND + ", and the longest pause: "
                + ServerKind.describe(kinds) + ". " + Surroundings.describe() + ".\n\n| fault |");
        kinds.forEach(kind -> table.append(' ').append(kind.title()).append(" |"));
        table.append("\n|---|").append("---|".repeat(kinds.size()));
        var csv = new StringBuilder("server,fault,failed,pause_ms\n");
        for (LastingFault fault : faults) {
            table.append("\n| ").append(fault.title()).append(" |");
            var lines = new ArrayList<Plot.Line>();
            for (ServerKind kind : kinds) {
                var own = runs.stream()
                        .filter(run -> run.kind() == kind && run.fault() == fault)
                        .toList();
                table.append(String.format(
                        Locale.ROOT,
                        " %.0f; %.0f ms |",
                        Samples.median(own.stream().mapToDouble(Run::failed).toArray()),
                        Samples.median(
                                own.stream().mapToDouble(Run::pauseMillis).toArray())));
                own.forEach(run -> csv.append(String.format(
                        Locale.ROOT, "%s,%s,%d,%.0f%n", kind.title(), fault, run.failed(), run.pauseMillis())));
                lines.add(own.getFirst().line());
            }
            Plot plot = plot(fault, lines);
            Files.writeString(directory.resolve(plot.fileName()), plot.svg());
        }
        Files.writeString(directory.resolve("outages.csv"), csv);
        Files.writeString(directory.resolve("outages.md"), table.append('\n'));
        return table.toString();
    }

    private static Plot plot(LastingFault fault, List<Plot.Line> lines) {
        var ticks = IntStream.range(0, SECONDS * POINTS_PER_SECOND)
                .mapToObj(point ->
                        new Plot.Tick(point, point % POINTS_PER_SECOND == 0 ? "" + point / POINTS_PER_SECOND : ""))
                .toList();
        return new Plot(
                fault.title() + ": slowest put in ms",
                "outage-" + fault + ".svg",
                "seconds; the fault begins at 1, and a failed put counts as 5000 ms",
                ticks,
                lines,
                Plot.Scale.LINEAR);
    }
}
