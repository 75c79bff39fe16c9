package io.raftkv.client.ctl;

import io.raftkv.common.EditDistance;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;

/**
 * Refuses empty flags and empty or misspelt variables. With them, a command would silently use another cluster, another keyspace,
 * another user, or no TLS.
 */
record TargetCheck(ParseResult parsed, Map<String, String> environment) {
    private static final String PREFIX = "RAFTKV_";

    /** The flags that have a variable, without their dashes. */
    private static final List<String> SETTINGS =
            List.of("endpoints", "keyspace", "cacert", "cert", "key", "user", "password");

    /** Two typos in a shorter name give another word, such as Kubernetes' {@code RAFTKV_PORT} for {@code RAFTKV_CERT}. */
    private static final int LONG_NAME = 8;

    /** Throws a {@link ParameterException} for the first mistake. */
    void run() {
        List.of("keyspace", "cacert", "cert", "key").forEach(this::requireNotEmpty);
        if (valueOf("cert") != null) {
            requireNotEmpty("user"); // the certificate's user would take its place
        }
        if ("".equals(flag("dest-keyspace"))) {
            throw refusal("--dest-keyspace is empty; give it a value, or omit it");
        }
        SETTINGS.stream().filter(setting -> valueOf(setting) == null).forEach(this::refuseSimilarVariable);
        if (valueOf("endpoints") == null
                && !environment.getOrDefault("ETCDCTL_ENDPOINTS", "").isEmpty()) {
            throw refusal(
                    "kvctl does not read ETCDCTL_ENDPOINTS, and would use 127.0.0.1:2379; set RAFTKV_ENDPOINTS or --endpoints");
        }
    }

    private void requireNotEmpty(String setting) {
        if ("".equals(valueOf(setting))) {
            throw refusal(
                    flag(setting) == null
                            ? variableOf(setting) + " is empty; give it a value, or unset it"
                            : "--" + setting + " is empty; give it a value, or omit it");
        }
    }

    private void refuseSimilarVariable(String setting) {
        String meant = variableOf(setting);
        int typos = setting.length() < LONG_NAME ? 1 : 2;
        for (String variable : new TreeSet<>(environment.keySet())) {
            if (EditDistance.between(variable.toUpperCase(Locale.ROOT), meant) <= typos
                    && SETTINGS.stream().map(TargetCheck::variableOf).noneMatch(variable::equals)) {
                throw refusal("environment variable " + variable + " is unknown: did you mean " + meant + "?");
            }
        }
    }

    private @Nullable String valueOf(String setting) {
        String given = flag(setting);
        return given == null ? environment.get(variableOf(setting)) : given;
    }

    /** The last value of a flag as it was typed, before or after any subcommand; null without the flag. */
    private @Nullable String flag(String name) {
        String value = null;
        for (var command = parsed; command != null; command = command.subcommand()) {
            var option = command.matchedOption("--" + name);
            if (option != null && !option.originalStringValues().isEmpty()) {
                value = option.originalStringValues().getLast();
            }
        }
        return value;
    }

    private static String variableOf(String setting) {
        return PREFIX + setting.toUpperCase(Locale.ROOT);
    }

    private ParameterException refusal(String message) {
        return new ParameterException(parsed.asCommandLineList().getLast(), message);
    }
}
