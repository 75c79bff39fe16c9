package io.raftkv.client.ctl.format;

import io.raftkv.client.AlarmList;
import io.raftkv.client.AuthStatus;
import io.raftkv.client.DeleteResult;
import io.raftkv.client.GetResult;
import io.raftkv.client.Header;
import io.raftkv.client.LeaseGrantResult;
import io.raftkv.client.LeaseKeepAliveResult;
import io.raftkv.client.LeaseListResult;
import io.raftkv.client.LeaseRevokeResult;
import io.raftkv.client.LeaseTimeToLiveResult;
import io.raftkv.client.MemberAddResult;
import io.raftkv.client.MemberList;
import io.raftkv.client.Names;
import io.raftkv.client.OpResult;
import io.raftkv.client.Permissions;
import io.raftkv.client.PutResult;
import io.raftkv.client.TxnResult;
import io.raftkv.client.WatchEvents;
import java.util.List;

/** Prints results. */
public interface OutputFormat {

    /** Which part of the result to print. */
    enum Shown {
        PAIRS,
        VALUES,
        COUNT
    }

    /** Which columns a table or a line about a server has. */
    enum Columns {
        MAIN,
        /** Those of etcdctl 3.7. */
        ALL
    }

    default void get(GetResult result, Shown shown) {
        get(List.of(result), shown);
    }

    /**
     * Prints the pages as one result, and holds only one of them at a time.
     *
     * @param pages as {@link io.raftkv.client.KvClient#getInPages} returns them; may be iterated twice
     */
    void get(Iterable<GetResult> pages, Shown shown);

    void put(PutResult result);

    void delete(DeleteResult result);

    void txn(TxnResult result);

    /** The result of one operation of a transaction. */
    default void result(OpResult result) {
        switch (result) {
            case GetResult get -> get(get, Shown.PAIRS);
            case PutResult put -> put(put);
            case DeleteResult delete -> delete(delete);
            case TxnResult txn -> txn(txn);
        }
    }

    void members(MemberList result);

    default void added(MemberAddResult result, String name) {
        members(new MemberList(result.header(), result.members()));
    }

    /**
     * The result of a membership change.
     *
     * @param done a sentence that describes the change
     */
    default void changed(String done, MemberList result) {
        members(result);
    }

    void status(List<EndpointStatus> statuses, Columns columns);

    void health(List<EndpointHealth> checked);

    void alarms(AlarmList result);

    void hashes(List<EndpointHash> hashes);

    void events(WatchEvents result);

    void granted(LeaseGrantResult result);

    void revoked(long lease, LeaseRevokeResult result);

    void keptAlive(LeaseKeepAliveResult result);

    /** A lease that was kept alive has ended. */
    void ended(long lease);

    /**
     * The state of a lease.
     *
     * @param keys whether to print the attached keys
     */
    void timeToLive(LeaseTimeToLiveResult result, boolean keys);

    void leases(LeaseListResult result);

    /**
     * The result of a change of users or roles.
     *
     * @param done a sentence that describes the change
     */
    void done(String done, Header result);

    void authStatus(AuthStatus result);

    /**
     * A list of names.
     *
     * @param kind {@code users} or {@code roles}
     */
    void names(String kind, Names result);

    /** A user's roles. */
    void user(String user, Names roles);

    /** A role's permissions. */
    void role(String role, Permissions result);
}
