package io.raftkv.benchmarks.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PutsCommandTest {
    private final StringWriter errors = new StringWriter();
    private Server server;

    @AfterEach
    void stop() {
        if (server != null) {
            server.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--seconds=0", "--clients=1,0", "--keys=0", "--connections=0", "--warmup=-1", "--value-bytes=-1"
            })
    void impossibleValueIsRefused(String option) {
        assertThat(run(option, "--endpoints=127.0.0.1:1")).isEqualTo(2);
        assertThat(errors.toString()).contains("must be at least 1");
    }

    @Test
    void reasonOfFailedPutsIsPrinted() throws IOException {
        String endpoint = serve(answer -> answer.onError(
                Status.RESOURCE_EXHAUSTED.withDescription("no space").asException()));

        assertThat(run("--endpoints=http://" + endpoint, "--clients=1", "--keys=1", "--warmup=0", "--seconds=1"))
                .isEqualTo(1);
        assertThat(errors.toString()).contains("RESOURCE_EXHAUSTED: no space");
    }

    @Test
    void stallThatBeginsInTheWarmUpIsMeasured() throws Exception {
        String endpoint = serve(answer -> CompletableFuture.delayedExecutor(1_500, TimeUnit.MILLISECONDS)
                .execute(() -> {
                    answer.onNext(PutResponse.getDefaultInstance());
                    answer.onCompleted();
                }));
        try (var loop = new ClosedLoop(List.of(endpoint), 1, 1, 1)) {
            // On a busy machine, the warm-up can be over before the first put.
            var measured = await().pollDelay(Duration.ZERO)
                    .atMost(Duration.ofMinutes(2))
                    .until(
                            () -> loop.run(LoadWorkload.PUT, 1, Duration.ofSeconds(1), Duration.ZERO),
                            run -> run.max() > 0);

            assertThat(measured.max()).isGreaterThan(TimeUnit.SECONDS.toNanos(1));
            assertThat(measured.operations()).isZero();
        }
    }

    private String serve(Consumer<StreamObserver<PutResponse>> puts) throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new KVGrpc.KVImplBase() {
                    @Override
                    public void put(PutRequest request, StreamObserver<PutResponse> answer) {
                        puts.accept(answer);
                    }
                })
                .build()
                .start();
        return "127.0.0.1:" + server.getPort();
    }

    private int run(String... arguments) {
        return PutsCommand.commandLine().setErr(new PrintWriter(errors, true)).execute(arguments);
    }
}
