package io.raftkv.jepsen.os;

import io.raftkv.jepsen.process.HarnessException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Sets the clocks of whole processes with libfaketime, which changes what the JVM takes for the monotonic clock, and
 * all its timers. Such a clock can run fast or slow and be set forward. It must never go back, because an operating
 * system promises that of its monotonic clock; a jump back is therefore made forward by the same amount.
 *
 * <p>libfaketime shows <i>start + ahead + rate * (now - start)</i>, where <i>start</i> is the start of the process. A
 * new rate therefore also changes the time that has already passed, and {@code ahead} must make up for that. The tester
 * knows the start only to some milliseconds, and chooses {@code ahead} so that the clock goes forward by the
 * difference.
 */
public final class FaketimeClocks implements ClockControl {

    private static final List<String> PLACES = List.of(
            "/usr/lib/x86_64-linux-gnu/faketime/libfaketimeMT.so.1",
            "/usr/lib/aarch64-linux-gnu/faketime/libfaketimeMT.so.1",
            "/usr/lib64/faketime/libfaketimeMT.so.1",
            "/usr/local/lib/faketime/libfaketimeMT.so.1");

    /** How each program that Go has built begins a section. Such a program reads the clock without the C library. */
    private static final String OF_GO = "\u00ff Go buildinf:";

    private static final int ROUNDING_MILLIS = 2;
    private static final int BLOCK_BYTES = 256 << 10;
    private static final double MILLION = 1_000_000;
    private static final double NANOS_PER_SECOND = 1e9;

    /** The lowest rate: at a lower one, the waits of the process itself would hardly end. */
    private static final double SLOWEST = 0.02;

    /**
     * The maximum time that a process needs to load the library after its start, and that a new setting needs to be
     * written.
     */
    private static final long MARGIN_NANOS = 100_000_000;

    private final Optional<String> library =
            PLACES.stream().filter(path -> Files.exists(Path.of(path))).findFirst();
    private final LongSupplier machine;
    private final Map<Long, Clock> clocks = new HashMap<>();

    /** For each executable file, whether Go has built it. Finding that out takes long enough to delay faults. */
    private final Map<Path, Boolean> isOfGo = new HashMap<>();

    /** Sets clocks by the machine's. */
    public FaketimeClocks() {
        this(System::nanoTime);
    }

    /**
     * For tests.
     *
     * @param machine monotonic nanoseconds
     */
    FaketimeClocks(LongSupplier machine) {
        this.machine = machine;
    }

    /**
     * The clock of a process.
     *
     * @param earliestStart before the process started, in nanoseconds of the machine's clock
     * @param latestStart after it
     * @param ahead seconds by which the clock is ahead at the start of the process
     * @param rate seconds that it shows for each second
     */
    private record Clock(long earliestStart, long latestStart, double ahead, double rate) {

        static Clock startingAt(long now) {
            return new Clock(now, now + MARGIN_NANOS, 0, 1);
        }

        Clock startedBefore(long now) {
            return new Clock(earliestStart, now + MARGIN_NANOS, ahead, rate);
        }

        /** The same clock with another rate from now on. */
        Clock withRate(double next, long now) {
            long sinceStart = next < rate ? now + MARGIN_NANOS - earliestStart : now - latestStart;
            return new Clock(earliestStart, latestStart, ahead + (rate - next) * sinceStart / NANOS_PER_SECOND, next);
        }

        Clock forward(double seconds) {
            return new Clock(earliestStart, latestStart, ahead + seconds, rate);
        }

        double aheadAt(long now) {
            return ahead + (rate - 1) * (now - earliestStart) / NANOS_PER_SECOND;
        }

        /** Has no decimal point, because libfaketime parses numbers in the locale of the server. */
        String text() {
            return String.format(
                    Locale.ROOT, "%+de-6s x%de-6%n", (long) Math.ceil(ahead * MILLION), Math.round(rate * MILLION));
        }
    }

    /** Resets the clock, because a process must not start with the setting of the previous one. */
    @Override
    public Map<String, String> environment(ServerLocation server) {
        set(server, Clock.startingAt(machine.getAsLong()));
        return variables(server);
    }

    private Map<String, String> variables(ServerLocation server) {
        return Map.of(
                "LD_PRELOAD",
                library.orElse(""),
                "FAKETIME_TIMESTAMP_FILE",
                file(server).toString(),
                // A cache would expire by the changed clock, so a process whose clock stands still would never read a
                // new setting.
                "FAKETIME_NO_CACHE",
                "1",
                "FAKETIME_DONT_RESET",
                "1");
    }

    private static Path file(ServerLocation server) {
        return server.directory().resolve("faketime");
    }

    @Override
    public void started(ServerLocation server) {
        clocks.put(server.id(), clockOf(server).startedBefore(machine.getAsLong()));
    }

    @Override
    public boolean drift(ServerLocation server, long partsPerMillion) {
        double rate = Math.max(SLOWEST, 1 + partsPerMillion / MILLION);
        return set(server, clockOf(server).withRate(rate, machine.getAsLong()));
    }

    @Override
    public boolean jump(ServerLocation server, Duration by) {
        return set(server, clockOf(server).forward(Math.abs(by.toNanos() / NANOS_PER_SECOND)));
    }

    @Override
    public boolean heal(ServerLocation server) {
        return set(server, clockOf(server).withRate(1, machine.getAsLong()));
    }

    @Override
    public String reading(ServerLocation server) {
        Clock clock = clockOf(server);
        double ahead = clock.aheadAt(machine.getAsLong());
        if (clock.ahead == 0 && clock.rate == 1) {
            return "";
        }
        String difference = String.format(
                Locale.ROOT, "S%d is %.3f s %s", server.id(), Math.abs(ahead), ahead < 0 ? "behind" : "ahead");
        return clock.rate == 1
                ? difference
                : difference + String.format(Locale.ROOT, " and runs at %.1f %% of its speed", 100 * clock.rate);
    }

    /** Whether all of them have loaded libfaketime, none is a program of Go, and a clock with their environment shows the setting. */
    @Override
    public boolean isObeyedBy(ServerLocation server, List<TestedProcess> processes) {
        var all = processes.stream().flatMap(process -> process.own().stream()).toList();
        var obeying = all.stream().filter(process -> isObeyedBy(process)).toList();
        return !obeying.isEmpty()
                && all.stream().allMatch(process -> obeying.contains(process) || !process.isAlive())
                && obeying.stream()
                        .map(process -> environmentOf(process, server))
                        .distinct()
                        .allMatch(environment -> showsSetting(server, environment));
    }

    private boolean isObeyedBy(ProcessHandle process) {
        Path files = Path.of("/proc", Long.toString(process.pid()));
        try {
            Path executable = Files.readSymbolicLink(files.resolve("exe"));
            if (!isOfGo.containsKey(executable)) {
                isOfGo.put(executable, contains(files.resolve("exe"), OF_GO));
            }
            return !isOfGo.getOrDefault(executable, true) && contains(files.resolve("maps"), "libfaketime");
        } catch (IOException ended) {
            return false;
        }
    }

    /** Some servers overwrite their environment with a title. They are taken to have the one that they were given. */
    private Map<String, String> environmentOf(ProcessHandle process, ServerLocation server) {
        var environment = new HashMap<String, String>();
        try {
            String all = new String(
                    Files.readAllBytes(Path.of("/proc/" + process.pid() + "/environ")), StandardCharsets.UTF_8);
            Stream.of(all.split("\0", -1))
                    .map(entry -> entry.split("=", 2))
                    .filter(entry -> entry.length == 2)
                    .forEach(entry -> environment.put(entry[0], entry[1]));
        } catch (IOException ended) {
            environment.clear();
        }
        environment.remove("FAKETIME_SHARED"); // names memory in the server's namespace
        return environment.containsKey("LD_PRELOAD")
                ? environment
                : Launch.of(List.of(), variables(server)).builder().environment();
    }

    /** Measures the clock of a new process. Variables such as FAKETIME can override the tester's setting. */
    boolean showsSetting(ServerLocation server, Map<String, String> environment) {
        return showsSetting(server, environment, "date");
    }

    boolean showsSetting(ServerLocation server, Map<String, String> environment, String dateProgram) {
        // Nanoseconds, because only GNU's date obeys a width such as that of %3N.
        var date = new ProcessBuilder(dateProgram, "+%s%N").redirectError(ProcessBuilder.Redirect.DISCARD);
        date.environment().clear();
        date.environment().putAll(environment);
        Clock clock = clockOf(server);
        long before = System.currentTimeMillis();
        try (var output = date.start().getInputStream()) {
            long nanos = Long.parseLong(new String(output.readAllBytes(), StandardCharsets.UTF_8).strip());
            double elapsed = nanos / MILLION - 1e3 * clock.ahead - before;
            return elapsed >= -ROUNDING_MILLIS
                    && elapsed <= Math.max(1, clock.rate) * (System.currentTimeMillis() - before + ROUNDING_MILLIS);
        } catch (IOException | NumberFormatException unmeasured) {
            return false;
        }
    }

    /** Reads in blocks that overlap, because a program can be larger than the heap. */
    private static boolean contains(Path file, String text) throws IOException {
        try (var in = Files.newInputStream(file)) {
            String seen = "";
            for (byte[] block = in.readNBytes(BLOCK_BYTES); block.length > 0; block = in.readNBytes(BLOCK_BYTES)) {
                seen = seen.substring(Math.max(0, seen.length() - text.length()))
                        + new String(block, StandardCharsets.ISO_8859_1);
                if (seen.contains(text)) {
                    return true;
                }
            }
            return false;
        }
    }

    @Override
    public String problem() {
        return library.isPresent()
                ? ""
                : "libfaketime is not installed: install it (Debian: apt-get install faketime), or use --clocks server";
    }

    private Clock clockOf(ServerLocation server) {
        return clocks.computeIfAbsent(server.id(), absent -> Clock.startingAt(machine.getAsLong()));
    }

    private boolean set(ServerLocation server, Clock clock) {
        clocks.put(server.id(), clock);
        try {
            Path next = server.directory().resolve("faketime.next");
            Files.writeString(next, clock.text());
            Files.move(next, file(server), StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (IOException e) {
            throw new HarnessException("cannot set the clock of " + server.name() + ": " + e, e);
        }
    }
}
