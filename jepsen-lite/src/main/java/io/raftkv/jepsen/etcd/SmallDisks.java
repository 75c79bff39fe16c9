package io.raftkv.jepsen.etcd;

import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.jepsen.os.Shell;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.os.Tmpfs;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.process.Program;
import io.raftkv.raft.storage.StorageOptions;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.util.List;

/**
 * Gives each server its own disk, a Linux file system in memory, which can be full without harm to the machine. No file
 * fills it: the file system itself shrinks to its contents, which takes effect at once and uses no memory. Needs root.
 * For one thread at a time.
 */
final class SmallDisks {

    /** The servers share the disk of the machine, which is never filled. */
    static final SmallDisks NONE = new SmallDisks(List.of());

    /** Far more than a server needs that creates a snapshot every 1 000 entries. Only written data uses memory. */
    private static final long SIZE_BYTES = 1L << 30;

    /**
     * The room that a server always keeps. Without any room, RocksDB rightly stops the server, and nothing is tested.
     */
    private static final long RESERVE_BYTES = StorageOptions.DEFAULTS.reserveBytes();

    private static final long PAGE_BYTES = 4096;

    /** How often to measure a disk, because the server may write and delete files during a measurement. */
    private static final int ATTEMPTS = 5;

    private final List<ServerLocation> places;

    private SmallDisks(List<ServerLocation> places) {
        this.places = List.copyOf(places);
    }

    /** The reason why a program cannot have small disks; empty if it can. */
    static String objection(Program program) {
        if (!(program instanceof Program.RaftKv)) {
            return "only this project's server is known to refuse writes before its disk is completely full";
        }
        if (!Shell.isRootOnLinux()) {
            return "each server needs its own small disk, which requires root on Linux: run as root there, or use --world"
                    + " sim";
        }
        return Shell.knows("mount") && Shell.knows("umount")
                ? ""
                : "each server needs its own small disk, which requires mount and umount: install them (Debian: mount), or use --world sim";
    }

    /**
     * Creates empty disks, before the servers start. The temporary directory removes them at its end, after everything that is
     * registered with it later.
     *
     * @throws HarnessException if the system refuses, as it does to root in most containers
     */
    static SmallDisks make(List<ServerLocation> places, TempDirectory temp) {
        for (ServerLocation place : places) {
            place.createDirectory();
            Tmpfs.mount(place.directory(), SIZE_BYTES, temp);
        }
        return new SmallDisks(places);
    }

    /**
     * Leaves only this room in addition to the reserve of a server. A server refuses writes if the room is less than
     * the {@link StorageOptions#preallocationStepBytes() step} by which its log grows.
     *
     * @param roomBytes not negative
     * @throws HarnessException if the disk does not become full
     */
    void fill(ServerLocation place, long roomBytes) {
        long left = RESERVE_BYTES + roomBytes;
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            long used = used(place);
            if (used + left >= SIZE_BYTES) {
                throw new HarnessException("the disk of " + place.name() + " is too small for this run: it has "
                        + SIZE_BYTES + " bytes, and the server uses " + used);
            }
            resize(place, used + left);
            if (usable(place) < left + PAGE_BYTES) {
                return;
            }
        }
        throw new HarnessException("the disk of " + place.name() + " has " + usable(place) + " bytes left and not "
                + left + ": the server deletes faster than its disk can be filled");
    }

    /** Gives a disk room again. */
    void heal(ServerLocation place) {
        if (places.contains(place)) {
            resize(place, SIZE_BYTES);
        }
    }

    /** Gives all disks room again. */
    void healAll() {
        places.forEach(this::heal);
    }

    private static void resize(ServerLocation place, long bytes) {
        long pages = bytes / PAGE_BYTES;
        Shell.run("mount", "-o", "remount,size=" + pages * PAGE_BYTES, path(place));
    }

    private static long used(ServerLocation place) {
        try {
            FileStore disk = disk(place);
            return disk.getTotalSpace() - disk.getUnallocatedSpace();
        } catch (IOException e) {
            throw unreadable(place, e);
        }
    }

    private static long usable(ServerLocation place) {
        try {
            return disk(place).getUsableSpace();
        } catch (IOException e) {
            throw unreadable(place, e);
        }
    }

    /** Never selects a file system of the machine. */
    private static FileStore disk(ServerLocation place) throws IOException {
        FileStore disk = Files.getFileStore(place.directory());
        if (!Tmpfs.isOfTester(disk)) {
            throw new HarnessException(
                    "the small disk of " + place.name() + " is gone: " + place.directory() + " is on " + disk);
        }
        return disk;
    }

    private static HarnessException unreadable(ServerLocation place, IOException e) {
        return new HarnessException("cannot read the free space on the disk of " + place.name() + ": " + e, e);
    }

    private static String path(ServerLocation place) {
        return place.directory().toString();
    }
}
