package io.raftkv.client.ctl.apply;

import io.raftkv.client.Credentials;
import io.raftkv.client.Member;
import io.raftkv.client.Permission;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * How a cluster should be. What is null is left alone; a list that is given is complete.
 *
 * @param auth whether clients must log in
 * @param quota the {@code --quota-backend-bytes} of every member
 * @param keptRevisions how many revisions of history remain after a compaction
 * @param clearsAlarms whether there should be no alarm
 */
record Declaration(
        @Nullable List<Server> members,
        @Nullable Map<String, List<Permission>> roles,
        @Nullable Map<String, User> users,
        @Nullable Boolean auth,
        @Nullable Long quota,
        @Nullable Long keptRevisions,
        boolean clearsAlarms) {

    /** The name of the user and of the role that may do everything. */
    static final String ROOT = "root";

    /** A member as it should be. */
    record Server(String name, List<String> peerUrls, Member.Role role) {}

    /** @param login null for a user who has only a certificate */
    record User(@Nullable Credentials login, Set<String> roles) {}

    @Nullable
    Credentials rootLogin() {
        var root = users == null ? null : users.get(ROOT);
        return root == null ? null : root.login();
    }
}
