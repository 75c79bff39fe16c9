package io.raftkv.server.permissions;

import com.google.protobuf.ByteString;
import io.raftkv.client.proto.etcdserverpb.Compare;
import io.raftkv.client.proto.etcdserverpb.DeleteRangeRequest;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.RangeRequest;
import io.raftkv.client.proto.etcdserverpb.RequestOp;
import io.raftkv.client.proto.etcdserverpb.TxnRequest;
import io.raftkv.server.mvcc.Interval;
import io.raftkv.server.mvcc.Intervals;
import io.raftkv.server.mvcc.KvError;
import io.raftkv.server.mvcc.KvException;
import io.raftkv.server.mvcc.LeaseBounds;
import io.raftkv.server.proto.InternalRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a caller may do in a state. Each method throws a {@link KvException} if the caller may not do it.
 *
 * @param state the users and roles at the time at which the request is executed
 * @param leases the leases at that time
 * @param bounds what earlier checks have found out about those leases; null outside of the applier
 */
public record Access(
        AuthState state,
        Caller caller,
        AttachedKeys leases,
        @Nullable LeaseBounds bounds) {

    /** Finds the keys that are attached to a lease. */
    @FunctionalInterface
    public interface AttachedKeys {
        /** For requests that concern no leases. */
        AttachedKeys NONE = (lease, from) -> null;

        /** The first key of a lease that is not less than {@code from}, or null. */
        @Nullable
        ByteString first(long lease, ByteString from);
    }

    /** For requests that concern no leases. */
    public Access(AuthState state, Caller caller) {
        this(state, caller, AttachedKeys.NONE);
    }

    /** For requests that read a view. */
    public Access(AuthState state, Caller caller, AttachedKeys leases) {
        this(state, caller, leases, null);
    }

    /** Whether everything is permitted. */
    private boolean isUnlimited() {
        return !state.isEnabled() || caller.kind() == Caller.Kind.MEMBER;
    }

    /** Requires a user whose proof of identity is still valid. */
    public void requireUser() throws KvException {
        if (isUnlimited()) {
            return;
        }
        if (caller.kind() == Caller.Kind.CLIENT_WITH_INVALID_TOKEN) {
            throw new KvException(KvError.INVALID_AUTH_TOKEN);
        }
        if (caller.user().isEmpty()) {
            throw new KvException(KvError.USER_NAME_EMPTY);
        }
        if (!state.users().containsKey(caller.user())) {
            throw new KvException(KvError.PERMISSION_DENIED);
        }
        if (!state.recognizes(caller)) {
            throw new KvException(KvError.AUTH_REVISION_OLD);
        }
    }

    /** Requires the role that may do everything. */
    public void requireRoot() throws KvException {
        requireUser();
        require(isRoot());
    }

    /** Whether the caller may do everything. */
    public boolean isRoot() {
        return isUnlimited() || state.isRoot(caller.user());
    }

    /** Requires the right to read all keys of an interval. */
    public void requireRead(Interval interval) throws KvException {
        requireUser();
        require(isRoot() || state.permissionsOf(caller.user()).readable().containsAll(interval));
    }

    /** Requires the right to write all keys of an interval. */
    public void requireWrite(Interval interval) throws KvException {
        requireUser();
        require(isRoot() || state.permissionsOf(caller.user()).writable().containsAll(interval));
    }

    private static void require(boolean isPermitted) throws KvException {
        if (!isPermitted) {
            throw new KvException(KvError.PERMISSION_DENIED);
        }
    }

    /** Requires the right to write all keys of a lease, because the end of the lease deletes them. */
    public void requireWriteOfLease(long lease) throws KvException {
        requireUser();
        require(mayWriteLease(lease));
    }

    /** Whether the caller, who has passed {@link #requireUser}, may write all keys of a lease. */
    public boolean mayWriteLease(long lease) {
        return isRoot()
                || containsAllOf(lease, state.permissionsOf(caller.user()).writable());
    }

    /** Requires the right to read all keys of a lease. */
    public void requireReadOfLease(long lease) throws KvException {
        requireUser();
        require(isRoot()
                || containsAllOf(lease, state.permissionsOf(caller.user()).readable()));
    }

    /**
     * Whether the intervals contain all keys of a lease. Skips from interval to interval, because a lease can have a
     * million keys, and each put that attaches another one must check them.
     */
    private boolean containsAllOf(long lease, Intervals intervals) {
        if (bounds != null && bounds.isInside(lease, intervals)) {
            return true;
        }
        var key = leases.first(lease, ByteString.EMPTY);
        while (key != null) {
            var end = intervals.endAround(key);
            if (end == null) {
                return false;
            }
            key = end.equals(Interval.NO_END) ? null : leases.first(lease, end);
        }
        if (bounds != null) {
            bounds.foundInside(lease, intervals);
        }
        return true;
    }

    /** Requires the permissions for a request in the log. */
    public void require(InternalRequest request) throws KvException {
        if (isUnlimited()) {
            return;
        }
        switch (request.getRequestCase()) {
            case PUT -> require(request.getPut());
            case DELETE_RANGE -> require(request.getDeleteRange());
            case TXN -> require(request.getTxn());
            case GRANT_LEASE, OPEN_SESSION -> requireUser();
            case RENEW_LEASES -> requireUser(); // each lease is checked when it is renewed
            case REVOKE_LEASE -> requireWriteOfLease(request.getRevokeLease().getID());
            case COMPACTION,
                    ALARM,
                    CHANGE_CATALOG,
                    RETIRE_MEMBER,
                    AUTH_ENABLE,
                    AUTH_DISABLE,
                    USER_ADD,
                    USER_DELETE,
                    USER_CHANGE_PASSWORD,
                    USER_GRANT_ROLE,
                    USER_REVOKE_ROLE,
                    ROLE_ADD,
                    ROLE_DELETE,
                    ROLE_GRANT_PERMISSION,
                    ROLE_REVOKE_PERMISSION -> requireRoot();
            case MEMBER_ATTRIBUTES, CLAIM_MEMBER, JUDGE_LEASES, SET_TOKEN_KEY, COPY_AUTH, RAISE_REVISION ->
                require(false); // only members may propose these
            case SESSION_WRITE -> {
                // Its write is checked when it is executed.
            }
            case REQUEST_NOT_SET -> throw new IllegalArgumentException("the request is empty");
        }
    }

    /** Requires the permissions for a range. */
    public void require(RangeRequest request) throws KvException {
        requireRead(new Interval(request.getKey(), request.getRangeEnd()));
    }

    /** A put that attaches a lease also needs the right to write the lease's other keys, as in etcd. */
    private void require(PutRequest request) throws KvException {
        var key = new Interval(request.getKey(), ByteString.EMPTY);
        requireWrite(key);
        if (request.getPrevKv()) {
            requireRead(key);
        }
        if (request.getLease() != 0) {
            requireWriteOfLease(request.getLease());
        }
    }

    private void require(DeleteRangeRequest request) throws KvException {
        var keys = new Interval(request.getKey(), request.getRangeEnd());
        requireWrite(keys);
        if (request.getPrevKv()) {
            requireRead(keys);
        }
    }

    /**
     * Requires the permissions for both branches. Otherwise, the choice of the branch would reveal the result of a compare.
     */
    public void require(TxnRequest request) throws KvException {
        requireUser();
        for (Compare compare : request.getCompareList()) {
            requireRead(new Interval(compare.getKey(), compare.getRangeEnd()));
        }
        require(request.getSuccessList());
        require(request.getFailureList());
    }

    private void require(List<RequestOp> operations) throws KvException {
        for (RequestOp operation : operations) {
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> require(operation.getRequestRange());
                case REQUEST_PUT -> require(operation.getRequestPut());
                case REQUEST_DELETE_RANGE -> require(operation.getRequestDeleteRange());
                case REQUEST_TXN -> require(operation.getRequestTxn());
                case REQUEST_NOT_SET -> throw new KvException(KvError.KEY_NOT_FOUND);
            }
        }
    }
}
