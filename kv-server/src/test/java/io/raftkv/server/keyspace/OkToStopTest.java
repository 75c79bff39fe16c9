package io.raftkv.server.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.core.Configuration;
import io.raftkv.server.catalog.Catalog;
import io.raftkv.server.catalog.Changes;
import io.raftkv.server.catalog.Trouble;
import io.raftkv.server.proto.CatalogChange;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class OkToStopTest {
    private static final Configuration MACHINES = Configuration.of(101L, 102L, 103L);

    private Catalog catalog = Catalog.EMPTY;
    private final Set<Long> behind = new HashSet<>();

    @Test
    void machineMayStopIfTheOtherReplicasAreCurrent() {
        add("a", 3, 101L, 102L, 103L);
        assertThat(obstacles(101, false)).isEmpty();

        behind.add(catalog.named("a").replicaOn(102).server());
        assertThat(obstacles(101, true))
                .containsExactly("a: it would have no majority without n1, because these are down or behind: n2");
        assertThat(obstacles(102, false)).isEmpty();
    }

    @Test
    void firstKeyspaceCountsLikeAnyOther() {
        behind.add(103L);

        assertThat(obstacles(101, true)).singleElement().asString().startsWith("default: ");
    }

    @Test
    void onlyCopyMayPauseButNotGoForGood() {
        add("a", 1, 101L);

        assertThat(obstacles(101, true)).isEmpty();
        assertThat(obstacles(101, false)).singleElement().asString().endsWith("drain the machine first");
        assertThat(obstacles(102, false)).isEmpty();
    }

    @Test
    void keyspaceMustFirstRegainTheReplicaOfAReplacedMachine() {
        add("a", 3, 101L, 102L);
        assertThat(obstacles(101, true)).hasSize(1);

        catalog = catalog.after(Changes.describe(103, "", 1))
                .after(Changes.move(catalog.named("a").group(), 0, 103, ""));
        assertThat(obstacles(101, true)).containsExactly("a: its replica on n3 is still being copied");
    }

    @Test
    void damagedLastCopyMayPauseButNotGoForGood() {
        add("a", 1, 101L);
        lose(101, Trouble.DAMAGED);

        assertThat(obstacles(101, true)).isEmpty();
        assertThat(obstacles(101, false)).singleElement().asString().contains("may have the only copy");
        assertThat(catalog.needing(101, other -> true)).hasSize(1);

        lose(101, Trouble.MISSING);
        assertThat(obstacles(101, false)).isEmpty();
        assertThat(catalog.needing(101, other -> true)).isEmpty();
    }

    @Test
    void damagedReplicaMayGoOnlyIfTheOthersAreAMajority() {
        add("a", 3, 101L, 102L, 103L);
        lose(101, Trouble.MOVED_ASIDE);
        assertThat(obstacles(101, false)).isEmpty();

        lose(102, Trouble.MISSING);
        assertThat(obstacles(101, false)).hasSize(1);
    }

    private void lose(long machine, Trouble trouble) {
        long server = catalog.named("a").replicaOn(machine).server();
        catalog = catalog.after(Changes.lost(catalog.named("a").group(), server, trouble.stored()));
        behind.add(server);
    }

    private void add(String name, int wanted, Long... machines) {
        catalog = catalog.after(CatalogChange.newBuilder()
                .setRestore(Changes.restore(name, wanted, 0, 0, List.of(machines)))
                .build());
    }

    private List<String> obstacles(long machine, boolean returns) {
        var layout = new Layout(catalog, new TreeMap<>(Map.of(101L, "n1", 102L, "n2", 103L, "n3")));
        return new OkToStop(layout, MACHINES, id -> !behind.contains(id), machine, returns).obstacles();
    }
}
