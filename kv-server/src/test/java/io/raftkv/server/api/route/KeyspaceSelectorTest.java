package io.raftkv.server.api.route;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.StatusException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KeyspaceSelectorTest {

    private final KeyspaceSelector sharedPort = new KeyspaceSelector(null, "kv.example", "n1.kv.example"::equals);
    private final KeyspaceSelector ownPort = new KeyspaceSelector("events", "kv.example", "n1.kv.example"::equals);

    @ParameterizedTest
    @CsvSource({
        "events.kv.example, events",
        "Events.KV.Example.:2379, events",
        "events.n1.kv.example:2379, events",
        "default.kv.example, default",
        "kv.example:2379, default",
        "N1.kv.example:2379, default",
        "events.mykv.example, default",
        "events.kv.example.org, default",
        "etcd-0.etcd.svc:2379, default",
        "[::1]:2379, default",
        "'', default"
    })
    void onlyAHostBelowTheDomainSelectsAKeyspace(String authority, String keyspace) throws StatusException {
        assertThat(sharedPort.choose(authority, List.of())).isEqualTo(keyspace);
    }

    @Test
    void portHeaderAndHostMustAgree() throws StatusException {
        assertThat(ownPort.choose("events.kv.example", List.of("events"))).isEqualTo("events");
        assertThat(ownPort.choose("n1.kv.example", List.of())).isEqualTo("events");

        assertThatThrownBy(() -> ownPort.choose("team.kv.example", List.of())).hasMessageContaining("selects both");
        assertThatThrownBy(() -> sharedPort.choose("team.kv.example", List.of("default")))
                .hasMessageContaining("selects both");
        assertThatThrownBy(() -> sharedPort.choose(null, List.of("a", "b"))).hasMessageContaining("selects both");
    }

    @Test
    void malformedNameIsNotRepeatedInTheRefusal() {
        assertThatThrownBy(() -> ownPort.choose(null, List.of("<b>")))
                .hasMessageContaining("invalid name")
                .hasMessageNotContaining("<b>");
    }
}
