package io.raftkv.benchmarks.compare;

/** A value that can be derived from a sample. */
public enum Metric {
    /** Operations per second. */
    THROUGHPUT("ops/s"),
    /** Median latency in milliseconds. */
    P50("p50"),
    /** 99th percentile of the latency in milliseconds. */
    P99("p99"),
    /** 99.9th percentile of the latency in milliseconds. */
    P999("p99.9"),
    /** Maximum latency in milliseconds. */
    MAX("max"),
    /** Processor time of all processes of the contender, in microseconds per operation. */
    CPU("CPU µs/op"),
    /** Bytes written to the disk, per operation. */
    WRITTEN("disk B/op"),
    /** Memory of all processes of the contender, in MiB. */
    RESIDENT("RSS MiB");

    private static final double NANOS_PER_SECOND = 1e9;
    private static final double NANOS_PER_MILLI = 1e6;
    private static final double NANOS_PER_MICRO = 1e3;
    private static final double MIB = 1 << 20;

    private final String title;

    Metric(String title) {
        this.title = title;
    }

    /** The name in tables. */
    public String title() {
        return title;
    }

    /** The value for a sample; not finite if no operation succeeded. */
    public double of(Sample sample) {
        var measured = sample.measured();
        var used = sample.used();
        double operations = measured.operations();
        return switch (this) {
            case THROUGHPUT -> operations * NANOS_PER_SECOND / measured.nanos();
            case P50 -> measured.p50() / NANOS_PER_MILLI;
            case P99 -> measured.p99() / NANOS_PER_MILLI;
            case P999 -> measured.p999() / NANOS_PER_MILLI;
            case MAX -> measured.max() / NANOS_PER_MILLI;
            case CPU -> used.cpuNanos() / NANOS_PER_MICRO / operations;
            case WRITTEN -> used.writtenBytes() / operations;
            case RESIDENT -> used.residentBytes() / MIB;
        };
    }
}
