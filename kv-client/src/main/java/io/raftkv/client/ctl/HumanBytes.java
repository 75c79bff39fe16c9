package io.raftkv.client.ctl;

import io.raftkv.client.ctl.format.Sizes;

/** Sizes as etcdctl prints them, with two significant digits and a decimal unit: {@code 20 kB}, {@code 1.3 MB}. */
public final class HumanBytes {
    private HumanBytes() {}

    /** The size with its unit. */
    public static String of(long bytes) {
        return Sizes.of(bytes);
    }
}
