package io.raftkv.server.observe;

import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.LeaseGrpc;
import io.raftkv.client.proto.etcdserverpb.WatchGrpc;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The meters of clients' calls, with the names and labels that etcd gives them. Thread-safe. */
public final class RequestMeters {

    /** The codes that etcd's alerts count as failures of the server. */
    private static final List<Status.Code> FAILURES = List.of(
            Status.Code.UNKNOWN,
            Status.Code.FAILED_PRECONDITION,
            Status.Code.RESOURCE_EXHAUSTED,
            Status.Code.INTERNAL,
            Status.Code.UNAVAILABLE,
            Status.Code.DATA_LOSS,
            Status.Code.DEADLINE_EXCEEDED);

    /** The bounds of etcd's histogram, and two below them, because most requests take less than its first one. */
    private static final Duration[] BUCKETS = LongStream.of(
                    1_000,
                    2_500,
                    5_000,
                    10_000,
                    25_000,
                    50_000,
                    100_000,
                    250_000,
                    500_000,
                    1_000_000,
                    2_500_000,
                    5_000_000,
                    10_000_000)
            .mapToObj(micros -> Duration.ofNanos(micros * 1_000))
            .toArray(Duration[]::new);

    private static final List<String> CODES =
            Arrays.stream(Status.Code.values()).map(RequestMeters::spelled).toList();

    private final MeterRegistry registry;
    private final Map<String, OfMethod> methods = new ConcurrentHashMap<>();
    private final Counter receivedBytes;
    private final Counter sentBytes;

    /**
     * Registers the meters of the usual calls with the value 0. Prometheus would miss the first failures of a counter
     * that appears only with them. The meters of other calls appear when they are used.
     */
    public RequestMeters(MeterRegistry registry) {
        this.registry = registry;
        this.receivedBytes = bytes("received", "Bytes of clients' requests, as protobuf messages");
        this.sentBytes = bytes("sent", "Bytes of responses to clients, as protobuf messages");
        Stream.of(KVGrpc.getRangeMethod(), KVGrpc.getPutMethod(), KVGrpc.getDeleteRangeMethod(), KVGrpc.getTxnMethod())
                .forEach(method -> FAILURES.forEach(of(method)::handled));
        of(WatchGrpc.getWatchMethod());
        of(LeaseGrpc.getLeaseKeepAliveMethod());
    }

    private Counter bytes(String direction, String description) {
        return Counter.builder("etcd.network.client.grpc." + direction + ".bytes")
                .description(description)
                .register(registry);
    }

    /** The name of a code as Go spells it, such as {@code DeadlineExceeded}. */
    public static String nameOf(Status.Code code) {
        return CODES.get(code.value());
    }

    private static String spelled(Status.Code code) {
        return switch (code) {
            case OK -> "OK";
            case CANCELLED -> "Canceled";
            default ->
                Arrays.stream(code.name().split("_"))
                        .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                        .collect(Collectors.joining());
        };
    }

    /** The meters of a method. Only for methods that the server has, because each one adds time series. */
    public OfMethod of(MethodDescriptor<?, ?> method) {
        var known = methods.get(method.getFullMethodName());
        return known != null
                ? known
                : methods.computeIfAbsent(method.getFullMethodName(), name -> new OfMethod(method));
    }

    /** Counts the bytes of a request. */
    public void received(int bytes) {
        receivedBytes.increment(bytes);
    }

    /** Counts the bytes of a response. */
    public void sent(int bytes) {
        sentBytes.increment(bytes);
    }

    /** The meters of one method. */
    public final class OfMethod {
        private final Tags tags;
        private final Counter started;
        private final AtomicReferenceArray<@Nullable Counter> handled = new AtomicReferenceArray<>(CODES.size());

        /** Null for streams, whose duration says nothing about the server. */
        private final @Nullable Timer handling;

        private OfMethod(MethodDescriptor<?, ?> method) {
            this.tags = Tags.of(
                    "grpc_service", String.valueOf(method.getServiceName()),
                    "grpc_method", String.valueOf(method.getBareMethodName()),
                    "grpc_type", typeOf(method));
            this.started = Counter.builder("grpc.server.started")
                    .description("Calls that clients have started")
                    .tags(tags)
                    .register(registry);
            this.handling = method.getType() == MethodDescriptor.MethodType.UNARY
                    ? Timer.builder("grpc.server.handling")
                            .description("Time from the start of a call until its response was sent")
                            .tags(tags)
                            .serviceLevelObjectives(BUCKETS)
                            .register(registry)
                    : null;
            handled(Status.Code.OK);
        }

        private static String typeOf(MethodDescriptor<?, ?> method) {
            return switch (method.getType()) {
                case UNARY -> "unary";
                case CLIENT_STREAMING -> "client_stream";
                case SERVER_STREAMING -> "server_stream";
                case BIDI_STREAMING, UNKNOWN -> "bidi_stream";
            };
        }

        /** Counts a call that has begun. */
        public void started() {
            started.increment();
        }

        /** Counts a call that has ended after this many nanoseconds. */
        public void ended(Status.Code code, long nanos) {
            handled(code).increment();
            if (handling != null) {
                handling.record(nanos, TimeUnit.NANOSECONDS);
            }
        }

        private Counter handled(Status.Code code) {
            var counter = handled.get(code.value());
            if (counter == null) {
                counter = Counter.builder("grpc.server.handled")
                        .description("Calls that have ended, by their status")
                        .tags(tags.and("grpc_code", nameOf(code)))
                        .register(registry);
                handled.set(code.value(), counter);
            }
            return counter;
        }
    }
}
