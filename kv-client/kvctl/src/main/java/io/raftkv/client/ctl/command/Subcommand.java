package io.raftkv.client.ctl.command;

import io.raftkv.client.KvClient;
import io.raftkv.client.ctl.format.OutputFormat;
import java.io.PrintWriter;
import java.util.Objects;
import java.util.function.BiConsumer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** A command below {@code kvctl}. If it only has subcommands, it needs no action: picocli then asks for one of them. */
public abstract class Subcommand {
    /** The name under which the top command has its {@link GlobalOptions}. */
    public static final String GLOBAL_OPTIONS = "global";

    @Spec
    protected CommandSpec spec = CommandSpec.create();

    /** The options that all commands share, and the connections that these describe. */
    public final GlobalOptions kvctl() {
        return (GlobalOptions)
                Objects.requireNonNull(spec.root().mixins().get(GLOBAL_OPTIONS)).userObject();
    }

    /** For warnings and progress, which are not part of the result. */
    public final PrintWriter err() {
        return spec.commandLine().getErr();
    }

    /** An error that ends the command with exit status 2. */
    public final ParameterException badUsage(String message) {
        return new ParameterException(spec.commandLine(), message);
    }

    /** Connects, lets {@code request} print its result in the requested or else the simple format, and returns exit code 0. */
    public final int print(BiConsumer<KvClient, OutputFormat> request) {
        try (var client = kvctl().connect()) {
            request.accept(client, kvctl().format(WriteOut.SIMPLE));
        }
        return 0;
    }
}
