package io.raftkv.client.ctl.cluster;

import io.raftkv.client.Endpoint;
import io.raftkv.client.KvException;
import io.raftkv.client.Member;
import io.raftkv.client.ctl.command.GlobalOptions;
import io.raftkv.client.ctl.command.LostException;
import java.util.List;
import picocli.CommandLine.Option;

/** The servers that a command addresses one by one: those of {@code --endpoints}, or all members. */
final class ClusterEndpoints {
    @Option(names = "--cluster", description = "Address all members of the cluster, not only --endpoints.")
    private boolean cluster;

    /** @throws LostException if a member that has started cannot be addressed, because leaving it out would pass for success */
    List<Endpoint> of(GlobalOptions kvctl) {
        try (var client = kvctl.connect()) {
            if (!cluster) {
                return client.endpoints();
            }
            var members = client.memberList().members();
            boolean lacksUrls = !kvctl.keyspace().isEmpty()
                    && !kvctl.keyspace().equals("default")
                    && members.stream().anyMatch(member -> member.endpoint().isEmpty());
            return lacksUrls
                    ? ofMachines(members, kvctl)
                    : members.stream()
                            .filter(member -> !member.clientUrls().isEmpty()) // it has not started yet
                            .map(member -> member.endpoint()
                                    .orElseThrow(
                                            () -> new LostException("--cluster: cannot use the client URL of member "
                                                    + Long.toHexString(member.id())
                                                    + "; name the members in --endpoints instead")))
                            .toList();
        }
    }

    /** A replica without ports of its own serves the calls that name its keyspace at the client URL of its machine. */
    private static List<Endpoint> ofMachines(List<Member> replicas, GlobalOptions kvctl) {
        List<Member> machines;
        try (var first = kvctl.connectToFirstKeyspace()) {
            machines = first.memberList().members();
        } catch (KvException refused) {
            throw unreachable("the machines cannot be listed (" + refused.getMessage() + ")");
        }
        return replicas.stream()
                .map(replica -> machines.stream()
                        .filter(machine -> machine.peerUrls().equals(replica.peerUrls()))
                        .flatMap(machine -> machine.endpoint().stream())
                        .findFirst()
                        .orElseThrow(() -> unreachable(
                                "the machine of replica " + Long.toHexString(replica.id()) + " is unknown")))
                .toList();
    }

    private static LostException unreachable(String reason) {
        return new LostException("--cluster: this keyspace has no client URLs of its own, and " + reason
                + "; name its machines in --endpoints instead");
    }
}
