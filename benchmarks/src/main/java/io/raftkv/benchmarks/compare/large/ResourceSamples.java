package io.raftkv.benchmarks.compare.large;

import io.raftkv.benchmarks.compare.Plot;
import io.raftkv.benchmarks.compare.ProcessUse;
import io.raftkv.benchmarks.compare.kv.ComparedServers;
import io.raftkv.benchmarks.growth.DataFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Measures the memory, the open files and the disk of each server regularly, and writes them as plots and CSV when closed. */
final class ResourceSamples implements AutoCloseable {
    private static final int SECONDS = 10;
    private static final double MIB = 1 << 20;

    private record Use(double memoryMib, double files, double diskMib) {
        static final Use DOWN = new Use(Double.NaN, Double.NaN, Double.NaN);
    }

    /** A server of a cluster, and the name of its line. */
    record Server(String name, ComparedServers cluster, int number) {}

    private final List<Server> servers;
    private final Path directory;
    private final String run;
    private final List<List<Use>> samples = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /** @param run the beginning of the files' names */
    ResourceSamples(List<Server> servers, Path directory, String run) {
        this.servers = servers;
        this.directory = directory;
        this.run = run;
        var _ = timer.scheduleAtFixedRate(this::sample, 0, SECONDS, TimeUnit.SECONDS);
    }

    private IntStream eachServer() {
        return IntStream.range(0, servers.size());
    }

    private void sample() {
        samples.add(servers.stream()
                .map(server -> useOf(server.cluster(), server.number()))
                .toList());
    }

    private static Use useOf(ComparedServers servers, int server) {
        var process = servers.process(server);
        try {
            return process == null
                    ? Use.DOWN
                    : new Use(
                            ProcessUse.anonymousBytes(process.pid()) / MIB,
                            ProcessUse.descriptors(process.pid()),
                            DataFiles.bytesBelow(servers.dataDirectory(server)) / MIB);
        } catch (IOException noDirectoryYet) {
            return Use.DOWN;
        }
    }

    @Override
    public void close() throws IOException {
        timer.close();
        var csv = new StringBuilder("seconds,server,memory MiB,open files,disk MiB\n");
        for (int i = 0; i < samples.size(); i++) {
            for (int server : eachServer().toArray()) {
                Use use = samples.get(i).get(server);
                csv.append(String.format(
                        Locale.ROOT,
                        "%d,%s,%.0f,%.0f,%.0f%n",
                        i * SECONDS,
                        servers.get(server).name(),
                        use.memoryMib(),
                        use.files(),
                        use.diskMib()));
            }
        }
        Files.writeString(directory.resolve(run + ".csv"), csv);
        plot("memory without the page cache, in MiB", "memory", Use::memoryMib);
        plot("open files and sockets", "files", Use::files);
        plot("data directory, in MiB", "disk", Use::diskMib);
    }

    private void plot(String title, String name, ToDoubleFunction<Use> measure) throws IOException {
        var ticks = IntStream.range(0, samples.size())
                .map(i -> i * SECONDS)
                .mapToObj(seconds -> new Plot.Tick(seconds, seconds % 300 == 0 ? Integer.toString(seconds / 60) : ""))
                .toList();
        var lines = eachServer()
                .mapToObj(server -> new Plot.Line(
                        servers.get(server).name(),
                        samples.stream()
                                .map(all -> measure.applyAsDouble(all.get(server)))
                                .toList()))
                .toList();
        var plot = new Plot(title, run + "-" + name + ".svg", "minutes", ticks, lines, Plot.Scale.LINEAR);
        Files.writeString(directory.resolve(plot.fileName()), plot.svg());
    }
}
