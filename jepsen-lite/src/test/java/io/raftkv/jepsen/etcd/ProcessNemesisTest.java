package io.raftkv.jepsen.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.jepsen.nemesis.Step;
import io.raftkv.jepsen.net.ProxyNetwork;
import io.raftkv.jepsen.os.FaketimeClocks;
import io.raftkv.jepsen.os.LoopDisks;
import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.process.ProcessOptions;
import io.raftkv.jepsen.real.ProcessNemesis;
import io.raftkv.raft.sim.Fault;
import io.raftkv.raft.sim.Link;
import io.raftkv.raft.sim.LinkConditions;
import io.raftkv.raft.sim.PartitionKind;
import io.raftkv.raft.sim.Target;
import io.raftkv.server.faults.Wire;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** What faults do to the proxy's links. No server is started. */
@EnabledOnOs(OS.LINUX)
class ProcessNemesisTest {

    private static final LinkConditions SLOW =
            LinkConditions.GOOD.withDelays(Duration.ofMillis(1), Duration.ofMillis(50));

    private final TempDirectory temp = TempDirectory.open();
    private final List<ServerLocation> places = ServerLocation.onLoopback(3, temp);
    private ProxyNetwork network;
    private ProcessNemesis nemesis;

    @BeforeEach
    void open() {
        var program = ProcessOptions.USUAL.program();
        network = new ProxyNetwork(program, places, temp.path());
        temp.atEnd(network::close);
        var clocks = new FaketimeClocks();
        var servers = new EtcdServers(ProcessOptions.USUAL, network, clocks, places, 3, null);
        temp.atEnd(servers::close);
        ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
        temp.atEnd(executor::shutdownNow);
        nemesis = new ProcessNemesis(
                servers,
                network,
                clocks,
                new EtcdFaults(
                        servers,
                        LoopDisks.NONE,
                        new MembershipFaults(servers, network, program),
                        new ProcessServiceFaults(servers, network, executor)),
                executor,
                broken -> {});
    }

    @AfterEach
    void close() {
        temp.close();
    }

    @Test
    void theEndOfASlowLinkLeavesAPartitionInForce() {
        inject("partition-half", Step.Phase.START, cutOff(1));
        inject("slow-link", Step.Phase.START, new Fault.Links(SLOW));

        inject("slow-link", Step.Phase.END, new Fault.HealNetwork());
        assertThat(wire(1, 2).isCut()).isTrue();
        assertThat(wire(1, 2).conditions()).isEqualTo(Wire.Conditions.GOOD);

        inject("partition-half", Step.Phase.END, new Fault.HealNetwork());
        assertThat(wire(1, 2).isCut()).isFalse();
    }

    @Test
    void theEndOfAPartitionLeavesASlowLinkInForce() {
        inject("slow-link", Step.Phase.START, new Fault.Links(SLOW));
        inject("partition-half", Step.Phase.START, cutOff(1));

        inject("partition-half", Step.Phase.END, new Fault.HealNetwork());

        assertThat(wire(1, 2).conditions())
                .isEqualTo(new Wire.Conditions(SLOW.minDelay(), SLOW.maxDelay(), 0, Wire.Conditions.UNLIMITED));
    }

    @Test
    void aSecondPartitionLeavesTheFirstInForce() {
        inject("partition-half", Step.Phase.START, cutOff(1));
        inject("partition-one", Step.Phase.START, cutOff(3));

        assertThat(wire(1, 2).isCut()).isTrue();
        assertThat(wire(3, 2).isCut()).isTrue();
    }

    @Test
    void theEndOfOneFaultOfClientsLeavesAnotherInForce() {
        var _ = network.clientAddress(0, places.getFirst());
        inject(
                "client-partition",
                Step.Phase.START,
                new Fault.ClientLinks(1, Fault.ClientLinks.Way.REQUESTS, Duration.ZERO, 100));
        inject(
                "client-slow-link",
                Step.Phase.START,
                new Fault.ClientLinks(0, Fault.ClientLinks.Way.BOTH, Duration.ofSeconds(1), 5));
        assertThat(wire(1, -1).conditions().lossPercent()).isEqualTo(5);

        inject("client-slow-link", Step.Phase.END, new Fault.HealClients());
        assertThat(wire(-1, 1).isCut()).isTrue();
        assertThat(wire(1, -1).conditions()).isEqualTo(Wire.Conditions.GOOD);

        inject("client-partition", Step.Phase.END, new Fault.HealClients());
        assertThat(wire(-1, 1).isCut()).isFalse();
    }

    private static Fault cutOff(long server) {
        return new Fault.Partition(PartitionKind.PARTITION_HALF, List.of(new Target.Server(server)));
    }

    private Wire wire(long from, long to) {
        return network.wire(new Link(from, to));
    }

    private void inject(String name, Step.Phase phase, Fault fault) {
        nemesis.inject(new Step(Duration.ZERO, name, phase, fault), tookEffect -> {});
    }
}
