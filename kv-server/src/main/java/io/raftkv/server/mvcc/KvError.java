package io.raftkv.server.mvcc;

/**
 * The errors of the key-value API. The texts are part of the contract, because clients compare them literally. Do not
 * change the names either, because the store records the name of the error that a session's write received.
 */
public enum KvError {
    KEY_NOT_PROVIDED("INVALID_ARGUMENT", "etcdserver: key is not provided"),
    KEY_NOT_FOUND("INVALID_ARGUMENT", "etcdserver: key not found"),
    VALUE_PROVIDED("INVALID_ARGUMENT", "etcdserver: value is provided"),
    LEASE_PROVIDED("INVALID_ARGUMENT", "etcdserver: lease is provided"),
    TOO_MANY_OPERATIONS("INVALID_ARGUMENT", "etcdserver: too many operations in txn request"),
    DUPLICATE_KEY("INVALID_ARGUMENT", "etcdserver: duplicate key given in txn request"),
    INVALID_SORT_OPTION("INVALID_ARGUMENT", "etcdserver: invalid sort option"),
    SORTED_STREAM("UNIMPLEMENTED", "RangeStream does not support custom sort orders"),
    FILTERED_STREAM("UNIMPLEMENTED", "RangeStream does not support revision filters"),
    REQUEST_TOO_LARGE("INVALID_ARGUMENT", "etcdserver: request is too large"),
    DELETION_TOO_LARGE(
            "INVALID_ARGUMENT",
            "etcdserver: too many keys to delete at once; delete smaller ranges, or give the members more memory"),
    LEASE_TOO_LARGE(
            "INVALID_ARGUMENT",
            "etcdserver: the lease has as many keys as a member can delete at once; use another lease"),
    COPY_TOO_LARGE(
            "INVALID_ARGUMENT",
            "etcdserver: the puts with ignore_value would copy too much at once; use smaller transactions"),
    TOO_MANY_HUGE_KEYS(
            "INVALID_ARGUMENT",
            "etcdserver: the member has no memory for more keys above 16 KiB; use shorter keys, or delete some, compact and defragment"),
    ANSWER_TOO_LARGE(
            "RESOURCE_EXHAUSTED",
            "etcdserver: the response is too large, or too many large responses are being sent; read less at a time,"
                    + " with a limit"),
    DONE_BUT_ANSWER_TOO_LARGE(
            "UNKNOWN",
            "etcdserver: the request was executed, but its response is too large to send; read in pages, with a limit"),
    LEASE_EXISTS("FAILED_PRECONDITION", "etcdserver: lease already exists"),
    LEASE_TTL_TOO_LARGE("OUT_OF_RANGE", "etcdserver: too large lease TTL"),
    TOO_MANY_LEASES(
            "RESOURCE_EXHAUSTED", "etcdserver: too many leases; revoke some, or attach more keys to each of them"),
    LEASE_NOT_FOUND("NOT_FOUND", "etcdserver: requested lease not found"),
    SESSION_EXPIRED("UNKNOWN", "mutex: session is expired"),
    NOT_ELECTED("UNKNOWN", "election: not leader"),
    NO_LEADER_KEY("UNKNOWN", "\"leader\" field must be provided"),
    NOBODY_ELECTED("UNKNOWN", "election: no leader"),
    SESSION_UNKNOWN(
            "NOT_FOUND",
            "raft-kv: unknown session; it may have ended because many other sessions were in use; open a new one"),
    WRITE_ABANDONED("OUT_OF_RANGE", "raft-kv: the client of this session no longer waits for this write"),
    SESSION_TOO_BUSY(
            "RESOURCE_EXHAUSTED", "raft-kv: too many unanswered writes in this session; wait for some of the answers"),
    SESSION_CANNOT_READ(
            "INVALID_ARGUMENT",
            "raft-kv: a session accepts only puts, deletions and transactions of puts, all without prev_kv"),
    ROOT_USER_MISSING("FAILED_PRECONDITION", "etcdserver: root user does not exist"),
    ROOT_ROLE_MISSING("FAILED_PRECONDITION", "etcdserver: root user does not have root role"),
    USER_EXISTS("FAILED_PRECONDITION", "etcdserver: user name already exists"),
    USER_NAME_EMPTY("INVALID_ARGUMENT", "etcdserver: user name is empty"),
    USER_NOT_FOUND("FAILED_PRECONDITION", "etcdserver: user name not found"),
    ROLE_EXISTS("FAILED_PRECONDITION", "etcdserver: role name already exists"),
    ROLE_NAME_EMPTY("INVALID_ARGUMENT", "etcdserver: role name is empty"),
    ROLE_NOT_FOUND("FAILED_PRECONDITION", "etcdserver: role name not found"),
    ROLE_NOT_GRANTED("FAILED_PRECONDITION", "etcdserver: role is not granted to the user"),
    PERMISSION_NOT_GIVEN("INVALID_ARGUMENT", "etcdserver: permission not given"),
    PERMISSION_NOT_GRANTED("FAILED_PRECONDITION", "etcdserver: permission is not granted to the role"),
    PERMISSION_DENIED("PERMISSION_DENIED", "etcdserver: permission denied"),
    INVALID_AUTH_MANAGEMENT("INVALID_ARGUMENT", "etcdserver: invalid auth management"),
    INVALID_AUTH_TOKEN("UNAUTHENTICATED", "etcdserver: invalid auth token"),
    AUTH_REVISION_OLD("INVALID_ARGUMENT", "etcdserver: revision of auth store is old"),
    AUTH_NOT_ENABLED("FAILED_PRECONDITION", "etcdserver: authentication is not enabled"),
    AUTHENTICATION_FAILED("INVALID_ARGUMENT", "etcdserver: authentication failed, invalid user ID or password"),
    PASSWORD_TOO_LONG("INVALID_ARGUMENT", "etcdserver: the password is longer than 72 bytes"),
    TOO_MANY_REQUESTS("RESOURCE_EXHAUSTED", "etcdserver: too many requests"),
    CANNOT_SIGN_TOKENS(
            "FAILED_PRECONDITION",
            "etcdserver: this member has only a public key for tokens; get a token from the program that has the private"
                    + " one"),
    TOO_MANY_WATCHES("RESOURCE_EXHAUSTED", "etcdserver: too many watches on this member; use another one"),
    TOO_MANY_WATCHES_OF_CLIENT(
            "RESOURCE_EXHAUSTED", "etcdserver: too many watches on this connection; cancel some, or open another one"),
    NO_SPACE("RESOURCE_EXHAUSTED", "etcdserver: mvcc: database space exceeded"),
    NO_SPACE_FOR_DELETION(
            "RESOURCE_EXHAUSTED",
            "etcdserver: the disk is too full for this deletion; compact the history, then delete smaller ranges"),
    COMPACTED_BUT_NO_SPACE(
            "RESOURCE_EXHAUSTED",
            "etcdserver: the request was executed, so the history is compacted, but the disk is too full to free its space yet;"
                    + " let backups end, or delete other files there, then run defrag"),
    CORRUPT("DATA_LOSS", "etcdserver: corrupt cluster"),
    /** Clients try another endpoint after this code. */
    CORRUPT_MEMBER(
            "UNAVAILABLE",
            "etcdserver: corrupt cluster; the data of this member is wrong, so use another one, and replace it"),
    COMPACTED("OUT_OF_RANGE", "etcdserver: mvcc: required revision has been compacted"),
    FUTURE_REVISION("OUT_OF_RANGE", "etcdserver: mvcc: required revision is a future revision");

    private final String statusCode;
    private final String text;

    KvError(String statusCode, String text) {
        this.statusCode = statusCode;
        this.text = text;
    }

    /** The name of the gRPC status code for this error. */
    public String statusCode() {
        return statusCode;
    }

    /** The text that clients know. */
    public String text() {
        return text;
    }
}
