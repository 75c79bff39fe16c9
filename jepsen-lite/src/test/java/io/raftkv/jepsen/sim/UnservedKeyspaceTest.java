package io.raftkv.jepsen.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.run.Plan;
import io.raftkv.jepsen.run.TestSpec;
import io.raftkv.jepsen.workload.Store;
import io.raftkv.jepsen.workload.internal.NotDoneException;
import io.raftkv.server.state.MvccStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class UnservedKeyspaceTest {

    @Test
    @Tag("slow")
    void refusalDespiteALeaderNamesThatLeaderAndTheRoute() {
        var unreachable = (Store) Proxy.newProxyInstance(
                Store.class.getClassLoader(),
                new Class<?>[] {Store.class},
                (proxy, method, arguments) ->
                        CompletableFuture.failedFuture(new NotDoneException("etcdserver: no leader")));
        var build = new Build() {
            @Override
            public Store frontEnd(Store usual, MvccStore store) {
                return store.catalog().keyspaces().isEmpty()
                        ? unreachable
                        : usual; // only the first keyspace has a catalog
            }
        };
        var plan = Plan.of(TestSpec.of("keyspaces", "none", 1).time(Duration.ofSeconds(4)));

        assertThat(SimulatedWorld.run(plan, build).findings().toString())
                .containsPattern("no leader, but keyspace events has a leader on S\\d and replicas on .* route");
    }
}
