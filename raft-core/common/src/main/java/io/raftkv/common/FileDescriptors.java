package io.raftkv.common;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/** The limit on the open files and connections of this process. */
public final class FileDescriptors {
    private static final long LIMIT = ask();

    private FileDescriptors() {}

    /** That of {@code ulimit -n}; {@code Integer.MAX_VALUE} if there is none, or the JVM cannot tell. */
    public static long limit() {
        return LIMIT;
    }

    private static long ask() {
        try {
            return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                            && unix.getMaxFileDescriptorCount() > 0
                    ? unix.getMaxFileDescriptorCount()
                    : Integer.MAX_VALUE;
        } catch (NoClassDefFoundError runtimeWithoutManagement) {
            return Integer.MAX_VALUE;
        }
    }
}
