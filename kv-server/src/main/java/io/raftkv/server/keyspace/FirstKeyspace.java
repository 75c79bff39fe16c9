package io.raftkv.server.keyspace;

import io.raftkv.raft.node.RaftNode;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.CatalogException;
import io.raftkv.server.catalog.Keyspace;
import io.raftkv.server.kv.ReplicatedStore;
import io.raftkv.server.proto.CatalogAnswer;
import io.raftkv.server.proto.CatalogChange;
import io.raftkv.server.proto.InternalRequest;
import io.raftkv.server.state.MvccStore;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * This machine's replica of the first keyspace, which has the catalog.
 *
 * @param node its node, whose id is that of the machine
 * @param store its applied state
 * @param requests proposes changes
 */
public record FirstKeyspace(RaftNode<?> node, MvccStore store, ReplicatedStore requests) {

    /** The catalog with everything that was committed before this call. */
    CompletableFuture<Catalog> latestCatalog() {
        return node.read().thenApply(index -> store.catalog());
    }

    /** The names of all machines by member id, or their ids in hexadecimal if they have none. Reads the store. */
    SortedMap<Long, String> machineNames() {
        var names = new TreeMap<Long, String>();
        node.status().configuration().members().forEach(id -> names.put(id, Long.toHexString(id)));
        store.memberAttributes().stream()
                .filter(member -> !member.getName().isEmpty())
                .forEach(member -> names.replace(member.getId(), member.getName()));
        return names;
    }

    /** The condition of each keyspace by its name, in lower case, as far as this machine has applied the catalog. Reads no disk. */
    public SortedMap<String, String> conditions() {
        var members = new TreeMap<Long, String>();
        node.status().configuration().members().forEach(id -> members.put(id, ""));
        var layout = new Layout(store.catalog(), members);
        var conditions = new TreeMap<String, String>();
        for (Keyspace keyspace : layout.catalog().keyspaces()) {
            conditions.put(
                    keyspace.name(),
                    StatusReport.conditionOf(layout, keyspace).name().toLowerCase(Locale.ROOT));
        }
        return conditions;
    }

    /** Completes when this machine's catalog contains the change. A refusal is a {@link CatalogException}. */
    CompletableFuture<Void> record(CatalogChange change) {
        var request = InternalRequest.newBuilder().setChangeCatalog(change).build();
        return requests.propose(request, CatalogAnswer.class).thenAccept(CatalogException::throwIfRefused);
    }
}
