package io.raftkv.raft.service;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.MembershipChange;
import io.raftkv.raft.core.MembershipChange.Step;
import io.raftkv.raft.internal.session.Retries;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.raft.session.Session;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.transport.PeerSecurity;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;

/**
 * Adds a new server to a running cluster. The methods block, and throw {@link IllegalStateException} if it cannot join.
 *
 * @param contacts the addresses of some members
 */
record ClusterJoin(Identity identity, String address, List<String> contacts, PeerSecurity security) {

    /** Checks that the cluster runs, and that no other server has this one's id. Returns the application's version there. */
    int check() {
        return ask(client -> client.status()
                .thenApply(status -> isMember(status.configuration()))
                .thenCompose(isMember -> client.version(/* afterRead= */ false)));
    }

    /** The look at the members makes it safe to repeat a change whose outcome is unknown. */
    void add() {
        ask(client -> new Retries(Session.Clock.SYSTEM, Session.DEFAULT_TIMEOUT, Retries.AfterUnknown.REPEAT)
                .run(() -> client.members().thenCompose(known -> addUnlessIn(known, client))));
    }

    private CompletableFuture<Configuration> addUnlessIn(Configuration known, RaftClient client) {
        return isMember(known)
                ? CompletableFuture.completedFuture(known)
                : client.changeMembers(MembershipChange.of(new Step.Join(identity.serverId(), address)));
    }

    private <T> T ask(Function<RaftClient, CompletableFuture<T>> request) {
        var others =
                contacts.stream().filter(contact -> !contact.equals(address)).toList();
        if (others.isEmpty()) {
            throw new IllegalStateException("server " + identity.serverId()
                    + " has no data, and knows no other server to join;" + " if the cluster is new, call init first");
        }
        try (var client = new RaftClient(identity.clusterId(), others, security, Session.DEFAULT_TIMEOUT)) {
            return request.apply(client).join();
        } catch (CompletionException e) {
            Throwable cause = RaftNode.causeOf(e);
            throw new IllegalStateException(
                    "server " + identity.serverId() + " could not join through " + others + ": " + cause.getMessage(),
                    cause);
        }
    }

    /** @throws IllegalArgumentException if another server has this one's id */
    private boolean isMember(Configuration known) {
        long id = identity.serverId();
        if (known.contains(id) && !address.equals(known.addresses().get(id))) {
            throw new IllegalArgumentException("the member at "
                    + known.addresses().get(id) + " has this id; choose one that the cluster has never used");
        }
        return known.contains(id);
    }
}
