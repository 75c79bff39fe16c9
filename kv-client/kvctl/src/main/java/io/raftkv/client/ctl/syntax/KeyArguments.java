package io.raftkv.client.ctl.syntax;

import com.google.protobuf.ByteString;
import io.raftkv.client.KeyRange;
import java.nio.charset.Charset;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** A key or a range of keys, the common arguments of {@code get} and {@code del}. */
public final class KeyArguments {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Parameters(index = "0", paramLabel = "KEY", description = "The key, or the first key of a range.")
    private String key = "";

    @Parameters(index = "1", arity = "0..1", paramLabel = "RANGE_END", description = "The end of the range, exclusive.")
    private @Nullable String end;

    @Option(names = "--prefix", description = "Select all keys that begin with KEY.")
    private boolean prefix;

    @Option(names = "--from-key", description = "Select all keys greater than or equal to KEY.")
    private boolean fromKey;

    /** The range; the arguments are encoded in {@code charset}. */
    public KeyRange range(Charset charset) {
        return range(key, end, prefix, fromKey, charset, spec.commandLine());
    }

    /**
     * The range that these arguments select.
     *
     * @param end the exclusive end, or null
     * @param prefix whether all keys that begin with {@code key} are selected
     * @param fromKey whether all keys from {@code key} on are selected
     * @throws ParameterException if more than one of these three is given
     */
    public static KeyRange range(
            String key, @Nullable String end, boolean prefix, boolean fromKey, Charset charset, CommandLine command) {
        ByteString first = ByteString.copyFrom(key, charset);
        int ways = (prefix ? 1 : 0) + (fromKey ? 1 : 0) + (end != null ? 1 : 0);
        if (ways > 1) {
            throw new ParameterException(command, "RANGE_END, --prefix and --from-key cannot be combined");
        }
        if (prefix) {
            return KeyRange.prefix(first);
        }
        if (fromKey) {
            return KeyRange.from(first);
        }
        return end == null ? KeyRange.of(first) : KeyRange.between(first, ByteString.copyFrom(end, charset));
    }
}
