package io.raftkv.jepsen.run.internal;

import java.io.IOException;
import java.nio.file.Path;

/** A file is not a saved run. The message names the file, the error, and what was expected. */
public final class RunFileException extends IOException {
    private static final long serialVersionUID = 1;

    RunFileException(Path file, String problem) {
        super(file + ": " + problem);
    }
}
