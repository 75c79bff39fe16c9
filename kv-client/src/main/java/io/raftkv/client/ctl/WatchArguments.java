package io.raftkv.client.ctl;

import com.google.protobuf.ByteString;
import io.raftkv.client.KeyRange;
import io.raftkv.client.Previous;
import io.raftkv.client.Watch;
import java.nio.charset.Charset;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The arguments of {@code watch}, on the command line and in interactive mode. */
@Command(name = "watch")
final class WatchArguments {
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec = CommandSpec.create();

    @Parameters(
            arity = "0..*",
            paramLabel = "KEY [RANGE_END] [-- COMMAND",
            description = "The key or range, and a program to run for each event.")
    private List<String> words = List.of();

    @Option(names = "--prefix", description = "Watch all keys that begin with KEY.")
    private boolean prefix;

    @Option(names = "--rev", paramLabel = "REVISION", description = "Begin with the events of this revision.")
    private long revision;

    @Option(names = "--prev-kv", description = "Print the pairs from before, too.")
    private boolean previous;

    /** Whether a key was given. */
    boolean hasKey() {
        return !words.isEmpty();
    }

    /** The words after {@code --}, unless the key is among them. */
    List<String> command() {
        return words.subList(keys(), words.size());
    }

    private int keys() {
        int keys = words.size()
                - TrailingCommand.size(spec.commandLine().getParseResult().originalArgs());
        return keys == 0 ? words.size() : keys;
    }

    /** The watch; the arguments are encoded in {@code charset}. */
    Watch watch(Charset charset) {
        int keys = keys();
        if (keys < 1 || keys > (prefix ? 1 : 2)) {
            throw new ParameterException(
                    spec.commandLine(),
                    keys < 1
                            ? "missing KEY"
                            : prefix
                                    ? "RANGE_END and --prefix cannot be combined; write -- before a command"
                                    : "more than KEY and RANGE_END; write -- before a command");
        }
        if (revision < 0) {
            throw new ParameterException(spec.commandLine(), "--rev must not be negative");
        }
        var key = ByteString.copyFrom(words.getFirst(), charset);
        var range = prefix
                ? KeyRange.prefix(key)
                : keys == 1 ? KeyRange.of(key) : KeyRange.between(key, ByteString.copyFrom(words.get(1), charset));
        return Watch.of(range).from(revision).previous(previous ? Previous.RETURNED : Previous.OMITTED);
    }
}
