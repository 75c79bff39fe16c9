package io.raftkv.client.ctl.diagnose;

/** The kinds of findings, the most urgent first. A cause comes before the problems that it leads to. */
public enum Problem {
    /** A certificate has expired or is not valid yet. */
    CERTIFICATE_INVALID(Severity.CRITICAL),
    /** A server was started with the data directory of another member. */
    WRONG_DIRECTORY(Severity.CRITICAL),
    /** A member has lost its data. */
    DATA_LOST(Severity.CRITICAL),
    /** A file of a member is damaged. */
    DATA_DAMAGED(Severity.CRITICAL),
    /** A server belongs to another cluster. */
    OTHER_CLUSTER(Severity.CRITICAL),
    /** A server has refused to start or has failed, for a reason that it names itself. */
    SERVER_FAILED(Severity.CRITICAL),
    /** Nothing could be examined. */
    NO_ANSWER(Severity.CRITICAL),
    /** Too few voters answer. */
    NO_MAJORITY(Severity.CRITICAL),
    /** The members have different keys. */
    DATA_DIFFERS(Severity.CRITICAL),
    /** A member refuses puts because of its disk. */
    DISK_FULL(Severity.CRITICAL),
    /** The cluster refuses writes because of an alarm. */
    ALARM(Severity.CRITICAL),
    /** A member runs, but cannot serve clients. */
    NO_LEADER(Severity.CRITICAL),
    /** A member refuses connections of other servers. */
    PEER_REFUSED(Severity.WARNING),
    /** A member or an endpoint does not answer. */
    MEMBER_DOWN(Severity.WARNING),
    /** A keyspace lacks replicas, or has not begun. */
    KEYSPACE_DEGRADED(Severity.WARNING),
    /** Several members have the same name. */
    DUPLICATE_NAME(Severity.WARNING),
    /** A clock differs from the others. */
    CLOCK(Severity.WARNING),
    /** One client makes most of the requests, and very many. */
    RUNAWAY_CLIENT(Severity.WARNING),
    /** A member needs long to force its log to disk. */
    SLOW_DISK(Severity.WARNING),
    /** Messages between members take long. */
    SLOW_NETWORK(Severity.WARNING),
    /** A member refuses requests because of its limits. */
    OVERLOAD(Severity.WARNING),
    /** A member does not keep up with the leader. */
    MEMBER_BEHIND(Severity.WARNING),
    /** The leader changes often. */
    LEADER_CHANGES(Severity.WARNING),
    /** A disk or a quota is almost used up. */
    LITTLE_SPACE(Severity.WARNING),
    /** A certificate expires soon. */
    CERTIFICATE_EXPIRES(Severity.WARNING),
    TLS_FILES_UNUSABLE(Severity.WARNING),
    /** The members run different versions. */
    VERSIONS_DIFFER(Severity.WARNING),
    /** A flag that should be equal on all members is not. */
    FLAGS_DIFFER(Severity.WARNING),
    /** There are so many watches or leases that a limit is near. */
    NEAR_LIMIT(Severity.WARNING),
    /** A server reports an error that has no kind of its own. */
    SERVER_ERROR(Severity.WARNING),
    /** Which data directory to recover from. */
    RECOVERY(Severity.NOTE),
    /** The state of a data directory. */
    DIRECTORY(Severity.NOTE),
    /** A backup has failed, or none has been sent. */
    BACKUP(Severity.NOTE),
    /** Who uses the cluster, and how much. */
    LOAD(Severity.NOTE),
    /** A check was not possible. */
    NOT_CHECKED(Severity.NOTE);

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

    Problem(Severity severity) {
        this.severity = severity;
    }

    /** How urgent this problem is. */
    public Severity severity() {
        return severity;
    }
}
