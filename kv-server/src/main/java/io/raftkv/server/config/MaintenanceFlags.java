package io.raftkv.server.config;

import java.time.Duration;

/** The flags that limit the size of the data and check it for corruption. */
final class MaintenanceFlags {
    static final Flag.Table FLAGS = new Flag.Table();

    static final Flag QUOTA_BACKEND_BYTES = FLAGS.number(
            "--quota-backend-bytes",
            "N",
            0,
            "Size of a member's store, in bytes, at which the cluster raises the alarm NOSPACE and refuses to store more."
                    + " 0 means no limit but the free space of the disk.");
    static final Flag AUTO_COMPACTION_MODE = FLAGS.text(
            "--auto-compaction-mode",
            "MODE",
            "periodic",
            "'periodic': automatic compaction keeps the history of a period. 'revision': it keeps a number of revisions.");
    static final Flag AUTO_COMPACTION_RETENTION = FLAGS.text(
            "--auto-compaction-retention",
            "LENGTH",
            "0",
            "How much history automatic compaction keeps: hours, or a duration such as 5m; or the number of revisions. 0"
                    + " means no automatic compaction.");
    static final Flag CORRUPT_CHECK_TIME = FLAGS.duration(
            "--corrupt-check-time",
            "0s",
            "How often the leader compares the members' data, for example 12h; 0s means never. If a member differs, the"
                    + " cluster raises the alarm CORRUPT and refuses all writes. Each check reads the entire store.");
    static final Flag COMPACT_HASH_CHECK = FLAGS.off(
            "--compact-hash-check-enabled",
            "The same as --corrupt-check-time=12h, if that flag is not set. An etcd compares the data at each compaction.");
    static final Flag FEATURE_GATES = FLAGS.text(
            "--feature-gates",
            "NAME=BOOLEAN,...",
            "InitialCorruptCheck=true: compare this member's data with that of the others before accepting clients, and"
                    + " refuse to start if it differs. CompactHashCheck=true: the same as --compact-hash-check-enabled."
                    + " Other features of etcd are ignored.");
    static final Flag INITIAL_CORRUPT_CHECK =
            FLAGS.off("--initial-corrupt-check", "The same as --feature-gates=InitialCorruptCheck=true.");

    /** The shortest period of automatic compaction. */
    private static final Duration MIN_RETENTION = Duration.ofSeconds(1);

    /** How often data is compared if only {@link #COMPACT_HASH_CHECK} is set, because each check reads all of it. */
    private static final Duration DEFAULT_CHECK_TIME = Duration.ofHours(12);

    private final FlagValues values;
    private final FeatureGates gates;

    MaintenanceFlags(FlagValues values) {
        this.values = values;
        this.gates = FeatureGates.parse(FEATURE_GATES.name(), values.textOrNull(FEATURE_GATES));
    }

    /**
     * The settings that result from these flags.
     *
     * @throws StartRefusedException if a value is invalid
     */
    ServerConfig.Maintenance maintenance() {
        return new ServerConfig.Maintenance(
                values.longNumber(QUOTA_BACKEND_BYTES),
                retention(),
                corruptCheckTime(),
                gates.isOn("InitialCorruptCheck", values.isOn(INITIAL_CORRUPT_CHECK)));
    }

    private Duration corruptCheckTime() {
        var time = values.duration(CORRUPT_CHECK_TIME);
        return time.isZero() && gates.isOn("CompactHashCheck", values.isOn(COMPACT_HASH_CHECK))
                ? DEFAULT_CHECK_TIME
                : time;
    }

    private Retention retention() {
        var length = values.text(AUTO_COMPACTION_RETENTION);
        if (length.isEmpty()) {
            return Retention.EVERYTHING;
        }
        var mode = values.textUnlessEmpty(AUTO_COMPACTION_MODE);
        boolean isNumber = length.matches("\\d+");
        return switch (mode) {
            case "periodic" -> {
                var period = isNumber
                        ? Duration.ofHours(values.intNumber(AUTO_COMPACTION_RETENTION))
                        : values.duration(AUTO_COMPACTION_RETENTION);
                if (!period.isZero() && period.compareTo(MIN_RETENTION) < 0) {
                    throw new StartRefusedException(
                            AUTO_COMPACTION_RETENTION.name() + " " + length + ": must be at least 1s, or 0");
                }
                yield period.isZero() ? Retention.EVERYTHING : new Retention.Period(period);
            }
            case "revision" -> {
                long revisions = isNumber ? values.longNumber(AUTO_COMPACTION_RETENTION) : -1;
                if (revisions < 0) {
                    throw new StartRefusedException(AUTO_COMPACTION_RETENTION.name() + " '" + length
                            + "': expected a number of revisions, because --auto-compaction-mode is revision");
                }
                yield revisions == 0 ? Retention.EVERYTHING : new Retention.Revisions(revisions);
            }
            default ->
                throw new StartRefusedException(
                        AUTO_COMPACTION_MODE.name() + " '" + mode + "': expected 'periodic' or 'revision'");
        };
    }
}
