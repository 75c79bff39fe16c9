package io.raftkv.jepsen.etcd;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.raftkv.client.proto.etcdserverpb.ClusterGrpc;
import io.raftkv.client.proto.etcdserverpb.MaintenanceGrpc;
import io.raftkv.client.proto.etcdserverpb.Member;
import io.raftkv.client.proto.etcdserverpb.MemberListRequest;
import io.raftkv.client.proto.etcdserverpb.StatusRequest;
import io.raftkv.client.proto.etcdserverpb.StatusResponse;
import io.raftkv.common.ProgressDeadline;
import io.raftkv.common.PrometheusText;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Observes one server with short timeouts. A result is empty if the server is down, paused, or does not know the
 * answer.
 */
final class StatusProbe implements AutoCloseable {

    private static final Duration TIMEOUT = ProgressDeadline.scale(Duration.ofMillis(500));
    private static final int OK = 200;

    /**
     * The metrics for snapshots: the acknowledged bytes of this project's server, and the number of snapshots that etcd
     * has received.
     */
    private static final List<String> SNAPSHOT_COUNTERS =
            List.of("raft_snapshots_sent_bytes_total", "etcd_network_snapshot_receive_success");

    private final HttpClient http;
    private final HttpRequest metrics;
    private final ManagedChannel channel;

    /** Observes the server at an address. {@code http} is not closed with it. */
    StatusProbe(InetSocketAddress address, HttpClient http) {
        this.http = http;
        this.metrics = HttpRequest.newBuilder(
                        URI.create("http://" + address.getHostString() + ":" + address.getPort() + "/metrics"))
                .timeout(TIMEOUT)
                .build();
        this.channel = NettyChannelBuilder.forAddress(address)
                .usePlaintext()
                .disableServiceConfigLookUp()
                .disableRetry()
                .build();
    }

    /** The current term, if the server knows its leader. */
    Optional<Long> ledTerm() {
        return status().filter(status -> status.getLeader() != 0).map(StatusResponse::getRaftTerm);
    }

    /** The current term, if the server itself leads. */
    Optional<Long> ownTerm() {
        return status().filter(
                        status -> status.getLeader() == status.getHeader().getMemberId())
                .map(StatusResponse::getRaftTerm);
    }

    private Optional<StatusResponse> status() {
        return answer(() -> MaintenanceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .status(StatusRequest.getDefaultInstance()));
    }

    /** The members as far as the server knows them, as a text that is useful only for comparison. */
    Optional<Set<String>> members() {
        return answer(() -> ClusterGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                        .memberList(MemberListRequest.newBuilder()
                                .setLinearizable(false)
                                .build()))
                .map(list -> list.getMembersList().stream()
                        .map(StatusProbe::membership)
                        .collect(Collectors.toSet()));
    }

    /** A number that grows with each part of a snapshot that arrives, until the server restarts. */
    Optional<Double> snapshots() {
        try {
            var answer = http.send(metrics, HttpResponse.BodyHandlers.ofString());
            return answer.statusCode() == OK
                    ? Optional.of(PrometheusText.parse(answer.body()).entrySet().stream()
                            .filter(metric -> SNAPSHOT_COUNTERS.contains(metric.getKey()))
                            .flatMap(metric -> metric.getValue().stream())
                            .mapToDouble(PrometheusText.Series::value)
                            .sum())
                    : Optional.empty();
        } catch (IOException noAnswer) {
            return Optional.empty();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        }
    }

    private static String membership(Member member) {
        return Long.toHexString(member.getID()) + (member.getIsLearner() ? " learner" : "");
    }

    private <A> Optional<A> answer(Supplier<A> request) {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
        try {
            return Optional.of(request.get());
        } catch (StatusRuntimeException noAnswer) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
