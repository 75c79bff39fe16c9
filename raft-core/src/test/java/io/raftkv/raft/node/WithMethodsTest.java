package io.raftkv.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.ServerServiceDefinition;
import io.raftkv.raft.core.Configuration;
import io.raftkv.raft.core.RaftConfig;
import io.raftkv.raft.core.ReadPolicy;
import io.raftkv.raft.host.HostConfig;
import io.raftkv.raft.storage.StorageOptions;
import io.raftkv.raft.transport.GrpcTransportConfig;
import io.raftkv.raft.transport.PeerSecurity;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Calls each with-method of the configuration records. No component has its default, or the value of another one. */
class WithMethodsTest {

    /** The components of the methods that are not named after theirs. */
    private static final Map<String, List<String>> COMPONENTS = Map.of(
            "withTimers", List.of("electionTimeout", "heartbeatInterval"),
            "withRequests", List.of("maxPendingRequests", "requestTimeout"),
            "withLimits", List.of("maxMessageBytes", "maxQueuedBytesPerPeer"),
            "withBackoff", List.of("minBackoff", "maxBackoff"));

    @Test
    void eachChangesItsComponentsAndKeepsAllOthers() throws ReflectiveOperationException {
        var originals = samples(1);
        var sources = samples(2);
        for (int i = 0; i < originals.size(); i++) {
            for (Method method : originals.get(i).getClass().getMethods()) {
                if (method.getName().startsWith("with")) {
                    check(method, originals.get(i), componentsOf(sources.get(i)));
                }
            }
        }
    }

    private static void check(Method method, Object original, Map<String, Object> source)
            throws ReflectiveOperationException {
        String name = method.getName().substring("with".length());
        var changed = COMPONENTS.getOrDefault(
                method.getName(), List.of(Character.toLowerCase(name.charAt(0)) + name.substring(1)));
        var expected = componentsOf(original);
        changed.forEach(component -> expected.put(component, source.get(component)));

        var copy = method.invoke(original, changed.stream().map(source::get).toArray());

        assertThat(componentsOf(copy)).as("%s", method).containsExactlyInAnyOrderEntriesOf(expected);
    }

    private static Map<String, Object> componentsOf(Object config) throws ReflectiveOperationException {
        var values = new HashMap<String, Object>();
        for (var component : config.getClass().getRecordComponents()) {
            values.put(component.getName(), component.getAccessor().invoke(config));
        }
        return values;
    }

    private static List<Record> samples(int n) {
        var brief = Duration.ofMillis(10 + n);
        var longer = Duration.ofMillis(500 + n);
        var storage = new StorageOptions(1000 + n, 10, 20);
        var raft = new RaftConfig(
                3,
                Configuration.of(3L, 4L),
                longer,
                brief,
                new RaftConfig.Windows(n, 3, 4, 5, 6),
                10 + n,
                20 + n,
                new ReadPolicy.Lease(n / 100.0),
                n == 1 ? RaftConfig.Elections.WITHOUT_PRE_VOTE : RaftConfig.Elections.WITH_PRE_VOTE);
        var node = new RaftNodeConfig(
                5,
                raft,
                storage,
                10 + n,
                20 + n,
                Duration.ofSeconds(n),
                new RaftNodeConfig.PersistEvery(n, 3),
                new RaftNodeConfig.Snapshots(n, 3, 4, brief, 5),
                Map.of(4L, "S" + n));
        var addresses = List.of(new InetSocketAddress(InetAddress.getLoopbackAddress(), n));
        var file = Path.of(n + ".pem");
        var transport = new GrpcTransportConfig(
                5,
                6,
                3,
                addresses,
                Map.of(4L, addresses),
                10 + n,
                20 + n,
                30 + n,
                brief,
                longer,
                new PeerSecurity.Tls(file, file, file, PeerSecurity.ClientAuth.REQUIRED),
                List.of(() -> ServerServiceDefinition.builder("service" + n).build()));
        return List.of(raft, node, transport, new HostConfig(5, 3, longer, storage));
    }
}
