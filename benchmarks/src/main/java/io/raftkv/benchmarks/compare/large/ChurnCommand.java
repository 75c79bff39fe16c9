package io.raftkv.benchmarks.compare.large;

import io.raftkv.benchmarks.compare.Plot;
import io.raftkv.benchmarks.compare.Surroundings;
import io.raftkv.benchmarks.compare.WritableDirectory;
import io.raftkv.benchmarks.compare.kv.ComparedServers;
import io.raftkv.benchmarks.compare.kv.ServerKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code benchmarks/bin/compare churn}. Both servers run at the same time, so that a drift of the machine shows in both. */
@Command(
        name = "churn",
        mixinStandardHelpOptions = true,
        description =
                "Plots the disk, memory and latency of one server, and of etcd if that is on the PATH, while keys come and go"
                        + " as in Kubernetes.")
public final class ChurnCommand implements Callable<Integer> {
    /** Between two compactions. Each sample of latencies but the first includes one. */
    private static final int PERIOD_MINUTES = 2;

    @Option(
            names = "--minutes",
            paramLabel = "N",
            description = "an even number, at least 4 (default: ${DEFAULT-VALUE})")
    private int minutes = 30;

    @Option(
            names = "--out",
            converter = WritableDirectory.class,
            paramLabel = "DIR",
            description = "directory for the results (default: benchmarks/target/compare)")
    private Path out = Surroundings.target().resolve("compare");

    @Spec
    private @Nullable CommandSpec spec;

    private final Map<ServerKind, Churn> loads = new EnumMap<>(ServerKind.class);
    private final List<Latency> latencies = new ArrayList<>();

    /** Of the period that ends at this minute. */
    private record Latency(int minute, ServerKind server, Churn.Kind kind, double medianMillis, double p99Millis) {
        static final String HEADER = "minute,server,request,median ms,p99 ms";

        String csv() {
            return String.format(
                    Locale.ROOT, "%d,%s,%s,%.2f,%.2f", minute, server.title(), nameOf(kind), medianMillis, p99Millis);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (minutes < 2 * PERIOD_MINUTES || minutes % PERIOD_MINUTES != 0) {
            throw new ParameterException(
                    Objects.requireNonNull(spec).commandLine(),
                    "--minutes must be even and at least 4, not " + minutes);
        }
        var servers = new ArrayList<ResourceSamples.Server>();
        try {
            for (var kind : ServerKind.present()) {
                ComparedServers.prepare(kind);
                var cluster = ComparedServers.startFirst(List.of(kind.program().toString()), 1, List.of());
                servers.add(new ResourceSamples.Server(kind.title(), cluster, 0));
                loads.put(kind, new Churn(cluster.endpoints().getFirst()));
            }
            var samples = new ResourceSamples(servers, Files.createDirectories(out), "churn");
            try (samples) {
                System.out.println(Latency.HEADER);
                for (int minute = PERIOD_MINUTES; minute <= minutes; minute += PERIOD_MINUTES) {
                    runPeriod();
                    sample(minute);
                }
            }
        } finally {
            loads.values().forEach(Churn::close);
            servers.forEach(server -> server.cluster().close());
        }
        write();
        return 0;
    }

    /** The servers take turns within each tick, so that they rarely compete for a processor. */
    private void runPeriod() throws IOException, InterruptedException {
        loads.values().forEach(Churn::compact);
        long due = System.nanoTime();
        for (int tick = 0; tick < PERIOD_MINUTES * 60 * Churn.TICKS_PER_SECOND; tick++) {
            for (Churn load : loads.values()) {
                load.tick();
                due += TimeUnit.SECONDS.toNanos(1) / Churn.TICKS_PER_SECOND / loads.size();
                TimeUnit.NANOSECONDS.sleep(due - System.nanoTime());
            }
        }
    }

    private void sample(int minute) {
        loads.forEach((server, load) -> {
            for (var kind : Churn.Kind.values()) {
                var micros = load.takeLatencies(kind);
                latencies.add(new Latency(
                        minute,
                        server,
                        kind,
                        micros.getValueAtPercentile(50) / 1e3,
                        micros.getValueAtPercentile(99) / 1e3));
                System.out.println(latencies.getLast().csv());
            }
            System.err.println("compare: " + server.title() + " has sent " + load.events() + " events");
        });
    }

    private void write() throws IOException {
        Files.write(
                out.resolve("churn-latency.csv"),
                Stream.concat(Stream.of(Latency.HEADER), latencies.stream().map(Latency::csv))
                        .toList());
        var ticks = latencies.stream()
                .map(Latency::minute)
                .distinct()
                .map(minute -> new Plot.Tick(minute, minutes <= 30 || minute % 10 == 0 ? minute.toString() : ""))
                .toList();
        for (var kind : Churn.Kind.values()) {
            var lines =
                    loads.keySet().stream().map(server -> medians(server, kind)).toList();
            var plot = new Plot(
                    "median latency of a " + nameOf(kind) + ", in ms",
                    "churn-" + nameOf(kind) + ".svg",
                    "minutes",
                    ticks,
                    lines,
                    Plot.Scale.LINEAR);
            Files.writeString(out.resolve(plot.fileName()), plot.svg());
        }
        System.err.println("compare: written to " + out);
    }

    private Plot.Line medians(ServerKind server, Churn.Kind kind) {
        return new Plot.Line(
                server.title(),
                latencies.stream()
                        .filter(latency -> latency.server() == server && latency.kind() == kind)
                        .map(Latency::medianMillis)
                        .toList());
    }

    private static String nameOf(Churn.Kind kind) {
        return kind.name().toLowerCase(Locale.ROOT);
    }
}
