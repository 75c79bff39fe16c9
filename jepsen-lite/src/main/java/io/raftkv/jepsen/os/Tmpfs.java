package io.raftkv.jepsen.os;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** The file systems in memory that the tester mounts. Needs root on Linux. */
public final class Tmpfs {

    private static final String KIND = "tmpfs";

    private static final String NAME = "jepsen-lite";

    private Tmpfs() {}

    /** Mounts an empty file system until the end of {@code temp}. */
    public static void mount(Path directory, long bytes, TempDirectory temp) {
        Shell.run("mount", "-t", KIND, "-o", "mode=0700,size=" + bytes, NAME, directory.toString());
        temp.atEnd(() -> Shell.run("umount", directory.toString()));
    }

    /**
     * Unmounts the disks that a killed run left in a directory.
     *
     * @throws HarnessException if the system refuses, for example because a server is still running there
     */
    static void unmountLeftIn(Path temp) throws IOException {
        try (var places = Files.newDirectoryStream(temp, Files::isDirectory)) {
            for (Path place : places) {
                if (isOfTester(Files.getFileStore(place))) {
                    Shell.run("umount", place.toString());
                }
            }
        }
    }

    public static boolean isOfTester(FileStore disk) {
        return disk.type().equals(KIND) && disk.name().equals(NAME);
    }
}
