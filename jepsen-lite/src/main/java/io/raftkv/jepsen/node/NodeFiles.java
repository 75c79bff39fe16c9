package io.raftkv.jepsen.node;

import io.raftkv.jepsen.nemesis.Schedule;
import io.raftkv.jepsen.node.internal.Node;
import io.raftkv.jepsen.node.internal.ProtocolViolation;
import io.raftkv.jepsen.os.LoopDisks;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.process.HarnessException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The directories and logs of the nodes of one run. They are removed with the processes, also after Ctrl-C. */
final class NodeFiles implements AutoCloseable {

    /** How much of the end of a log is kept. */
    private static final int KEPT_BYTES = 4 << 20;

    private static final long MAX_LOG_BYTES = 1L << 30;

    private final List<String> command;
    private final List<Node> nodes;
    private final TempDirectory temp = TempDirectory.open("jepsen-nodes-");

    private final LoopDisks disks;

    NodeFiles(List<String> command, List<Node> nodes, Schedule schedule) {
        this.command = command.stream().map(NodeFiles::findable).toList();
        this.nodes = nodes;
        this.disks =
                LoopDisks.forSchedule(schedule, nodes.stream().map(Node::name).toList(), temp);
        temp.atEnd(() -> nodes.forEach(Node::abort));
    }

    /** See {@link LoopDisks#cutPower}. */
    boolean cutPower(Node node) {
        return disks.cutPower(temp.path().resolve(node.name()));
    }

    /**
     * A node runs in a directory of its own, so the files that its command names get their whole paths. A word without a dot or
     * a slash is taken for a program on the PATH or an argument, even if a file has that name.
     */
    private static String findable(String word) {
        try {
            boolean isFile = (word.contains("/") || word.contains(".")) && Files.exists(Path.of(word));
            return isFile ? Path.of(word).toAbsolutePath().toString() : word;
        } catch (InvalidPathException notAFile) {
            return word;
        }
    }

    /** The command that starts a node in its directory, with random numbers from {@code seed}. */
    ProcessBuilder command(Node node, long seed) {
        var own = temp.path().resolve(node.name()).toFile();
        if (!own.isDirectory() && !own.mkdir()) {
            throw new HarnessException("cannot create the directory " + own);
        }
        var builder = new ProcessBuilder(command)
                .directory(own)
                .redirectError(ProcessBuilder.Redirect.appendTo(log(node).toFile()));
        builder.environment().put("JEPSEN_LITE_TICKS", "1");
        builder.environment().put("JEPSEN_LITE_SEED", Long.toString(seed));
        return builder;
    }

    private Path log(Node node) {
        return temp.path().resolve(node.name() + ".log");
    }

    /** @throws ProtocolViolation if a log threatens to fill the disk */
    void checkLogs() {
        for (Node node : nodes) {
            if (log(node).toFile().length() > MAX_LOG_BYTES) {
                throw new ProtocolViolation(
                        node.name(), "flood", "floods standard error: more than " + (MAX_LOG_BYTES >> 30) + " GiB");
            }
        }
    }

    /** The end of what each node has printed to standard error, by name, unless that is nothing. */
    Map<String, String> logs() {
        var logs = new LinkedHashMap<String, String>();
        for (Node node : nodes) {
            long length = log(node).toFile().length();
            if (length > 0) {
                try (var file = Files.newInputStream(log(node))) {
                    file.skipNBytes(Math.max(0, length - KEPT_BYTES));
                    String mark = length > KEPT_BYTES
                            ? "[the tester has left out the first " + (length - KEPT_BYTES) + " bytes]\n"
                            : "";
                    logs.put(node.name(), mark + new String(file.readNBytes(KEPT_BYTES), StandardCharsets.UTF_8));
                } catch (IOException e) {
                    logs.put(node.name(), "the log cannot be read: " + e);
                }
            }
        }
        return logs;
    }

    @Override
    public void close() {
        temp.close();
        if (temp.wasShutDown()) {
            // The clean-up has ended the nodes, or the same signal has. That is not their fault.
            throw new HarnessException("the run was stopped");
        }
    }
}
