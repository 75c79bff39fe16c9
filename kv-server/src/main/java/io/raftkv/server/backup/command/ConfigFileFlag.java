package io.raftkv.server.backup.command;

import io.raftkv.server.config.ServerCommand;
import io.raftkv.server.config.ServerConfig;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Lets a command take its settings from the configuration of a server. */
final class ConfigFileFlag {
    @Option(
            names = "--config-file",
            paramLabel = "FILE",
            description =
                    "The configuration file of the server, for its name, data directory, peer URL and certificates. Its"
                            + " initial-cluster is not used.")
    private @Nullable Path file;

    private @Nullable ServerConfig config;

    /** Empty without the flag. */
    Optional<ServerConfig> config() {
        if (file != null && config == null) {
            config = ServerCommand.parse(
                            List.of("--config-file=" + file), Map.of(), new PrintWriter(Writer.nullWriter()))
                    .orElse(null);
        }
        return Optional.ofNullable(config);
    }
}
