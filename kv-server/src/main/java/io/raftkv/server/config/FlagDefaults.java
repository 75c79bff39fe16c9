package io.raftkv.server.config;

import io.raftkv.common.command.SimilarWord;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The values of flags that are not on the command line. They come from the environment variable {@code RAFTKV_} plus
 * the flag's name in capitals, otherwise from etcd's variable {@code ETCD_}, otherwise from the configuration file, which
 * uses the same names as the command line.
 */
public final class FlagDefaults {

    private static final Logger LOG = LoggerFactory.getLogger(FlagDefaults.class);

    static final String ENVIRONMENT_PREFIX = "RAFTKV_";

    /** Existing containers and services are configured with these variables. */
    private static final String ETCD_PREFIX = "ETCD_";

    /** Earlier versions of etcd have this in the names of some flags, and so of their variables. */
    static final String EXPERIMENTAL = "EXPERIMENTAL_";

    private static final int DIGITS_BELOW_A_MILLISECOND = 6;

    private final Map<String, String> environment;
    private final Map<String, ConfigFile.Setting> file;

    private FlagDefaults(Map<String, String> environment, Map<String, ConfigFile.Setting> file) {
        this.environment = environment;
        this.file = file;
    }

    /**
     * Reads the configuration file, if there is one.
     *
     * @param configFile as on the command line; if null, the environment can name one
     * @param flags all flags, by name
     * @throws StartRefusedException if the file cannot be read or is not a flat list of values, or if the file or the
     *     environment sets an unknown flag
     */
    static FlagDefaults of(@Nullable String configFile, Map<String, String> environment, Map<String, Flag> flags) {
        var path = configFile == null || configFile.isEmpty()
                ? fromEnvironment(ServerFlags.CONFIG_FILE, environment)
                : configFile;
        var file =
                path == null || path.isEmpty() ? Map.<String, ConfigFile.Setting>of() : ConfigFile.read(Path.of(path));
        refuseUnknown(file.keySet(), flags.keySet());
        UnknownVariables.refuse(environment.keySet(), flags.keySet());
        reportEtcdVariables(environment, flags.keySet());
        return new FlagDefaults(environment, file);
    }

    /**
     * Logs which of etcd's variables are used, because they may be meant for an etcd on the same machine, and which are
     * ignored, because they may be misspelt. Omits their values, which may be passwords.
     */
    private static void reportEtcdVariables(Map<String, String> environment, Set<String> flags) {
        var byUse = environment.keySet().stream()
                .filter(variable -> variable.startsWith(ETCD_PREFIX)
                        && !environment.getOrDefault(variable, "").isEmpty())
                .filter(variable -> isFlag(variable, flags) || !UnknownVariables.isOfKubernetes(variable))
                .sorted()
                .collect(Collectors.partitioningBy(variable -> isFlag(variable, flags)));
        var used = byUse.getOrDefault(true, List.of());
        var unknown = byUse.getOrDefault(false, List.of());
        if (!used.isEmpty()) {
            LOG.info("using etcd's environment variables {}; RAFTKV_ variables and flags take precedence", used);
        }
        if (!unknown.isEmpty()) {
            LOG.warn("ignoring the environment variables {}, because they do not match any flag; see --help", unknown);
        }
    }

    /** Containers set {@code ETCD_VERSION} to the version of etcd that they contain. */
    private static boolean isFlag(String etcdVariable, Set<String> flags) {
        var flag = IgnoredFlags.currentName("--"
                + etcdVariable
                        .substring(ETCD_PREFIX.length())
                        .toLowerCase(Locale.ROOT)
                        .replace('_', '-'));
        return flags.contains(flag)
                && !flag.equals(ServerFlags.VERSION.name())
                && !flag.equals(ServerFlags.HELP.name());
    }

    private static void refuseUnknown(Set<String> flagsInFile, Set<String> known) {
        for (var flag : flagsInFile) {
            if (!known.contains(flag)) {
                var hint = SimilarWord.to(flag, known)
                        .map(similar -> ". Did you mean " + similar.substring(2) + "? See --help")
                        .orElse("; see --help");
                throw new StartRefusedException(ServerFlags.CONFIG_FILE.name() + " contains '" + flag.substring(2)
                        + "', which does not match any flag" + hint);
            }
        }
    }

    /**
     * The value that the environment or the file gives to a flag, or null.
     *
     * @throws StartRefusedException if a variable of etcd contradicts the file about TLS or users. etcd ignores its
     *     variables if it has a file, so a forgotten one could weaken this server without notice
     */
    @Nullable
    String value(Flag flag) {
        var fromEnvironment = fromEnvironment(flag, environment);
        if (fromEnvironment == null) {
            return fromFile(flag);
        }
        if (ServerFlags.isForSecurity(flag) && !environment.containsKey(variableOf(flag.name()))) {
            var fromFile = fromFile(flag);
            if (fromFile != null && !fromFile.isEmpty() && !meaning(fromFile).equals(meaning(fromEnvironment))) {
                throw new StartRefusedException(ETCD_PREFIX + inCapitals(flag.name()) + " contradicts "
                        + ServerFlags.CONFIG_FILE.name() + ": unset it, or override the file with "
                        + variableOf(flag.name()));
            }
        }
        return fromEnvironment;
    }

    private static String meaning(String value) {
        return FlagValues.truth(value).map(String::valueOf).orElse(value);
    }

    private @Nullable String fromFile(Flag flag) {
        var setting = file.get(flag.name());
        if (setting == null) {
            return null;
        }
        return switch (flag.kind()) {
            case TEXT, LIST -> setting.text();
            case NUMBER, SWITCH -> setting.data();
            case DURATION -> duration(flag, setting);
        };
    }

    /** As in etcd, a whole number in the file is in nanoseconds. A small one was certainly meant in another unit. */
    private static String duration(Flag flag, ConfigFile.Setting setting) {
        var number = setting.data();
        if (!number.matches("\\d+") || number.matches("0+")) {
            return setting.text();
        }
        if (number.length() <= DIGITS_BELOW_A_MILLISECOND) {
            throw new StartRefusedException(ServerFlags.CONFIG_FILE.name() + " contains '"
                    + flag.name().substring(2) + ": " + setting.text()
                    + "', which is in nanoseconds, as in etcd: write a unit, such as " + number + "s");
        }
        return number + "ns";
    }

    /** As in etcd, an empty variable of etcd's is the same as none. */
    private static @Nullable String fromEnvironment(Flag flag, Map<String, String> environment) {
        var name = inCapitals(flag.name());
        for (var prefix : List.of(ENVIRONMENT_PREFIX, ETCD_PREFIX)) {
            for (var variable : List.of(prefix + name, prefix + EXPERIMENTAL + name)) {
                var value = environment.get(variable);
                if (value != null && (prefix.equals(ENVIRONMENT_PREFIX) || !value.isEmpty())) {
                    return value;
                }
            }
        }
        return null;
    }

    /** {@code --max-txn-ops} is {@code RAFTKV_MAX_TXN_OPS}. */
    static String variableOf(String flag) {
        return ENVIRONMENT_PREFIX + inCapitals(flag);
    }

    private static String inCapitals(String flag) {
        return flag.substring(2).toUpperCase(Locale.ROOT).replace('-', '_');
    }
}
