package io.raftkv.jepsen.os;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * How a process is started.
 *
 * @param environment variables in addition to those of the tester
 * @param isWrapped whether the command begins with programs that enter a namespace, of which {@code timeout} is the last to wait
 */
public record Launch(List<String> command, Map<String, String> environment, Path directory, boolean isWrapped) {

    /** In the tester's directory. */
    public static Launch of(List<String> command, Map<String, String> environment) {
        return new Launch(command, environment, Path.of("").toAbsolutePath(), false);
    }

    /**
     * The same process in a session of its own, if the system has {@code setsid}. No signal to the tester's process group reaches it
     * there. Linux also divides the processors among sessions first, so on a busy machine it need not share the tester's part.
     */
    public Launch inOwnSession() {
        if (isWrapped || !Shell.knows("setsid")) {
            return this;
        }
        var words = Stream.concat(Stream.of("setsid"), command.stream()).toList();
        return new Launch(words, environment, directory, false);
    }

    /** A builder without the variables that would configure a server behind the tester's back. */
    public ProcessBuilder builder() {
        var builder = new ProcessBuilder(command).directory(directory.toFile());
        builder.environment()
                .keySet()
                .removeIf(name -> name.startsWith("RAFTKV_")
                        || name.startsWith("ETCD_")
                        || name.equals("JAVA_TOOL_OPTIONS")
                        || name.equals("JDK_JAVA_OPTIONS"));
        builder.environment().putAll(environment);
        return builder;
    }
}
