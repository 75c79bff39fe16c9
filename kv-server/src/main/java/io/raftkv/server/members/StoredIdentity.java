package io.raftkv.server.members;

import io.raftkv.server.config.StartRefusedException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Reads whose data a directory contains, for programs other than its server. */
public final class StoredIdentity {

    private StoredIdentity() {}

    /**
     * The identity in a data directory, or null if it has none. Changes nothing.
     *
     * @throws StartRefusedException if a server could not read it either
     */
    public static @Nullable ClusterIdentity of(Path dataDir) {
        var content = new MemberFile(dataDir).read();
        return content == null ? null : content.identity();
    }
}
