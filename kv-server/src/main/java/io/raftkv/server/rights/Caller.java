package io.raftkv.server.rights;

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
        /** A member of the cluster, which needs no rights. */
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

    /** The caller in a log entry. Entries of older releases have none, and their clients had no users. */
    public static Caller of(io.raftkv.server.proto.Caller logged) {
        return logged.getIsMember() ? MEMBER : of(logged.getUser(), logged.getAuthRevision());
    }

    /** The same request, with this caller. Costs nothing for a client without a user. */
    public InternalRequest sign(InternalRequest request) {
        if (kind == Kind.MEMBER) {
            return request.toBuilder().setCaller(LOGGED_MEMBER).build();
        }
        if (user.isEmpty()) {
            return request;
        }
        var caller = io.raftkv.server.proto.Caller.newBuilder().setUser(user).setAuthRevision(revision);
        return request.toBuilder().setCaller(caller).build();
    }
}
