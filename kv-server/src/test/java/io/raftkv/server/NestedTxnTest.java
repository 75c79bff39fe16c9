package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.client.Put;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.client.Txn;
import io.raftkv.server.config.ClusterStart;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nested Txns, from a client through the log and back. */
class NestedTxnTest {

    @TempDir
    Path directory;

    @Test
    void deepestTxnThatEtcdExecutesIsExecutedAndDeeperOnesAreRefusedWithoutHarm() throws Exception {
        var place = TestServers.place("n1");
        try (var servers = new TestServers(directory);
                var client = TestServers.client(List.of(place))) {
            servers.start(place, ClusterStart.NEW, List.of(place));

            assertThat(client.txn(nested(127)).succeeded()).isTrue();
            for (int tooMany : List.of(128, 129, 300)) {
                assertThatThrownBy(() -> client.txn(nested(tooMany)))
                        .isInstanceOf(RequestRefusedException.class)
                        .hasMessage("etcdserver: too many operations in txn request");
            }

            var pair = Objects.requireNonNull(client.get("deep").first());
            assertThat(pair.version()).isEqualTo(1);
        }
    }

    /** A Txn with this many nested levels, the innermost of which puts a key. */
    private static Txn nested(int levels) {
        var txn = Txn.when().then(Put.of("deep", "v"));
        for (int level = 0; level < levels; level++) {
            txn = Txn.when().then(txn);
        }
        return txn;
    }
}
