package io.raftkv.server.config;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A flag of the server, named as in etcd.
 *
 * @param name with leading dashes
 * @param placeholder stands for the value in the help text
 * @param defaultValue the value if the flag is set nowhere, or null if there is no default
 */
public record Flag(
        String name,
        Kind kind,
        String placeholder,
        @Nullable String defaultValue,
        String description) {

    /** What kind of value a flag takes. */
    enum Kind {
        TEXT,
        /** Texts separated by commas. If the command line repeats the flag, all of its values count. */
        LIST,
        NUMBER,
        /** A duration such as {@code 1h30m}. In the configuration file, a whole number means nanoseconds, as in etcd. */
        DURATION,
        /** True or false. Without a value, it is true. */
        SWITCH
    }

    /** Refuses the start if the value of a flag is less than 1. */
    static void requireAtLeastOne(String flag, long value) {
        if (value < 1) {
            throw new StartRefusedException(flag + " " + value + ": must be at least 1");
        }
    }

    /** Creates flags, and keeps them in the order of their declarations, which is that of the help text. */
    static final class Table {
        private final Map<String, Flag> byName = new LinkedHashMap<>();

        Map<String, Flag> byName() {
            return Collections.unmodifiableMap(byName);
        }

        void addAll(Table others) {
            byName.putAll(others.byName);
        }

        Flag add(Flag flag) {
            byName.put(flag.name(), flag);
            return flag;
        }

        /** A flag whose description says what happens without it. */
        Flag text(String name, String placeholder, String description) {
            return add(new Flag(name, Kind.TEXT, placeholder, null, description));
        }

        Flag text(String name, String placeholder, String defaultValue, String description) {
            return add(new Flag(name, Kind.TEXT, placeholder, defaultValue, withDefault(description, defaultValue)));
        }

        Flag repeatable(String name, String placeholder, String description) {
            return add(new Flag(name, Kind.LIST, placeholder, null, description));
        }

        Flag number(String name, String placeholder, long defaultValue, String description) {
            var value = Long.toString(defaultValue);
            return add(new Flag(name, Kind.NUMBER, placeholder, value, withDefault(description, value)));
        }

        Flag duration(String name, String defaultValue, String description) {
            return add(new Flag(name, Kind.DURATION, "DURATION", defaultValue, withDefault(description, defaultValue)));
        }

        /** A switch that is off by default. */
        Flag off(String name, String description) {
            return add(new Flag(name, Kind.SWITCH, "", "false", description));
        }

        /** A switch that is on by default, and needs a value to be turned off. */
        Flag on(String name, String description) {
            return add(new Flag(name, Kind.SWITCH, "BOOLEAN", "true", withDefault(description, "true")));
        }

        private static String withDefault(String description, String defaultValue) {
            return description + " Default: " + defaultValue;
        }
    }
}
