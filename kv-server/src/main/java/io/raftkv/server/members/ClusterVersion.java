package io.raftkv.server.members;

/**
 * The kinds of requests that a member can apply, as a number that it announces. During a rolling upgrade, a log entry that only the
 * newer members know would stop the others. So a new kind of request needs a higher level, and may be proposed only after all members
 * have announced that. Every build that may run beside this one has {@link #OWN}.
 */
public final class ClusterVersion {

    /** The level of this release. A member of build 1814 refuses most requests while another has announced less. */
    public static final int OWN = 9;

    private ClusterVersion() {}
}
