package io.raftkv.server.permissions;

import io.raftkv.server.proto.InternalRequest;

/**
 * Who makes a request.
 *
 * @param user the name of the user; empty for a client without one
 * @param revision the auth revision at which the user proved their identity
 * @param kind whether this is a client or a member
 */
public record Caller(String user, long revision, Kind kind) {

    /** The kinds of callers. */
    public enum Kind {
        CLIENT,
        /** A client whose token is invalid. Its requests are refused with that reason. */
        CLIENT_WITH_INVALID_TOKEN,
        /** A member of the cluster, which needs no permissions. */
        MEMBER
    }

    /** A client that has not given a user. */
    public static final Caller ANONYMOUS = new Caller("", 0, Kind.CLIENT);

    /** A client whose token is invalid. */
    public static final Caller UNRECOGNIZED = new Caller("", 0, Kind.CLIENT_WITH_INVALID_TOKEN);

    /** The member itself. */
    public static final Caller MEMBER = new Caller("", 0, Kind.MEMBER);

    private static final io.raftkv.server.proto.Caller LOGGED_MEMBER =
            io.raftkv.server.proto.Caller.newBuilder().setIsMember(true).build();

    /** A user who proved their identity at this auth revision. */
    public static Caller of(String user, long revision) {
        return new Caller(user, revision, Kind.CLIENT);
    }

    /** Whether this is {@link #ANONYMOUS}. */
    public boolean isAnonymous() {
        return kind == Kind.CLIENT && user.isEmpty() && revision == 0;
    }

    /** Who has made the request in a log entry. */
    public static Caller of(InternalRequest entry) {
        if (!entry.hasCaller()) {
            return isAlwaysChecked(entry) ? ANONYMOUS : MEMBER;
        }
        var logged = entry.getCaller();
        return logged.getIsMember() ? MEMBER : of(logged.getUser(), logged.getAuthRevision());
    }

    /**
     * Whether every release with users checks a request of this kind when it applies it. Earlier releases have logged
     * the other kinds without a caller and applied them unchecked, so a member that replays them must do the same.
     */
    public static boolean isAlwaysChecked(InternalRequest request) {
        return switch (request.getRequestCase()) {
            case MEMBER_ATTRIBUTES,
                    RETIRE_MEMBER,
                    CLAIM_MEMBER,
                    RENEW_LEASES,
                    JUDGE_LEASES,
                    OPEN_SESSION,
                    ALARM,
                    SET_TOKEN_KEY,
                    RAISE_REVISION,
                    CHANGE_CATALOG -> false;
            default -> true;
        };
    }

    /** The same request, with this caller. Costs nothing for the writes of a client without a user. */
    public InternalRequest sign(InternalRequest request) {
        if (kind == Kind.MEMBER) {
            return request.toBuilder().setCaller(LOGGED_MEMBER).build();
        }
        if (user.isEmpty() && isAlwaysChecked(request)) {
            return request;
        }
        var caller = io.raftkv.server.proto.Caller.newBuilder().setUser(user).setAuthRevision(revision);
        return request.toBuilder().setCaller(caller).build();
    }
}
