package io.raftkv.server.config;

import io.raftkv.common.FlagDuration;
import io.raftkv.common.command.SimilarWord;
import java.math.BigInteger;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The values of the server's flags. The command line takes precedence over {@link FlagDefaults}, and both over the
 * default of a flag. The command line is read by the rules of Go's flags, as etcd does: {@code --name=x}, {@code --name
 * x} and {@code -name x} are the same, and the last of several values is used.
 */
final class FlagValues {

    private static final Set<String> TRUE = Set.of("1", "t", "T", "true", "TRUE", "True");
    private static final Set<String> FALSE = Set.of("0", "f", "F", "false", "FALSE", "False");

    private final Map<String, String> commandLine;
    private final FlagDefaults defaults;

    private FlagValues(Map<String, String> commandLine, FlagDefaults defaults) {
        this.commandLine = commandLine;
        this.defaults = defaults;
    }

    /**
     * Reads the command line, and the configuration file if there is one.
     *
     * @param flags all flags, by name
     * @throws StartRefusedException if a flag is unknown or lacks its value, or the file cannot be read
     */
    static FlagValues of(List<String> arguments, Map<String, String> environment, Map<String, Flag> flags) {
        var commandLine = parse(arguments, flags);
        return new FlagValues(
                commandLine, FlagDefaults.of(commandLine.get(ServerFlags.CONFIG_FILE.name()), environment, flags));
    }

    private static Map<String, String> parse(List<String> arguments, Map<String, Flag> flags) {
        var values = new HashMap<String, String>();
        var remaining = arguments.listIterator();
        while (remaining.hasNext()) {
            var argument = remaining.next();
            if (!argument.startsWith("-")) {
                throw badUsage("unexpected argument '" + argument + "'");
            }
            var parts = argument.split("=", 2);
            var name = IgnoredFlags.currentName(parts[0].startsWith("--") ? parts[0] : "-" + parts[0]);
            var flag = flags.get(name);
            if (flag == null) {
                throw badUsage("unknown flag " + parts[0]
                        + SimilarWord.to(name, flags.keySet())
                                .map(similar -> ": did you mean " + similar + "?")
                                .orElse(""));
            }
            BinaryOperator<String> repeated =
                    (earlier, later) -> flag.kind() == Flag.Kind.LIST ? earlier + "," + later : later;
            if (parts.length == 2) {
                values.merge(name, parts[1], repeated);
                continue;
            }
            var next = remaining.hasNext() ? arguments.get(remaining.nextIndex()) : null;
            if (flag.kind() == Flag.Kind.SWITCH && (next == null || truth(next).isEmpty())) {
                values.put(name, "true");
            } else if (next == null || flags.containsKey(next.split("=", 2)[0])) {
                throw badUsage(name + " needs a value (" + flag.placeholder() + ")");
            } else {
                values.merge(name, remaining.next(), repeated);
            }
        }
        return values;
    }

    /** Whether the command line turns this switch on. */
    boolean isRequested(Flag flag) {
        return commandLine.containsKey(flag.name()) && isOn(flag);
    }

    /** The value of a flag that always has one. */
    String text(Flag flag) {
        var value = textOrNull(flag);
        if (value == null) {
            throw new IllegalArgumentException(flag.name() + " has no default");
        }
        return value;
    }

    /** Like {@link #text}, for a flag whose empty value etcd accepts, and which means nothing else. */
    String textUnlessEmpty(Flag flag) {
        return text(flag).isEmpty() ? Objects.requireNonNull(flag.defaultValue()) : text(flag);
    }

    /**
     * The value of a flag, or null if it is set nowhere and has no default. For a flag without a default, an empty value
     * is the same as none, as in etcd.
     */
    @Nullable
    String textOrNull(Flag flag) {
        var given = commandLine.get(flag.name());
        if (given == null) {
            given = defaults.value(flag);
        }
        return given == null || (given.isEmpty() && flag.defaultValue() == null) ? flag.defaultValue() : given;
    }

    int intNumber(Flag flag) {
        return (int) number(flag, Integer.SIZE);
    }

    long longNumber(Flag flag) {
        return number(flag, Long.SIZE);
    }

    private long number(Flag flag, int bits) {
        BigInteger number;
        try {
            number = new BigInteger(text(flag));
        } catch (NumberFormatException malformed) {
            throw expected("a whole number", flag, malformed);
        }
        if (number.bitLength() >= bits) {
            throw new StartRefusedException(flag.name() + " " + number + ": the number is too "
                    + (number.signum() < 0 ? "small" : "large") + "; see --help");
        }
        return number.longValue();
    }

    boolean isOn(Flag flag) {
        return truth(text(flag)).orElseThrow(() -> expected("true or false", flag, null));
    }

    Duration duration(Flag flag) {
        try {
            return FlagDuration.parse(text(flag));
        } catch (IllegalArgumentException malformed) {
            throw new StartRefusedException(flag.name() + " " + malformed.getMessage(), malformed);
        }
    }

    /** The value of a Boolean word; empty if it is none. */
    static Optional<Boolean> truth(String word) {
        return TRUE.contains(word) ? Optional.of(true) : FALSE.contains(word) ? Optional.of(false) : Optional.empty();
    }

    private StartRefusedException expected(String what, Flag flag, @Nullable Exception cause) {
        return new StartRefusedException(flag.name() + " '" + text(flag) + "': expected " + what, cause);
    }

    private static StartRefusedException badUsage(String what) {
        return new StartRefusedException(what + (what.endsWith("?") ? " " : "; ") + "see --help");
    }
}
