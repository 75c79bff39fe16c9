package io.raftkv.server.observe;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.BaseUnits;
import io.micrometer.core.instrument.binder.jvm.ClassLoaderMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** All meters of one server: those of its parts, those of the JVM, and the version. Close it with the server. */
public final class Meters implements AutoCloseable {

    /** A local cluster sets it for its servers, so that {@code kvctl diagnose} can advise its commands. */
    public static final String LOCAL_CLUSTER_VARIABLE = "raftkv_local_cluster";

    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final JvmGcMetrics gc = new JvmGcMetrics();
    private final List<Runnable> updates = new CopyOnWriteArrayList<>();
    private boolean hasProcessMeters;

    /**
     * Registers the meters of the garbage collector and the version. The server's parts add theirs to {@link #registry}.
     *
     * @param version this program's version
     * @param commit the commit from which it was built
     */
    public Meters(String version, String commit) {
        gc.bindTo(registry);
        Gauge.builder("raftkv.build.info", () -> 1)
                .description("Always 1; the version and the commit are in the labels.")
                .tag("version", version)
                .tag("commit", commit)
                .register(registry);
        if (System.getenv(LOCAL_CLUSTER_VARIABLE) != null) {
            Gauge.builder("raftkv.local.cluster", () -> 1)
                    .description("Exists only if kv-server/bin/cluster has started this server.")
                    .register(registry);
        }
    }

    /**
     * Registers the meters of the JVM and the process. They record nothing between scrapes, so they need not slow down the
     * server's start.
     */
    private synchronized void registerProcessMeters() {
        if (hasProcessMeters) {
            return;
        }
        new ClassLoaderMetrics().bindTo(registry);
        new JvmMemoryMetrics().bindTo(registry);
        new JvmThreadMetrics().bindTo(registry);
        new ProcessorMetrics().bindTo(registry);
        new FileDescriptorMetrics().bindTo(registry);
        new UptimeMetrics().bindTo(registry);
        FunctionCounter.builder("process.cpu", ProcessHandle.current(), Meters::cpuSeconds)
                .description("CPU time of this process, in user and kernel mode")
                .baseUnit("seconds")
                .register(registry);
        Gauge.builder("process.resident.memory", Meters::residentBytes)
                .description("Physical memory of this process")
                .baseUnit(BaseUnits.BYTES)
                .register(registry);
        hasProcessMeters = true; // last, so that the next scrape adds what a failure has left out
    }

    private static double cpuSeconds(ProcessHandle process) {
        return process.info()
                .totalCpuDuration()
                .map(time -> time.toNanos() / 1e9)
                .orElse(Double.NaN);
    }

    /** Reads the line {@code VmRSS: 123 kB}, which only Linux has. */
    private static double residentBytes() {
        try (var lines = Files.lines(Path.of("/proc/self/status"))) {
            return lines.filter(line -> line.startsWith("VmRSS:"))
                    .mapToDouble(line -> 1024 * Double.parseDouble(line.replaceAll("\\D", "")))
                    .findFirst()
                    .orElse(Double.NaN);
        } catch (IOException e) {
            return Double.NaN;
        }
    }

    /** The registry for the meters of the server's parts. */
    public MeterRegistry registry() {
        return registry;
    }

    /** Runs {@code update} before the meters are read, for meters whose labels change. */
    public void beforeEachScrape(Runnable update) {
        updates.add(update);
    }

    /**
     * All meters with their values, in the text format of Prometheus, some of them also under etcd's names. May take
     * several milliseconds.
     */
    public String scrape() {
        registerProcessMeters();
        updates.forEach(Runnable::run);
        return EtcdNames.addTo(registry.scrape());
    }

    @Override
    public void close() {
        gc.close();
        registry.close();
    }
}
