package io.raftkv.raft.internal.storage;

import io.raftkv.raft.storage.Disk;
import io.raftkv.raft.storage.Identity;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The servers that have taken part in the cluster, as far as this one knows, and whether this one has. The cluster may
 * rely on the votes and entries that they have stored. So a server on this list that returns without its data must not
 * take part again under the same id (known bug wiped-voter).
 *
 * <p>The same file has the {@link #nonces}. They follow the list, where releases without them do not read.
 *
 * <p>Any thread may ask; only the thread that uses the {@link RaftStorage} may change the list.
 */
public final class Participants {
    /** The key among the {@link #nonces} that stands for the initial voters as a whole. No server has this id. */
    public static final long INITIAL_VOTERS = 0;

    static final String NAME = "participants";

    private static final FileFormat FORMAT = new FileFormat(0x7261_6674_6b76_2d70L, 1); // "raftkv-p"

    /** The cluster id, the server id, and the number of servers. */
    private static final int HEAD_VALUES = 3;

    /** Far more than the members of any bootstrap. It limits what a peer can make this server store. */
    private static final int MAX_NONCES = 256;

    private final Disk disk;
    private final CheckedFile file;
    private final Identity identity;
    private final boolean wasDamaged;
    private volatile Set<Long> ids;
    private volatile Map<Long, Long> nonces;

    /** The first nonces that this server has heard. They stand in for the stored ones until those are written. */
    private volatile Map<Long, Long> adopted = Map.of();

    private Participants(
            Disk disk, CheckedFile file, Identity identity, Set<Long> ids, Map<Long, Long> nonces, boolean wasDamaged) {
        this.wasDamaged = wasDamaged;
        this.disk = disk;
        this.file = file;
        this.identity = identity;
        this.ids = ids;
        this.nonces = nonces;
    }

    /**
     * Reads the list. Without a readable file it begins anew: the other servers are added when they are next heard, and
     * this one is on it if it has data.
     *
     * @param hasData whether this server has voted or stored an entry
     */
    static Participants open(Disk disk, Identity identity, boolean hasData) throws IOException {
        var file = new CheckedFile(disk, "", NAME, FORMAT);
        var ids = new TreeSet<Long>();
        var nonces = new TreeMap<Long, Long>();
        var content = file.exists() ? file.read() : null;
        if (content != null) {
            int capacity = content.remaining() / Long.BYTES - HEAD_VALUES;
            if (capacity < 0 || content.getLong((HEAD_VALUES - 1) * Long.BYTES) > capacity) {
                throw new StorageException(file.where() + " cannot be read: its list of servers is cut off");
            }
            IdentityFile.requireOwner(content.getLong(), content.getLong(), identity, file.where());
            for (long count = content.getLong(); count > 0; count--) {
                ids.add(content.getLong());
            }
            while (content.remaining() >= 2 * Long.BYTES) {
                nonces.put(content.getLong(), content.getLong());
            }
        }
        if (hasData) {
            ids.add(identity.serverId());
        }
        return new Participants(
                disk, file, identity, Set.copyOf(ids), Map.copyOf(nonces), content == null && file.exists());
    }

    /**
     * Reads the {@link #nonces} of a server that is not running, and changes nothing.
     *
     * @throws StorageException if the file belongs to another server, or has a later format
     */
    public static Map<Long, Long> noncesOn(Disk disk, Identity identity) throws IOException {
        return open(disk, identity, /* hasData= */ false).nonces();
    }

    /** The random numbers that initial members drew when they bootstrapped this cluster, by their ids, as far as they are known. */
    public Map<Long, Long> nonces() {
        return nonces.isEmpty() ? adopted : nonces;
    }

    /**
     * Returns the {@link #nonces}, which from now on are {@code heard} if there were none. So a new server that hears two
     * bootstraps at once belongs to only one. Any thread may call it; {@link #addNonces} must follow to store them.
     */
    public synchronized Map<Long, Long> adoptIfNone(Map<Long, Long> heard) {
        if (nonces().isEmpty()) {
            adopted = Map.copyOf(noncesWith(heard));
        }
        return nonces();
    }

    /** Adds the nonces of members that have none yet; durable on return. */
    public void addNonces(Map<Long, Long> more) {
        var all = noncesWith(more);
        if (all.size() > nonces.size()) {
            replace(ids, all);
        }
    }

    /**
     * Stores a nonce for this server, unless it has one; durable on return. If the file was damaged, the server may have had one, and
     * learns it from its peers.
     */
    public void addOwnNonce(long nonce) {
        if (!wasDamaged) {
            addNonces(Map.of(identity.serverId(), nonce));
        }
    }

    /** Adds this server and its nonces, if any, in one write; durable on return. */
    public void addSelf(Map<Long, Long> own) {
        var more = new TreeSet<>(ids);
        more.add(identity.serverId());
        replace(more, noncesWith(own));
    }

    private Map<Long, Long> noncesWith(Map<Long, Long> more) {
        var all = new TreeMap<>(nonces);
        more.forEach((server, nonce) -> {
            if (all.size() < MAX_NONCES) {
                all.putIfAbsent(server, nonce);
            }
        });
        return all;
    }

    /** Throws {@link StorageException} if a {@link MarkerFile} forbids this server to take part. */
    public void requireNoMarker() {
        Stream.of(MarkerFile.INCOMPLETE, MarkerFile.DUPLICATE, MarkerFile.LOST_WRITES)
                .forEach(marker -> marker.requireAbsent(disk));
    }

    /** Sets {@link MarkerFile#DUPLICATE}, and returns the reason with which this server must stop. */
    public StorageException markAsDuplicate() {
        MarkerFile.DUPLICATE.set(disk);
        return MarkerFile.DUPLICATE.refusal(disk.describe());
    }

    /** Whether {@code server} has taken part in the cluster. */
    public boolean contains(long server) {
        return ids.contains(server);
    }

    /** Whether any server on the list is neither this one nor among {@code members}. */
    public boolean includesOthersThan(Collection<Long> members) {
        return ids.stream().anyMatch(id -> id != identity.serverId() && !members.contains(id));
    }

    /** Adds a server; durable on return. */
    public void add(long server) {
        if (!ids.contains(server)) {
            var more = new TreeSet<>(ids);
            more.add(server);
            replace(more, nonces);
        }
    }

    /**
     * Forgets the servers that are neither this one nor among {@code members}. A former member may be added again
     * without its data, because the cluster no longer relies on it.
     */
    public void retain(Collection<Long> members) {
        var fewer = new TreeSet<>(ids);
        if (fewer.removeIf(id -> id != identity.serverId() && !members.contains(id))) {
            replace(fewer, nonces);
        }
    }

    private void replace(Set<Long> servers, Map<Long, Long> newNonces) {
        var content = ByteBuffer.allocate((HEAD_VALUES + servers.size() + 2 * newNonces.size()) * Long.BYTES);
        content.putLong(identity.clusterId()).putLong(identity.serverId()).putLong(servers.size());
        servers.forEach(content::putLong);
        newNonces.forEach((server, nonce) -> content.putLong(server).putLong(nonce));
        try {
            file.write(content.flip());
        } catch (IOException e) {
            throw new StorageException(
                    file.where() + " cannot be written: " + FileTrouble.reason(e)
                            + ". Repair the disk or free some space, then restart this server",
                    e);
        }
        nonces = Map.copyOf(newNonces);
        ids = Set.copyOf(servers);
    }
}
