package io.raftkv.server.store;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Big-endian numbers in byte arrays. Compared as unsigned bytes, they have the same order as the numbers. */
public final class BigEndian {
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN)
            .withInvokeExactBehavior();
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN)
            .withInvokeExactBehavior();

    private static final byte[] NOTHING = {};

    private BigEndian() {}

    public static long getLong(byte[] bytes, int at) {
        return (long) LONG.get(bytes, at);
    }

    public static void putLong(byte[] bytes, int at, long value) {
        LONG.set(bytes, at, value);
    }

    public static int getInt(byte[] bytes, int at) {
        return (int) INT.get(bytes, at);
    }

    public static void putInt(byte[] bytes, int at, int value) {
        INT.set(bytes, at, value);
    }

    /** A prefix followed by numbers of eight bytes each. */
    public static byte[] append(byte[] prefix, long... numbers) {
        byte[] bytes = Arrays.copyOf(prefix, prefix.length + numbers.length * Long.BYTES);
        for (int i = 0; i < numbers.length; i++) {
            putLong(bytes, prefix.length + i * Long.BYTES, numbers[i]);
        }
        return bytes;
    }

    /** Numbers of eight bytes each. */
    public static byte[] of(long... numbers) {
        return append(NOTHING, numbers);
    }
}
