package io.raftkv.client.internal;

/** The kinds of findings, the most urgent first. A cause comes before the problems that it leads to. */
public enum Problem {
    /** A certificate has expired or is not valid yet. */
    CERTIFICATE_INVALID(Severity.CRITICAL, "kv-server/docs/tls.md#renew-certificates"),
    /** A server was started with the data directory of another member. */
    WRONG_DIRECTORY(Severity.CRITICAL, "kv-server/docs/troubleshooting.md#wrong-directory-or-duplicate-name"),
    /** The cluster has lost acknowledged writes, which one member still has. */
    WRITES_LOST(Severity.CRITICAL, "kv-server/docs/split-brain.md#a-rolled-back-disk"),
    /** A member has lost its data. */
    DATA_LOST(Severity.CRITICAL, "kv-server/docs/replace-member.md#a-damaged-member"),
    /** A file of a member is damaged. */
    DATA_DAMAGED(Severity.CRITICAL, "kv-server/docs/replace-member.md#a-damaged-member"),
    /** A server belongs to another cluster. */
    OTHER_CLUSTER(Severity.CRITICAL, "kv-server/docs/split-brain.md#split-brain-after-data-loss"),
    /** A server has refused to start or has failed, for a reason that it names itself. */
    SERVER_FAILED(Severity.CRITICAL, "kv-server/docs/troubleshooting.md#a-server-that-does-not-answer"),
    /** Nothing could be examined. */
    NO_ANSWER(Severity.CRITICAL, "kv-server/docs/troubleshooting.md#a-server-that-does-not-answer"),
    /** Too few voters answer. */
    NO_MAJORITY(Severity.CRITICAL, "kv-server/docs/recovery.md#quorum-lost"),
    /** The members have different keys. */
    DATA_DIFFERS(Severity.CRITICAL, "kv-server/docs/troubleshooting.md#corruption-checks"),
    /** A member refuses puts because of its disk. */
    DISK_FULL(Severity.CRITICAL, "kv-server/docs/disk-full.md#a-full-disk"),
    /** The cluster refuses writes because of an alarm. */
    ALARM(Severity.CRITICAL, "kv-server/docs/troubleshooting.md#alarms"),
    /** A member runs, but cannot serve clients. */
    NO_LEADER(Severity.CRITICAL, "kv-server/docs/troubleshooting.md#no-leader"),
    /** A member refuses connections of other servers. */
    PEER_REFUSED(Severity.WARNING, "kv-server/docs/troubleshooting.md#no-leader"),
    /** A member or an endpoint does not answer. */
    MEMBER_DOWN(Severity.WARNING, "kv-server/docs/troubleshooting.md#a-server-that-does-not-answer"),
    /** A keyspace lacks replicas, or has not begun. */
    KEYSPACE_DEGRADED(Severity.WARNING, "kv-server/docs/keyspaces-operation.md#conditions"),
    /** Several members have the same name. */
    DUPLICATE_NAME(Severity.WARNING, "kv-server/docs/troubleshooting.md#wrong-directory-or-duplicate-name"),
    /** A clock differs from the others. */
    CLOCK(Severity.WARNING, "kv-server/docs/troubleshooting.md#clocks-or-flags-differ"),
    /** One client makes most of the requests, and very many. */
    RUNAWAY_CLIENT(Severity.WARNING, "kv-server/docs/limits.md#overload"),
    /** A member needs more than 100 ms for most fsyncs of its log, or one does not end. */
    SLOW_DISK(Severity.WARNING, "kv-server/docs/troubleshooting.md#slow-fsync"),
    /** Most round trips between two members take more than 200 ms. */
    SLOW_NETWORK(Severity.WARNING, "kv-server/docs/sizing.md#timeouts"),
    /** A member refuses requests because of its limits. */
    OVERLOAD(Severity.WARNING, "kv-server/docs/limits.md#overload"),
    /** A member does not keep up with the leader. */
    MEMBER_BEHIND(Severity.WARNING, "kv-server/docs/troubleshooting.md#a-member-lags-behind"),
    /** The leader has changed more than five times, at more than three times an hour. */
    LEADER_CHANGES(Severity.WARNING, "kv-server/docs/sizing.md#timeouts"),
    /** A disk has less than 1 GB and 10 % free, or more than 80 % of a quota is used. */
    LITTLE_SPACE(Severity.WARNING, "kv-server/docs/disk-full.md#a-full-disk"),
    /** A certificate expires soon. */
    CERTIFICATE_EXPIRES(Severity.WARNING, "kv-server/docs/tls.md#renew-certificates"),
    /** A server would not work after a restart with its present TLS files. */
    TLS_FILES_UNUSABLE(Severity.WARNING, "kv-server/docs/tls.md#renew-certificates"),
    /** The members run different versions. */
    VERSIONS_DIFFER(Severity.WARNING, "kv-server/docs/upgrade.md#3-continue-with-the-next-machine"),
    /** A flag that should be equal on all members is not. */
    FLAGS_DIFFER(Severity.WARNING, "kv-server/docs/troubleshooting.md#clocks-or-flags-differ"),
    /** There are so many connections, streams, watches or leases that a limit is near. */
    NEAR_LIMIT(Severity.WARNING, "kv-server/docs/limits.md#requests-and-connections"),
    /** A server reports an error that has no kind of its own, such as one instead of its metrics. */
    SERVER_ERROR(Severity.WARNING, "kv-server/docs/troubleshooting.md#a-server-that-does-not-answer"),
    /** Which data directory to recover from. */
    RECOVERY(Severity.NOTE, "kv-server/docs/recovery.md#quorum-lost"),
    /** The state of a data directory. */
    DIRECTORY(Severity.NOTE, "kv-client/docs/diagnose.md#logs-and-data-directories"),
    /** A backup has failed, or none has been sent. */
    BACKUP(Severity.NOTE, "kv-server/docs/backup.md#a-backup-has-failed"),
    /** Who uses the cluster, and how much. */
    LOAD(Severity.NOTE, "kv-server/docs/limits.md#overload"),
    /** A check was not possible. */
    NOT_CHECKED(Severity.NOTE, "kv-client/docs/diagnose.md#limitations");

    /** How urgent a problem is. */
    public enum Severity {
        /** Requests fail, or data is at risk. */
        CRITICAL,
        /** The cluster works, but needs attention. */
        WARNING,
        /** Nothing is wrong. */
        NOTE
    }

    private final Severity severity;
    private final String runbook;

    Problem(Severity severity, String runbook) {
        this.severity = severity;
        this.runbook = runbook;
    }

    /** How urgent this problem is. */
    public Severity severity() {
        return severity;
    }

    /** The section of the manual to follow, as {@code PAGE#HEADING} relative to the clone or the unpacked archive. */
    public String runbook() {
        return runbook;
    }
}
