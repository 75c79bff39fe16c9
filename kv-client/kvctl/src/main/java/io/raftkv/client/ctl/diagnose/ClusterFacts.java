package io.raftkv.client.ctl.diagnose;

import io.raftkv.client.Endpoint;
import io.raftkv.client.HashKvResult;
import io.raftkv.client.Member;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * All that is known about a cluster.
 *
 * @param now the time of this machine
 * @param members as the most current server knows them; empty if none has answered
 * @param servers the members that have answered, each of them once
 * @param strangers the servers of other clusters that have answered
 * @param silent the endpoints that have not answered
 * @param certificates those that the endpoints have presented
 * @param hashes of the members' keys at one revision, by their ids
 * @param notChecked what could not be examined, and why
 */
record ClusterFacts(
        Instant now,
        List<Member> members,
        List<ServerFacts> servers,
        List<ServerFacts> strangers,
        List<Silence> silent,
        Map<Endpoint, Validity> certificates,
        Map<Long, HashKvResult> hashes,
        List<String> notChecked) {

    /**
     * An endpoint that has not reported its status.
     *
     * @param metrics they need no login, so a server may provide them nevertheless
     */
    record Silence(Endpoint endpoint, String reason, Metrics metrics) {
        /** The beginning of the reason if the server runs, but has no data and waits to become a member. */
        static final String WAITING = "not a member yet: ";

        /** The reason if the port closes each connection before it has read anything. */
        static final String FULL = "it closes new connections at once, as a server does that has too many connections";
    }

    /** When a certificate is valid. */
    record Validity(Instant from, Instant until) {}

    /** Whether it is the endpoint at which a survey asks the member. Ignores the scheme, which users may leave out. */
    static boolean isAt(Member member, Endpoint endpoint) {
        return member.endpoint()
                .filter(own -> own.host().equals(endpoint.host()) && own.port() == endpoint.port())
                .isPresent();
    }

    /**
     * Whether it is any of the member's client URLs, in any spelling. Members may share one, such as that of a load
     * balancer, so this says neither who answers there nor that the member has been asked.
     */
    static boolean advertises(Member member, Endpoint endpoint) {
        for (String url : member.clientUrls()) {
            try {
                var own = Endpoint.parse(url);
                if (hostOf(own).equals(hostOf(endpoint)) && own.port() == endpoint.port()) {
                    return true;
                }
            } catch (IllegalArgumentException unusable) {
                // Such as the Unix socket of an etcd, which no endpoint names.
            }
        }
        return false;
    }

    /** One spelling for each host, as far as that needs no lookup. */
    private static String hostOf(Endpoint endpoint) {
        var host = endpoint.host().toLowerCase(Locale.ROOT);
        return host.equals("127.0.0.1") || host.equals("::1") ? "localhost" : host;
    }

    /** The name of a member, with the id that commands need. */
    String name(long id) {
        var hex = Long.toHexString(id);
        return members.stream()
                .filter(member -> member.id() == id && !member.name().isEmpty())
                .map(member -> member.name() + " (" + hex + ")")
                .findFirst()
                .orElse("member " + hex);
    }

    /** Whether {@code kv-server/bin/cluster} has started the servers, so that the user has its commands, and no flags to set. */
    boolean isLocalCluster() {
        return servers.stream()
                .anyMatch(
                        server -> !server.metrics().all("raftkv_local_cluster").isEmpty());
    }

    /**
     * How to rebuild a member.
     *
     * @param id 0 if the user must find it out
     * @param withFlag the advice for servers that the user starts, with {@code %s} for the flag
     */
    String rebuild(long id, String withFlag) {
        String name = members.stream()
                .filter(member -> member.id() == id)
                .map(Member::name)
                .findFirst()
                .orElse("NAME");
        return isLocalCluster()
                ? "run 'kv-server/bin/cluster rebuild " + name + "'"
                : withFlag.formatted("--rebuild-from-peers=" + (id == 0 ? "ID" : Long.toHexString(id)));
    }

    String name(ServerFacts server) {
        return name(server.id());
    }

    /** The name of the member at an endpoint, or else the endpoint. */
    String name(Endpoint endpoint) {
        return servers.stream()
                .filter(server -> server.endpoint().equals(endpoint))
                .map(this::name)
                .findFirst()
                .or(() -> members.stream()
                        .filter(member -> isAt(member, endpoint))
                        .map(member -> name(member.id()))
                        .findFirst())
                .orElse(endpoint.toString());
    }

    String names(List<ServerFacts> some) {
        return String.join(", ", some.stream().map(this::name).toList());
    }
}
