package io.raftkv.client;

import io.raftkv.client.proto.raftkv.KeyspaceStatus;
import io.raftkv.client.proto.raftkv.KeyspaceStatusResponse;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Keyspaces with their rates.
 *
 * @param list the keyspaces and the machines
 * @param rates by the name of a keyspace, the requests per second that each of its replicas admits; 0 for no limit
 * @param alarms the kinds of the active alarms of each keyspace by its name, such as {@code NOSPACE}, if they were asked for
 */
public record KeyspaceOverview(KeyspaceList list, Map<String, Integer> rates, Map<String, List<String>> alarms) {

    /** Copies the map. */
    public KeyspaceOverview {
        rates = Map.copyOf(rates);
        alarms = Map.copyOf(alarms);
    }

    static KeyspaceOverview of(KeyspaceStatusResponse response) {
        return new KeyspaceOverview(
                KeyspaceList.of(response),
                response.getKeyspacesList().stream()
                        .collect(Collectors.toMap(KeyspaceStatus::getName, KeyspaceStatus::getRate)),
                response.getKeyspacesList().stream()
                        .filter(each -> each.getAlarmsCount() > 0)
                        .collect(Collectors.toMap(KeyspaceStatus::getName, each -> List.copyOf(each.getAlarmsList()))));
    }
}
