package io.raftkv.raft.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.raft.core.LogEntry;
import io.raftkv.raft.core.PeerProgress;
import io.raftkv.raft.internal.storage.FileTrouble;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the trace of a node to a file, in the format of a {@link JsonTrace}. When the file reaches its maximum size, it is
 * renamed with the suffix {@code .1}, replacing any older file of that name. The next file begins with the state that the node
 * then has. A new node rotates the file of an earlier node in the same way.
 *
 * <p>Times are those of the machine's monotonic clock, whatever clock the node uses, so the traces of all nodes on one
 * machine can be merged.
 *
 * <p>Used by the threads of one node. If a line cannot be written, the trace ends there and the server continues.
 */
public final class TraceFile implements StepObserver, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(TraceFile.class);

    private final Path file;
    private final long maxBytes;
    private final CommandText commands;
    private OutputStream out = OutputStream.nullOutputStream();
    private String name = "";
    private long server;
    private long written;

    /** Set only after a step, when the node can report the state with which the next file begins. */
    private boolean isFull;

    private boolean ended;

    private TraceFile(Path file, long maxBytes, CommandText commands) {
        this.file = file;
        this.maxBytes = maxBytes;
        this.commands = commands;
    }

    /**
     * Begins a new file.
     *
     * @param maxBytes the size at which the file is rotated; there are never more than two files
     * @throws IOException if the file cannot be written; the message names it
     */
    public static TraceFile open(Path file, long maxBytes) throws IOException {
        return open(file, maxBytes, CommandText.PLAIN);
    }

    /**
     * Begins a new file.
     *
     * @param maxBytes the size at which the file is rotated; there are never more than two files
     * @param commands says what each command does
     * @throws IOException if the file cannot be written; the message names it
     */
    public static TraceFile open(Path file, long maxBytes, CommandText commands) throws IOException {
        var trace = new TraceFile(file, maxBytes, commands);
        trace.beginFile();
        return trace;
    }

    /** Sets the name under which the explorer shows the server, and returns this trace. Call it before the node starts. */
    public TraceFile named(String name) {
        this.name = name;
        return this;
    }

    private void beginFile() throws IOException {
        out.close();
        if (Files.exists(file)) {
            Files.move(file, file.resolveSibling(file.getFileName() + ".1"), StandardCopyOption.REPLACE_EXISTING);
        }
        // A trace shows commands, and only its owner may read a temporary file.
        Path created = Files.createTempFile(file.toAbsolutePath().resolveSibling(""), "trace", null);
        out = Files.newOutputStream(Files.move(created, file, StandardCopyOption.REPLACE_EXISTING));
        written = 0;
    }

    @Override
    public synchronized boolean wantsState() {
        return isFull && !ended;
    }

    @Override
    public synchronized void started(Start start) {
        server = start.server();
        write(JsonTrace.lineOf(new Start(server, System.nanoTime(), start.state(), start.terms()), name), isFull);
        isFull = false;
    }

    @Override
    public void stepped(Step step) {
        stepped(step, List.of());
    }

    @Override
    public synchronized void stepped(Step step, List<PeerProgress> followers) {
        write(JsonTrace.lineOf(step.at(System.nanoTime()), followers, commands), isFull);
        isFull = written >= maxBytes;
    }

    @Override
    public synchronized void reached(Stage stage, LogEntry entry) {
        write(JsonTrace.lineOf(server, System.nanoTime(), stage, entry.position()), /* beginsFile= */ false);
    }

    private void write(String line, boolean beginsFile) {
        if (ended) {
            return;
        }
        try {
            if (beginsFile) {
                beginFile();
            }
            byte[] bytes = line.getBytes(UTF_8);
            out.write(bytes);
            written += bytes.length;
        } catch (IOException e) {
            ended = true;
            LOG.warn(
                    "cannot write the trace of server {} to {}, so it ends here: {}",
                    Long.toHexString(server),
                    file,
                    FileTrouble.reason(e));
        }
    }

    @Override
    public synchronized void close() throws IOException {
        ended = true;
        out.close();
    }
}
