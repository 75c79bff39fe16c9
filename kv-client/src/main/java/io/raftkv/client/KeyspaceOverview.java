package io.raftkv.client;

import io.raftkv.client.proto.raftkv.KeyspaceStatus;
import io.raftkv.client.proto.raftkv.KeyspaceStatusResponse;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Keyspaces with their rates.
 *
 * @param list the keyspaces and the machines
 * @param rates by the name of a keyspace, the requests per second that each of its replicas admits; 0 for no limit
 */
public record KeyspaceOverview(KeyspaceList list, Map<String, Integer> rates) {

    /** Copies the map. */
    public KeyspaceOverview {
        rates = Map.copyOf(rates);
    }

    static KeyspaceOverview of(KeyspaceStatusResponse response) {
        return new KeyspaceOverview(
                KeyspaceList.of(response),
                response.getKeyspacesList().stream()
                        .collect(Collectors.toMap(KeyspaceStatus::getName, KeyspaceStatus::getRate)));
    }
}
