package io.raftkv.server.config;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/** The flags for keyspaces besides the first. */
final class KeyspaceFlags {

    static final Flag.Table FLAGS = new Flag.Table();

    private static final Flag URLS = FLAGS.repeatable(
            "--keyspace-urls",
            "NAME=URL,...",
            "URLs on which to accept the clients of one keyspace each, such as events=http://0.0.0.0:2479. May be"
                    + " repeated.");

    private static final Flag DOMAIN = FLAGS.text(
            "--keyspace-domain",
            "DOMAIN",
            "A host name below this domain selects a keyspace: with kv.example, clients of events.kv.example use the"
                    + " keyspace 'events'. The same on all members.");

    private static final Flag FAILURE_DOMAIN = FLAGS.text(
            "--failure-domain",
            "NAME",
            "The zone or rack of this machine. Two replicas of a keyspace are not placed in the same one.");

    private static final Flag REPLACE_AFTER = FLAGS.duration(
            "--replace-replicas-after",
            "10m",
            "How long a machine may be silent before its replicas of keyspaces are replaced on other machines.");

    private KeyspaceFlags() {}

    /**
     * The settings that result from these flags.
     *
     * @throws StartRefusedException if a value is invalid
     */
    static KeyspaceSettings settings(FlagValues values) {
        var urls = values.textOrNull(URLS);
        return new KeyspaceSettings(
                Objects.requireNonNullElse(values.textOrNull(FAILURE_DOMAIN), ""),
                values.duration(REPLACE_AFTER),
                Objects.requireNonNullElse(values.textOrNull(DOMAIN), ""),
                urls == null
                        ? List.of()
                        : Arrays.stream(urls.split(",", -1))
                                .map(KeyspaceFlags::port)
                                .toList());
    }

    private static KeyspaceSettings.Port port(String text) {
        var parts = text.strip().split("=", 2);
        if (parts.length < 2) {
            throw new StartRefusedException(
                    URLS.name() + " '" + text + "': expected NAME=URL, such as events=http://0.0.0.0:2479");
        }
        return new KeyspaceSettings.Port(parts[0], Url.parse(URLS.name(), parts[1]));
    }
}
