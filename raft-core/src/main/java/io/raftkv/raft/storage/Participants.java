package io.raftkv.raft.storage;

import io.raftkv.common.Internal;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;

/**
 * The servers that have taken part in the cluster, as far as this one knows, and whether this one has. The cluster may
 * rely on the votes and entries that they have stored. So a server on this list that returns without its data must not
 * take part again under the same id (known bug wiped-voter).
 *
 * <p>Any thread may ask; only the thread that uses the {@link RaftStorage} may change the list.
 */
@Internal
public final class Participants {
    static final String NAME = "participants";

    private static final FileFormat FORMAT = new FileFormat(0x7261_6674_6b76_2d70L, 1); // "raftkv-p"

    private final CheckedFile file;
    private final Identity identity;
    private volatile Set<Long> ids;

    private Participants(CheckedFile file, Identity identity, Set<Long> ids) {
        this.file = file;
        this.identity = identity;
        this.ids = ids;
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
        var content = file.exists() ? file.read() : null;
        if (content != null) {
            IdentityFile.requireSame(new Identity(content.getLong(), content.getLong()), identity, file.where());
            for (long count = content.getLong(); count > 0; count--) {
                ids.add(content.getLong());
            }
        }
        if (hasData) {
            ids.add(identity.serverId());
        }
        return new Participants(file, identity, Set.copyOf(ids));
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
            replace(more);
        }
    }

    /**
     * Forgets the servers that are neither this one nor among {@code members}. A former member may be added again
     * without its data, because the cluster no longer relies on it.
     */
    public void retain(Collection<Long> members) {
        var fewer = new TreeSet<>(ids);
        if (fewer.removeIf(id -> id != identity.serverId() && !members.contains(id))) {
            replace(fewer);
        }
    }

    private void replace(Set<Long> servers) {
        var content = ByteBuffer.allocate((3 + servers.size()) * Long.BYTES);
        content.putLong(identity.clusterId()).putLong(identity.serverId()).putLong(servers.size());
        servers.forEach(content::putLong);
        try {
            file.write(content.flip());
        } catch (IOException e) {
            throw new StorageException(
                    file.where() + " cannot be written: " + FileTrouble.reason(e)
                            + ". Repair the disk or free some space, then restart this server",
                    e);
        }
        ids = Set.copyOf(servers);
    }
}
