package io.raftkv.raft.sim.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/**
 * A parser, with the rules that it must follow for any input. A quick test calls {@link #tryOut}, and {@code .ci/fuzz} calls
 * {@link #check} with the inputs of a coverage-guided fuzzer. Each {@code directory} is for temporary files.
 */
public interface FuzzTarget {

    /** How much heap one input may allocate, including garbage and the test's own objects. */
    long MAX_ALLOCATED_BYTES = 64 << 20;

    /** Separates the parts of an input. Unlike a length, it stays valid when bytes are inserted or removed. */
    String SEPARATOR = "~@~";

    /** Valid inputs. They should be short, so that most mutations change a byte that matters. */
    List<byte[]> seeds(Path directory) throws Exception;

    /**
     * Parses an input after repairing its checksums, and uses the result. Throws if the parser breaks a rule.
     *
     * @return false if the parser has refused the input as its contract says
     */
    boolean accepts(byte[] input, Path directory) throws Exception;

    /** Like {@link #accepts}, and also throws if the input needs too much memory. */
    default boolean check(byte[] input, Path directory) throws Exception {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocated = 0;
        for (int attempt = 0; attempt < 2; attempt++) { // the first attempt may load classes
            long before = threads.getCurrentThreadAllocatedBytes();
            boolean isAccepted = accepts(input, directory);
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
            if (allocated <= MAX_ALLOCATED_BYTES) {
                return isAccepted;
            }
        }
        throw new AssertionError("expected at most " + MAX_ALLOCATED_BYTES + " allocated bytes, but an input of "
                + input.length + " bytes needed " + allocated);
    }

    /** The seeds, after checking that each is accepted. Mutations of an invalid seed would test only its refusal. */
    default List<byte[]> validSeeds(Path directory) throws Exception {
        var seeds = seeds(directory);
        for (int i = 0; i < seeds.size(); i++) {
            if (!check(seeds.get(i), directory)) {
                throw new AssertionError("seed " + i + " of " + getClass().getName() + " is valid, but was refused");
            }
        }
        return seeds;
    }

    /** Checks the seeds, {@linkplain Damage damaged} copies of them, and two other values for each of their bytes. */
    default void tryOut(Path directory) throws Exception {
        for (byte[] seed : validSeeds(directory)) {
            Damage.tryOut(seed, damaged -> checkOrReport(damaged, directory));
            for (int at = 0; at < seed.length; at++) {
                for (int value : new int[] {seed[at] == 0 ? 1 : 0, ~seed[at]}) {
                    byte[] changed = seed.clone();
                    changed[at] = (byte) value;
                    checkOrReport(changed, directory);
                }
            }
        }
    }

    private void checkOrReport(byte[] input, Path directory) {
        try {
            check(input, directory);
        } catch (Exception | Error e) {
            throw new AssertionError(
                    "expected success or a refusal for the input "
                            + HexFormat.of().formatHex(input),
                    e);
        }
    }

    /** The input that has these parts. */
    static byte[] join(List<byte[]> parts) {
        var texts = parts.stream().map(part -> new String(part, ISO_8859_1)).toList();
        return String.join(SEPARATOR, texts).getBytes(ISO_8859_1);
    }

    /** The first parts of an input, at least one. */
    static List<byte[]> split(byte[] input, int maxParts) {
        return Stream.of(new String(input, ISO_8859_1).split(SEPARATOR, -1))
                .limit(maxParts)
                .map(part -> part.getBytes(ISO_8859_1))
                .toList();
    }

    /** The pages of a file, each without the zeros at its end. */
    static List<byte[]> pages(byte[] file, int pageBytes) {
        var pages = new ArrayList<byte[]>();
        for (int at = 0; at < file.length; at += pageBytes) {
            int end = Math.min(file.length, at + pageBytes);
            while (end > at && file[end - 1] == 0) {
                end--;
            }
            pages.add(Arrays.copyOfRange(file, at, end));
        }
        return pages;
    }
}
