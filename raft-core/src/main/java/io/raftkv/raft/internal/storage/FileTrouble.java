package io.raftkv.raft.internal.storage;

import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;

/** Describes file errors for operators. For some of them Java provides only the name of an exception. */
public final class FileTrouble {

    private FileTrouble() {}

    /** The reason of a failure, without the name of the file. */
    public static String reason(Throwable failure) {
        return switch (failure) {
            case NoSuchFileException missing -> "no such file or directory";
            case AccessDeniedException denied -> "permission denied";
            case FileAlreadyExistsException exists -> "a file with this name exists";
            case NotDirectoryException file -> "not a directory";
            case DirectoryNotEmptyException full -> "the directory is not empty";
            case FileSystemException other when other.getReason() != null -> other.getReason();
            case ClosedByInterruptException interrupted -> "the thread was interrupted";
            case IOException silent when silent.getMessage() == null -> "I/O error";
            default -> failure.getMessage() == null ? failure.toString() : failure.getMessage();
        };
    }
}
