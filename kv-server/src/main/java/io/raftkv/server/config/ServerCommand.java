package io.raftkv.server.config;

import io.raftkv.common.command.BadUsage;
import io.raftkv.server.observe.Version;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Creates a {@link ServerConfig} from the command line, the environment and the configuration file. */
public final class ServerCommand {

    private ServerCommand() {}

    /**
     * Parses all three.
     *
     * @param out where help or version are printed if requested
     * @return empty if help or version were requested, because there is no server to start then
     * @throws StartRefusedException if a setting is invalid; the message says why, in one line
     */
    public static Optional<ServerConfig> parse(
            List<String> arguments, Map<String, String> environment, PrintWriter out) {
        requireUtf8(arguments);
        var flags = new HashMap<>(IgnoredFlags.ALL);
        flags.putAll(ServerFlags.ALL);
        var values = FlagValues.of(arguments, environment, flags);
        if (values.isRequested(ServerFlags.HELP)) {
            ServerHelp.print(out);
            return Optional.empty();
        }
        if (values.isRequested(ServerFlags.VERSION)) {
            List.of(new Version().getVersion()).forEach(out::println);
            out.flush();
            return Optional.empty();
        }
        IgnoredFlags.report(values);
        return Optional.of(new ServerFlags(values).toConfig());
    }

    private static void requireUtf8(List<String> arguments) {
        try {
            BadUsage.requireUtf8(arguments);
        } catch (IllegalArgumentException notUtf8) {
            throw new StartRefusedException(String.valueOf(notUtf8.getMessage()), notUtf8);
        }
    }

    /**
     * The server's help text. Picocli lays it out but does not parse the command line, which would take a fifth of the
     * processor time of a start.
     */
    static final class ServerHelp {

        private ServerHelp() {}

        static void print(PrintWriter out) {
            new CommandLine(command()).usage(out);
        }

        private static CommandSpec command() {
            var command = CommandSpec.create().name("kv-server");
            command.usageMessage()
                    .description("One server of a replicated key-value store with etcd's v3 API.")
                    .sortOptions(false)
                    .autoWidth(true)
                    .footer(
                            "",
                            "Each flag can also be set as an environment variable RAFTKV_<FLAG_IN_CAPITALS>, or by name in"
                                    + " the YAML file given by --config-file. The command line takes precedence over the"
                                    + " environment, and both over the file.",
                            "",
                            "Exit status: 0 stopped on request; 1 failed while running, such as a broken disk; 2 refused to"
                                    + " start: invalid usage or configuration, a port in use, or a data directory that is"
                                    + " locked, not writable, damaged or another member's; 3 out of memory; 4 this member"
                                    + " was removed from the cluster.");
            ServerFlags.ALL.values().forEach(flag -> command.addOption(option(flag)));
            return command;
        }

        private static OptionSpec option(Flag flag) {
            var option = OptionSpec.builder(flag.name()).description(flag.description());
            if (!flag.placeholder().isEmpty()) {
                option.paramLabel(flag.placeholder()).arity(flag.kind() == Flag.Kind.SWITCH ? "0..1" : "1");
            }
            return option.build();
        }
    }
}
