package io.raftkv.benchmarks.compare.pace;

import io.raftkv.benchmarks.compare.Surroundings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * What a JVM has done since its start, from {@code jcmd} and Linux's {@code /proc}.
 *
 * @param compiled the bytes of machine code of each compiled method, by its name and signature
 * @param allocatedBytes by the threads that are alive
 * @param contextSwitches of the threads that are alive
 */
record JvmCounts(Map<String, Long> compiled, long allocatedBytes, long contextSwitches) {
    private static final Pattern METHOD =
            Pattern.compile("(?m)^\\d+ \\d \\d+ (\\S+) \\[0x\\p{XDigit}+, 0x(\\p{XDigit}+) - 0x(\\p{XDigit}+)]");
    private static final Pattern ALLOCATED = Pattern.compile(" allocated=(\\d+)([BKMG]) ");
    private static final Pattern SWITCHES = Pattern.compile("voluntary_ctxt_switches:\\s*(\\d+)");

    /** The last line of strace's summary: share, seconds, microseconds per call, calls, perhaps errors. */
    private static final Pattern CALLS =
            Pattern.compile("(?m)^\\s*\\S+\\s+\\S+\\s+\\d+\\s+(\\d+)\\s+(\\d+\\s+)?total$");

    static JvmCounts of(long pid) throws IOException, InterruptedException {
        return new JvmCounts(
                compiledIn(jcmd(pid, "Compiler.codelist")), allocatedIn(jcmd(pid, "Thread.print -e")), switchesOf(pid));
    }

    /** What was done since an earlier time. A method that was compiled again does not count. */
    JvmCounts since(JvmCounts earlier) {
        var more = new TreeMap<>(compiled);
        more.keySet().removeAll(earlier.compiled.keySet());
        return new JvmCounts(more, allocatedBytes - earlier.allocatedBytes, contextSwitches - earlier.contextSwitches);
    }

    static Map<String, Long> compiledIn(String codelist) throws IOException {
        var methods = new TreeMap<String, Long>();
        METHOD.matcher(codelist)
                .results()
                .forEach(line -> methods.put(
                        line.group(1),
                        Long.parseUnsignedLong(line.group(3), 16) - Long.parseUnsignedLong(line.group(2), 16)));
        if (methods.isEmpty()) {
            throw new IOException("jcmd lists no compiled method in a format that is known");
        }
        return methods;
    }

    static long allocatedIn(String threads) throws IOException {
        long bytes = ALLOCATED
                .matcher(threads)
                .results()
                .mapToLong(thread -> Long.parseLong(thread.group(1)) << (10 * "BKMG".indexOf(thread.group(2))))
                .sum();
        if (bytes == 0) {
            throw new IOException("jcmd does not say how much the threads have allocated");
        }
        return bytes;
    }

    /** The calls in the summary of {@code strace -c}; empty if it could not attach. */
    static OptionalLong systemCallsIn(String summary) {
        Matcher total = CALLS.matcher(summary);
        return total.find() ? OptionalLong.of(Long.parseLong(total.group(1))) : OptionalLong.empty();
    }

    /** The first three names of a method's package, or four in this project. */
    static String packageOf(String method) {
        List<String> names = List.of(method.substring(0, method.indexOf('(')).split("\\."));
        return String.join(
                ".", names.subList(0, Math.clamp(names.size() - 2L, 0, method.startsWith("io.raftkv.") ? 4 : 3)));
    }

    private static long switchesOf(long pid) throws IOException {
        long switches = 0;
        try (var threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
            for (Path thread : threads.toList()) {
                try {
                    switches += SWITCHES.matcher(Files.readString(thread.resolve("status")))
                            .results()
                            .mapToLong(kind -> Long.parseLong(kind.group(1)))
                            .sum();
                } catch (IOException ended) {
                    // The thread has just ended.
                }
            }
        }
        return switches;
    }

    private static String jcmd(long pid, String command) throws IOException, InterruptedException {
        String jcmd = Path.of(Surroundings.java()).resolveSibling("jcmd").toString();
        var process = new ProcessBuilder(jcmd, Long.toString(pid), command)
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("jcmd " + pid + " " + command + " failed: " + output.strip());
        }
        return output;
    }
}
