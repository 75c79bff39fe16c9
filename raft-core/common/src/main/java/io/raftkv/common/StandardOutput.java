package io.raftkv.common;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Notices output that was lost, as on a full disk. {@code System.out} throws no exception then. */
public final class StandardOutput {
    /** See inode(7). */
    private static final int TYPE_BITS = 0170000;

    private static final int PIPE = 0010000;
    private static final int SOCKET = 0140000;

    private StandardOutput() {}

    /**
     * The exit code of a program that has done its work: 1 instead of 0 if its output is incomplete, which is reported on
     * standard error. A reader that has closed its pipe, such as {@code head}, wanted no more.
     *
     * @param out writes to standard output, and is flushed
     */
    public static int checked(String program, PrintStream out, int exitCode) {
        if (!out.checkError() || isPipe()) {
            return exitCode;
        }
        System.err.println(program + ": the command has run, but its output could not be written; is that disk full?");
        return exitCode == 0 ? 1 : exitCode;
    }

    private static boolean isPipe() {
        try {
            int type = (int) Files.getAttribute(Path.of("/dev/stdout"), "unix:mode") & TYPE_BITS;
            return type == PIPE || type == SOCKET;
        } catch (IOException | UnsupportedOperationException unknown) {
            return false;
        }
    }
}
