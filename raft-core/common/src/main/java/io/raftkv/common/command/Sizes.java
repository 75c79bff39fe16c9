package io.raftkv.common.command;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Reads and prints numbers of bytes as etcdctl does. */
public final class Sizes {
    private static final List<String> UNITS = List.of("B", "kB", "MB", "GB", "TB", "PB", "EB");
    private static final Pattern SIZE = Pattern.compile("(\\d{1,19}(?:\\.\\d{1,9})?) ?(?:([KMGT])(I)?)?B?");

    private Sizes() {}

    /** The bytes in a size such as {@code 4096}, {@code 500MB} or {@code 2GiB}; -1 if it is none, or too large. */
    public static long parse(String text) {
        var size = SIZE.matcher(text.toUpperCase(Locale.ROOT));
        if (!size.matches()) {
            return -1;
        }
        int power = size.group(2) == null ? 0 : "KMGT".indexOf(size.group(2)) + 1;
        var unit = BigDecimal.valueOf(size.group(3) == null ? 1000 : 1024).pow(power);
        var bytes = new BigDecimal(size.group(1)).multiply(unit).toBigInteger();
        return bytes.bitLength() < Long.SIZE ? bytes.longValue() : -1;
    }

    /** The size with its unit. */
    public static String of(long bytes) {
        if (bytes < 10) {
            return bytes + " B";
        }
        int unit = 0;
        BigDecimal size = BigDecimal.valueOf(bytes);
        while (size.compareTo(BigDecimal.valueOf(1000)) >= 0) {
            size = size.movePointLeft(3);
            unit++;
        }
        BigDecimal tenths = size.setScale(1, RoundingMode.HALF_UP);
        boolean small = tenths.compareTo(BigDecimal.TEN) < 0;
        return tenths.setScale(small ? 1 : 0, RoundingMode.HALF_EVEN) + " " + UNITS.get(unit);
    }
}
