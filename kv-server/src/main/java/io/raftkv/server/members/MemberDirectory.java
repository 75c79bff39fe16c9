package io.raftkv.server.members;

import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.kv.ReplicatedStore;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * Provides the list of members. Safe for use by any thread; nothing blocks.
 *
 * @param initialMemberNames the known names of the members that formed the cluster
 * @param timer completes after a time, without blocking a thread. {@link MemberChanges} uses it, too
 */
public record MemberDirectory(
        RaftNode<?> node,
        ReplicatedStore store,
        Map<Long, String> initialMemberNames,
        Function<Duration, CompletableFuture<Void>> timer) {

    /** The members according to everything committed before this call. Fails like {@link RaftNode#read()}. */
    public CompletableFuture<Roster> latest() {
        return node.read().thenCompose(this::awaitShown).thenCompose(shown -> known());
    }

    /**
     * The members as this one currently knows them. The configuration is read after the retired ids. An id is retired
     * only while or after it belongs to a member, so this order never takes a member that is just being added for a
     * former one.
     */
    public CompletableFuture<Roster> known() {
        return new MemberRecords(store)
                .attributes()
                .thenCombine(new MemberRecords(store).retired(), (told, retired) -> {
                    var status = node.status();
                    return Roster.of(
                            status.configuration(),
                            status.configurationIsCommitted(),
                            told,
                            retired,
                            initialMemberNames);
                });
    }

    /** The members according to a configuration that has just been committed. */
    CompletableFuture<Roster> after(Configuration committed) {
        return new MemberRecords(store)
                .attributes()
                .thenCombine(
                        new MemberRecords(store).retired(),
                        (told, retired) -> Roster.of(committed, true, told, retired, initialMemberNames));
    }

    /** A read can complete shortly before the node's status includes the entries that it waited for. */
    private CompletableFuture<Void> awaitShown(long index) {
        return node.status().commitIndex() >= index
                ? CompletableFuture.completedFuture(null)
                : timer.apply(Pause.RETRY).thenCompose(paused -> awaitShown(index));
    }
}
