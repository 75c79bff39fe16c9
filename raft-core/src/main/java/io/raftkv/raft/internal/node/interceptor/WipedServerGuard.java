package io.raftkv.raft.internal.node.interceptor;

import io.raftkv.raft.core.AppendEntries;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.ConfigurationEntry;
import io.raftkv.raft.core.Log;
import io.raftkv.raft.core.LogPosition;
import io.raftkv.raft.core.Message;
import io.raftkv.raft.core.RoleName;
import io.raftkv.raft.internal.node.status.Removals;
import io.raftkv.raft.internal.storage.Participants;
import io.raftkv.raft.node.RaftException;
import io.raftkv.raft.node.RaftStatus;
import io.raftkv.raft.snapshot.SnapshotPart;
import io.raftkv.raft.storage.StorageException;
import io.raftkv.raft.transport.Transport;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a server without data out of the cluster until the other members have confirmed that it is new. A server that
 * has lost its disk looks the same, but the cluster may rely on its votes and on the entries that it stored. If it took
 * part again, it could help to elect a leader that lacks acknowledged entries (known bug wiped-voter).
 *
 * <p>When a server begins to take part, it tells all members to which it is connected. They remember it, and refuse it if
 * it returns without data. A server is new if no member that can be reached remembers it, and one of these is true:
 *
 * <ul>
 *   <li>Enough members have answered that every majority to which this server could have belonged includes one of them.
 *   <li>This server and the members whose logs are empty, too, are a majority, so they are just forming the cluster.
 * </ul>
 *
 * <p>A server that was added to a running cluster does not know the members yet, so the leader decides. If the leader
 * does not remember this server, it was elected without its vote. It then has all entries that may have been
 * acknowledged with this server's help.
 *
 * <p>One case cannot be recognized: this server has lost its disk, and every other running member has no entries
 * and was never connected to this server while it took part. To exclude it, wait until every member has entries
 * before the cluster stores anything important.
 *
 * <p>If a majority loses its disks while the others are down, no running member remembers these servers, and they bootstrap the
 * cluster a second time. Both logs then have different entries with the same index and term, which Raft would take for equal
 * (P 5.3). So each server that bootstraps generates a random nonce, and servers pass on all nonces that they know. Any two
 * majorities of the same voters share a member, whose two nonces distinguish the two clusters. A hash of the initial voters is
 * passed on like a nonce, for a second bootstrap with other voters.
 *
 * <p>Hosted replicas have no handshake and do not wait. Each draws a nonce at its first start, and their transport {@linkplain
 * Transport#sendsNonces sends the nonces with each message}. So the members that have heard of a replica, also through their leader,
 * recognize any other replica with its id.
 */
public final class WipedServerGuard implements Transport.Introductions {

    /** The name is part of the log format. */
    private static final Logger LOG = LoggerFactory.getLogger("io.raftkv.raft.node.Participation");

    private static final long FIRST_REMINDER_NANOS = 5_000_000_000L;

    private enum Answer {
        NEW_HERE_AND_EMPTY_LOG,
        NEW_HERE,
        UNREACHABLE
    }

    private final Transport transport;
    private final long self;
    private final Configuration configuration;
    private final Participants participants;
    private final Removals removals;
    private final Supplier<RaftStatus> status;
    private final Consumer<Consumer<Participants>> writer;
    private final Runnable onNews;
    private final Consumer<Throwable> onFailure;
    private final CompletableFuture<Void> beginning = new CompletableFuture<>();

    /** Guarded by this object's lock, like the next two fields. */
    private final Map<Long, Answer> answers = new HashMap<>();

    private boolean isDecided;

    /** The last leader that sent a message; 0 before that. */
    private long leader;

    private volatile boolean hasBegun;
    private volatile @Nullable LogPosition lastEntry;

    /** The index of the last configuration whose members were compared. This and the next fields belong to the loop. */
    private long observed = -1;

    private boolean hasHeardGroup;

    private long remindAt;

    private long remindEvery = FIRST_REMINDER_NANOS;

    /**
     * Creates the guard for a server with this configuration. A server that has data may take part at once, and so may every
     * server whose transport does not introduce it to others.
     *
     * @param status the latest status of this server
     * @param writer runs a change of the participants on the thread that owns the storage
     * @param onNews called when a new server may take part, or a peer says that this one was removed
     * @param onFailure called if a new server must not take part
     */
    public WipedServerGuard(
            Transport transport,
            long now,
            long self,
            Configuration configuration,
            Participants participants,
            Removals removals,
            Supplier<RaftStatus> status,
            Consumer<Consumer<Participants>> writer,
            Runnable onNews,
            Consumer<Throwable> onFailure) {
        participants.requireNoMarker();
        this.transport = transport;
        this.self = self;
        this.configuration = configuration;
        this.participants = participants;
        this.removals = removals;
        this.status = status;
        this.writer = writer;
        this.onNews = onNews;
        this.onFailure = onFailure;
        this.remindAt = now + remindEvery;
        // Without entries, this replica may have been created again, so it must not learn its predecessor's nonce.
        if (transport.sendsNonces()
                && status.get().lastLogIndex() < status.get().firstLogIndex()) {
            drawNonce(participants);
        }
        if (!isNew() || !transport.introduces()) {
            hasBegun = true;
            beginning.complete(null);
        }
    }

    private static void drawNonce(Participants participants) {
        participants.addOwnNonce(new SecureRandom().nextLong());
    }

    /** Starts the transport. Messages are dropped, as a network would, until this server may take part. */
    public void start(Consumer<Message> messages, Consumer<SnapshotPart> snapshotParts, LongConsumer suspects) {

        transport.start(
                new Transport.Receiver() {
                    @Override
                    public void receive(Message message) {
                        if (hasBegun) {
                            messages.accept(message);
                        } else if (message instanceof AppendEntries) {
                            hearLeader(message.from());
                        }
                    }

                    @Override
                    public void receive(SnapshotPart part) {
                        if (hasBegun) {
                            snapshotParts.accept(part);
                        }
                    }

                    @Override
                    public void suspect(long peer) {
                        suspects.accept(peer);
                    }
                },
                this);
        hear(self, Answer.NEW_HERE_AND_EMPTY_LOG);
    }

    /** Whether this server may take part in the cluster. Any thread may ask. */
    public boolean hasBegun() {
        return hasBegun;
    }

    /** Completes when this server may take part in the cluster, or exceptionally if it must not. */
    public CompletableFuture<Void> beginning() {
        return beginning;
    }

    /** The node has stopped, perhaps before it could take part. */
    public void stop(RaftException.Stopped reason) {
        beginning.completeExceptionally(reason);
    }

    /** Called by the consensus loop after each turn. */
    public void observe(Log log) {
        lastEntry = log.last();
        observe(log.configuration(), log.commitIndex());
        // A replica with entries but no nonce comes from an earlier release, or has lost the file. In the second case
        // its
        // group knows the nonce, and the writer stores that one first.
        if (transport.sendsNonces() && !hasHeardGroup && hearsGroup(log)) {
            hasHeardGroup = true;
            if (!nonces().containsKey(self)) {
                writer.accept(WipedServerGuard::drawNonce);
            }
        }
        // A replica that was added may have started with other voters, but a leader has the initial ones until they
        // change.
        if (transport.sendsNonces()
                && log.configuration().index() <= 1
                && !nonces().containsKey(Participants.INITIAL_VOTERS)
                && status.get().role() == RoleName.LEADER) {
            hearNonces(Map.of(
                    Participants.INITIAL_VOTERS,
                    hashOfVoters(log.configuration().configuration())));
        }
    }

    /** Whether this server has heard from a leader, or as the leader from a majority. */
    private boolean hearsGroup(Log log) {
        RaftStatus now = status.get();
        return now.leader() != 0 && (now.leader() != self || log.termAt(log.commitIndex()) == now.term());
    }

    /**
     * Forgets the servers that have left the cluster.
     *
     * @param latest the latest configuration, which only counts if it is committed
     */
    void observe(ConfigurationEntry latest, long commitIndex) {
        if (latest.index() == observed || latest.index() > commitIndex) {
            return;
        }
        observed = latest.index();
        var members = latest.configuration().members();
        if (!members.isEmpty() && participants.includesOthersThan(members)) {
            writer.accept(list -> list.retain(members));
        }
    }

    /**
     * Logs, at growing intervals, which members this server waits for.
     *
     * @return when to call this method again
     */
    public long remind(long now) {
        if (now >= remindAt) {
            remindEvery *= 2;
            remindAt = now + remindEvery;
            if (configuration.equals(Configuration.NONE)) {
                LOG.warn(
                        "first start, waiting for the leader; add this server to the cluster, or check the"
                                + " address with which it was added server={}",
                        Long.toHexString(self));
            } else {
                LOG.warn(
                        "first start, waiting until enough members have confirmed that this server is new; start them,"
                                + " or check their addresses server={} waitsFor={}",
                        Long.toHexString(self),
                        silent());
            }
        }
        return remindAt;
    }

    private synchronized List<String> silent() {
        return configuration.voters().stream()
                .filter(member -> answers.getOrDefault(member, Answer.UNREACHABLE) == Answer.UNREACHABLE)
                .map(member -> Long.toHexString(member) + "="
                        + configuration.addresses().getOrDefault(member, ""))
                .toList();
    }

    @Override
    public boolean isNew() {
        return !participants.contains(self);
    }

    @Override
    public boolean hasEmptyLog() {
        RaftStatus now = status.get();
        // Empty means that it never had an entry. The new log of a restored backup begins at index 2.
        return now.lastLogIndex() < now.firstLogIndex() && now.firstLogIndex() <= 2;
    }

    @Override
    public boolean hasLeader() {
        return status.get().leader() != 0;
    }

    @Override
    public boolean remembers(long peer) {
        return participants.contains(peer);
    }

    @Override
    public void remember(long peer, Runnable then) {
        writer.accept(list -> {
            list.add(peer);
            then.run();
        });
    }

    @Override
    public Map<Long, Long> nonces() {
        return participants.nonces();
    }

    /** Stores a peer's nonces. A server still waiting to take part does not know its cluster, and gets them again later. */
    @Override
    public void hearNonces(Map<Long, Long> nonces) {
        boolean isNews = !nonces().keySet().containsAll(nonces.keySet());
        if (hasBegun && isNews && !Transport.Introductions.conflict(participants.adoptIfNone(nonces), nonces)) {
            writer.accept(list -> list.addNonces(nonces));
        }
    }

    /** A different nonce for this server's id proves that it has also bootstrapped the peer's cluster, with another disk. */
    @Override
    public void hearConflict(long peer, Map<Long, Long> theirs) {
        Long own = nonces().get(self);
        if (own != null && !own.equals(theirs.getOrDefault(self, own))) {
            hearOfDuplicate(peer);
        }
    }

    /**
     * The cluster was bootstrapped twice. A sole voter stops, because it would acknowledge writes that the other cluster lacks.
     * One of several voters keeps running, because neither cluster can tell which is the original.
     */
    @Override
    public void hearOfDuplicate(long peer) {
        if (status.get().configuration().voters().equals(List.of(self))) {
            writer.accept(list -> onFailure.accept(list.markAsDuplicate()));
        }
    }

    @Override
    public Optional<LogPosition> lastEntry() {
        return Optional.ofNullable(lastEntry);
    }

    @Override
    public boolean wasRemoved(long peer) {
        return removals.includes(peer);
    }

    @Override
    public void refusedAsRemoved(long peer) {
        removals.hearOfOwn();
        onNews.run();
    }

    @Override
    public void accepted(long peer, boolean emptyLog) {
        hear(peer, emptyLog ? Answer.NEW_HERE_AND_EMPTY_LOG : Answer.NEW_HERE);
    }

    @Override
    public void unreachable(long peer) {
        hear(peer, Answer.UNREACHABLE);
    }

    @Override
    public void refused(long peer) {
        synchronized (this) {
            // A peer cannot stop a server that has data, or that has begun to take part.
            if (isDecided || hasBegun) {
                return;
            }
            isDecided = true;
        }
        failAsWiped(peer);
    }

    /** A server with entries keeps running, because it may be the peer whose data is obsolete. */
    @Override
    public void hearOfPredecessor(long peer) {
        if (hasEmptyLog()) {
            writer.accept(list -> failAsWiped(peer)); // not on the transport's thread, which other groups share
        }
    }

    private void failAsWiped(long peer) {
        var lost = StorageException.lostData("server " + Long.toHexString(self)
                + " has taken part in the cluster before, as server " + Long.toHexString(peer)
                + " remembers, but its data directory is empty. Without its votes and entries it must not continue under"
                + " this id");
        beginning.completeExceptionally(lost);
        onFailure.accept(lost);
    }

    private void hear(long peer, Answer answer) {
        if (hasBegun) {
            return;
        }
        synchronized (this) {
            answers.put(peer, answer);
        }
        decide();
    }

    private void hearLeader(long peer) {
        synchronized (this) {
            leader = peer;
        }
        decide();
    }

    private void decide() {
        boolean bootstraps;
        synchronized (this) {
            if (isDecided || !isConfirmed()) {
                return;
            }
            isDecided = true;
            // If another voter has entries, the cluster exists already: this server started late or was added.
            var voters = configuration.voters();
            bootstraps = voters.contains(self) && majorityHasEmptyLog() && count(voters, Answer.NEW_HERE) == 0;
        }
        writer.accept(list -> {
            list.addSelf(bootstraps ? drawNonces() : Map.of());
            hasBegun = true;
            transport.introduceAgain();
            beginning.complete(null);
            onNews.run();
        });
    }

    private Map<Long, Long> drawNonces() {
        return Map.of(self, new SecureRandom().nextLong(), Participants.INITIAL_VOTERS, hashOfVoters(configuration));
    }

    private static long hashOfVoters(Configuration initial) {
        return initial.voters().stream().sorted().reduce(0L, (hash, id) -> new SplittableRandom(hash ^ id).nextLong());
    }

    private boolean isConfirmed() {
        var voters = configuration.voters();
        if (!voters.contains(self)) {
            return answers.getOrDefault(leader, Answer.UNREACHABLE) != Answer.UNREACHABLE;
        }
        int majority = voters.size() / 2 + 1;
        long others = count(voters, Answer.NEW_HERE_AND_EMPTY_LOG) + count(voters, Answer.NEW_HERE) - 1;
        return answers.keySet().containsAll(voters) && (majorityHasEmptyLog() || others > voters.size() - majority);
    }

    private boolean majorityHasEmptyLog() {
        var voters = configuration.voters();
        return count(voters, Answer.NEW_HERE_AND_EMPTY_LOG) > voters.size() / 2;
    }

    private long count(List<Long> voters, Answer answer) {
        return voters.stream().filter(voter -> answers.get(voter) == answer).count();
    }
}
