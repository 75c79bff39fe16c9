package io.raftkv.client.ctl.syntax;

import com.google.protobuf.ByteString;
import io.raftkv.client.Previous;
import io.raftkv.client.Put;
import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The arguments of {@code put}, on the command line and in a transaction. */
@Command(name = "put")
public final class PutArguments {
    @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
    private String key = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "VALUE",
            description =
                    "The value, read from standard input if it is - or missing. Write -- before a value that begins with -")
    private @Nullable String value;

    @Option(names = "--prev-kv", description = "Print the replaced pair.")
    private boolean previous;

    @Option(
            names = "--lease",
            paramLabel = "ID",
            converter = LeaseId.class,
            description = "Attach the key to this lease, a hexadecimal number as 'lease grant' prints it.")
    private long lease;

    @Option(names = "--ignore-value", description = "Keep the key's present value.")
    private boolean keepsValue;

    @Option(names = "--ignore-lease", description = "Keep the key's present lease.")
    private boolean keepsLease;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    /** The value as typed, or null if it must be read from standard input. */
    @Nullable
    public String value() {
        return keepsValue && value == null ? "" : "-".equals(value) ? null : value;
    }

    public Put put(ByteString value, Charset charset) {
        if (keepsValue && !value.isEmpty()) {
            throw new ParameterException(spec.commandLine(), "VALUE and --ignore-value cannot be combined");
        }
        if (keepsLease && lease != 0) {
            throw new ParameterException(spec.commandLine(), "--lease and --ignore-lease cannot be combined");
        }
        return Put.of(ByteString.copyFrom(key, charset), value)
                .lease(lease)
                .previous(previous ? Previous.RETURNED : Previous.OMITTED)
                .keeping(kept());
    }

    private Put.Kept kept() {
        if (keepsValue) {
            return keepsLease ? Put.Kept.BOTH : Put.Kept.VALUE;
        }
        return keepsLease ? Put.Kept.LEASE : Put.Kept.NOTHING;
    }
}
