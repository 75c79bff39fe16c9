package io.raftkv.jepsen.run.internal;

import java.util.List;

/** Unexpected exceptions: tells the exceptions that reveal a bug in a server from those with which it refuses a request or meets a fault. */
public final class Accidents {

    /** Faults, a small machine or a shutdown can cause these. */
    private static final List<String> EXCUSED = List.of(
            "java.io.",
            "java.net.",
            "java.nio.channels.",
            "java.nio.file.",
            "java.util.concurrent.",
            "java.lang.Interrupted",
            "java.lang.OutOfMemory");

    private Accidents() {}

    /**
     * Whether an exception is an accident. On purpose, servers throw only exceptions of their own.
     *
     * @param exception begins with the full name of its class
     */
    public static boolean include(String exception) {
        return exception.startsWith("java.") && EXCUSED.stream().noneMatch(exception::startsWith);
    }
}
