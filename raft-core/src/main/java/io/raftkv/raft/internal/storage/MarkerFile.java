package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;

/**
 * An empty file that keeps a server from starting or answering with its directory. Changes are durable on return. All methods throw
 * {@link StorageException} if the disk fails.
 */
public enum MarkerFile {
    /** Written before anything else by a step that creates a cluster, and deleted after everything else. */
    INCOMPLETE(
            "is incomplete, because the restore, recovery or bootstrap that writes it is still running or was interrupted:"
                    + " wait for it, or empty the directory and repeat that step"),

    /** Without this marker, a restarted duplicate would accept writes again until the next member connects. */
    DUPLICATE(
            "is that of a lone server whose id also belongs to a member of another bootstrap or recovery, which had a leader."
                    + " If that cluster is obsolete, stop its servers, delete the file DUPLICATE here, and start again. Otherwise keep"
                    + " this directory for the writes that only it has, and replace the member"),

    /** Without this marker, a later snapshot of the leader would replace the only copy of these entries. */
    LOST_WRITES(
            "has committed entries that the leader lacks: the cluster has lost acknowledged writes, because another member runs with an"
                    + " older copy of its data, or its disk ignores fsync. Recover the cluster from this directory alone, or keep a copy and replace this member"),

    /** Without this marker, a restarted server would answer again until the next comparison. */
    DIVERGED(
            "has a state that differs from that of a majority after the same commands. Check that apply is deterministic, and that"
                    + " equal states save equal bytes. The server loads the leader's state, unless it runs with silenceIfStateDiffers."
                    + " To use its own state anyway, stop it and delete the file DIVERGED here");

    private final String meaning;

    MarkerFile(String meaning) {
        this.meaning = meaning;
    }

    /** Creates the file, unless it exists. */
    public void set(Disk disk) {
        try {
            if (!disk.exists(name())) {
                disk.create(name()).close();
            }
            disk.forceDirectory("");
        } catch (IOException e) {
            throw failed(disk, "written to", e);
        }
    }

    /** Deletes the file, if it exists. */
    public void clear(Disk disk) {
        try {
            disk.forceDirectory(""); // so that the deletion cannot overtake earlier changes
            disk.delete(name());
            disk.forceDirectory("");
        } catch (IOException e) {
            throw failed(disk, "written to", e);
        }
    }

    /** Throws the {@link #refusal} if the file exists. */
    public void requireAbsent(Disk disk) {
        if (isSet(disk)) {
            throw refusal(disk.describe());
        }
    }

    /** Whether the file exists. */
    public boolean isSet(Disk disk) {
        try {
            return disk.exists(name());
        } catch (IOException e) {
            throw failed(disk, "read", e);
        }
    }

    /** Says what this file in a directory means, and what to do. */
    public StorageException refusal(String directory) {
        return new StorageException("data directory " + directory + " " + meaning);
    }

    private static StorageException failed(Disk disk, String how, IOException cause) {
        return new StorageException(
                "data directory " + disk.describe() + " cannot be " + how + ": " + FileTrouble.reason(cause), cause);
    }
}
