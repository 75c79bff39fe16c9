package io.raftkv.raft.sim.internal;

import java.util.Arrays;
import java.util.Random;
import java.util.function.Consumer;

/**
 * Damaged copies of a file or request, to test the parser that reads it: some bytes are changed, missing or repeated, or
 * the end is cut off. The same seed always gives the same copy.
 */
public final class Damage {

    /** Bytes that often have a special meaning in text or binary formats. */
    private static final String SPECIAL = "\0\1\u007f\u0080\u00ff \n\r\t\"'\\{}[]()<>:,;#&*!|-+.0129eE/";

    private Damage() {}

    /**
     * Calls a parser with 300 damaged copies, or with as many as the system property {@code raftkv.fuzz.tries} says. Their
     * seeds begin with {@code raftkv.fuzz.seed}, which is 1 if it is not set.
     *
     * @throws AssertionError if the parser throws anything; the message names the seed
     */
    public static void tryOut(byte[] whole, Consumer<byte[]> parser) {
        long first = Long.getLong("raftkv.fuzz.seed", 1);
        for (long seed = first; seed < first + Integer.getInteger("raftkv.fuzz.tries", 300); seed++) {
            try {
                parser.accept(copy(whole, new Random(seed)));
            } catch (Exception | Error e) {
                throw new AssertionError("with -Draftkv.fuzz.tries=1 -Draftkv.fuzz.seed=" + seed, e);
            }
        }
    }

    private static byte[] copy(byte[] whole, Random random) {
        byte[] damaged = whole;
        for (int changes = 1 + random.nextInt(4); changes > 0 && damaged.length > 0; changes--) {
            int from = random.nextInt(damaged.length);
            int to = Math.min(damaged.length, from + 1 + random.nextInt(40));
            damaged = switch (random.nextInt(5)) {
                case 0 -> Arrays.copyOf(damaged, from);
                case 1 -> joined(Arrays.copyOf(damaged, from), Arrays.copyOfRange(damaged, to, damaged.length));
                case 2 -> joined(Arrays.copyOf(damaged, to), Arrays.copyOfRange(damaged, from, damaged.length));
                case 3 -> changed(damaged, from, (byte) random.nextInt());
                default -> changed(damaged, from, (byte) SPECIAL.charAt(random.nextInt(SPECIAL.length())));
            };
        }
        return damaged;
    }

    private static byte[] changed(byte[] whole, int at, byte value) {
        byte[] changed = whole.clone();
        changed[at] = value;
        return changed;
    }

    private static byte[] joined(byte[] begin, byte[] end) {
        byte[] joined = Arrays.copyOf(begin, begin.length + end.length);
        System.arraycopy(end, 0, joined, begin.length, end.length);
        return joined;
    }
}
