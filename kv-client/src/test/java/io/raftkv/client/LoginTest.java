package io.raftkv.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.internal.ClientEnvironment;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthenticateRequest;
import io.raftkv.client.proto.etcdserverpb.AuthenticateResponse;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.client.proto.raftkv.OpenSessionRequest;
import io.raftkv.client.proto.raftkv.OpenSessionResponse;
import io.raftkv.client.proto.raftkv.SessionGrpc;
import io.raftkv.common.FreePorts;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LoginTest {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Context.Key<String> SENT = Context.keyWithDefault("sent", "none");

    /** The tokens of all puts and logins, in order. */
    private final List<String> calls = new CopyOnWriteArrayList<>();

    /** The only valid token; empty if the cluster does not require users. */
    private volatile String valid = "1";

    private volatile String validPassword = "right";

    /** Whether the next put loses its response, and the password changes before the client knows. */
    private volatile boolean losesResponseAndPassword;

    private Server server;

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", FreePorts.pick()))
                .addService(new Puts())
                .addService(new Logins())
                .addService(new Sessions())
                .intercept(new TokenReader())
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    private KvClient client(String password) {
        return new KvClient(configuration(password));
    }

    private KvClientConfig configuration(String password) {
        return KvClientConfig.of("127.0.0.1:" + server.getPort())
                .dialTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1))
                .credentials("ann", password);
    }

    @Test
    void oneLoginServesAllRequestsUntilTheTokenIsRefused() {
        try (var client = client("right")) {
            client.put("a", "1");
            client.put("a", "2");
            valid = "2";
            client.put("a", "3");
        }

        assertThat(calls).containsExactly("login", "put 1", "put 1", "put 1", "login", "put 2");
    }

    @Test
    void aNewLoginDoesNotReturnToAServerThatTheRequestsHaveLeft() throws IOException {
        var failing = new KVGrpc.KVImplBase() {
            @Override
            public void put(PutRequest request, StreamObserver<PutResponse> answer) {
                answer.onError(Status.UNAVAILABLE.asException());
            }
        };
        var left = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", FreePorts.pick()))
                .addService(failing)
                .addService(new AuthGrpc.AuthImplBase() {
                    @Override
                    public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> answer) {
                        calls.add("login at the first");
                        answer.onNext(
                                AuthenticateResponse.newBuilder().setToken("0").build());
                        answer.onCompleted();
                    }
                })
                .build()
                .start();
        var both = KvClientConfig.of("127.0.0.1:" + left.getPort(), "127.0.0.1:" + server.getPort());
        try (var client = new KvClient(both.dialTimeout(Duration.ofMinutes(1))
                .requestTimeout(Duration.ofMinutes(1))
                .credentials("ann", "right"))) {
            assertThatThrownBy(() -> client.put("a", "1")).isInstanceOf(KvException.class);
            client.put("a", "2");
        } finally {
            left.shutdownNow();
        }

        assertThat(calls).containsExactly("login at the first", "put 0", "login", "put 1");
    }

    @Test
    void wrongPasswordFailsEachRequestWithTheServersMessage() {
        try (var client = client("wrong")) {
            for (int i = 0; i < 2; i++) {
                assertThatThrownBy(() -> client.put("a", "1"))
                        .isInstanceOf(RequestRefusedException.class)
                        .hasMessage("etcdserver: authentication failed, invalid user ID or password");
            }
        }

        assertThat(calls).containsExactly("login", "login");
    }

    @Test
    void failedLoginAfterALostResponseLeavesTheOutcomeUnknown() {
        losesResponseAndPassword = true;
        try (var client = KvClient.withSession(configuration("right"))) {
            assertThatThrownBy(() -> client.put("a", "1"))
                    .isInstanceOf(OutcomeUnknownException.class)
                    .hasMessageContaining("invalid user ID or password");
            assertThatThrownBy(() -> client.put("a", "2")).isInstanceOf(RequestRefusedException.class);
        }

        assertThat(calls).startsWith("login", "put 1", "put 1", "login", "login");
    }

    /** Two calls carry an old token, and the refusal of the second arrives after the first has failed to log in. */
    @Test
    void lateRefusalOfAnOldTokenLeadsToANewLoginAlthoughTheLastOneHasFailed() {
        try (var connections = Connections.to(configuration("wrong"), ClientEnvironment.SYSTEM)) {
            var login = connections.login();
            assertThatThrownBy(login.token()::join).hasCauseInstanceOf(RequestRefusedException.class);

            login.discard("old");

            assertThatThrownBy(login.token()::join).hasCauseInstanceOf(RequestRefusedException.class);
        }

        assertThat(calls).containsExactly("login", "login");
    }

    @Test
    void clusterWithoutUsersGetsNoTokenUntilItRequiresUsers() {
        valid = "";
        try (var client = client("right")) {
            client.put("a", "1");
            valid = "1";
            client.put("a", "2");
        }

        assertThat(calls).containsExactly("login", "put none", "put none", "login", "put 1");
    }

    @Test
    void passwordIsNotPrinted() {
        assertThat(KvClientConfig.of("a:1").credentials("ann", "secret").toString())
                .contains("ann")
                .doesNotContain("secret");
    }

    private final class Puts extends KVGrpc.KVImplBase {
        @Override
        public void put(PutRequest request, StreamObserver<PutResponse> answer) {
            calls.add("put " + SENT.get());
            if (losesResponseAndPassword) {
                losesResponseAndPassword = false;
                validPassword = "new";
                valid = "2";
                answer.onError(Status.UNAVAILABLE.asException());
            } else if (valid.isEmpty() || valid.equals(SENT.get())) {
                answer.onNext(PutResponse.getDefaultInstance());
                answer.onCompleted();
            } else {
                answer.onError(
                        SENT.get().equals("none")
                                ? Status.INVALID_ARGUMENT
                                        .withDescription("etcdserver: user name is empty")
                                        .asException()
                                : Status.UNAUTHENTICATED
                                        .withDescription("etcdserver: invalid auth token")
                                        .asException());
            }
        }
    }

    private final class Logins extends AuthGrpc.AuthImplBase {
        @Override
        public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> answer) {
            calls.add("login");
            if (valid.isEmpty()) {
                answer.onError(Status.FAILED_PRECONDITION
                        .withDescription("etcdserver: authentication is not enabled")
                        .asException());
            } else if (request.getPassword().equals(validPassword)) {
                answer.onNext(AuthenticateResponse.newBuilder().setToken(valid).build());
                answer.onCompleted();
            } else {
                answer.onError(Status.INVALID_ARGUMENT
                        .withDescription("etcdserver: authentication failed, invalid user ID or password")
                        .asException());
            }
        }
    }

    private static final class Sessions extends SessionGrpc.SessionImplBase {
        @Override
        public void open(OpenSessionRequest request, StreamObserver<OpenSessionResponse> answer) {
            answer.onNext(OpenSessionResponse.newBuilder().setId(7).build());
            answer.onCompleted();
        }
    }

    private static final class TokenReader implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            var token = headers.get(TOKEN);
            var context = token == null ? Context.current() : Context.current().withValue(SENT, token);
            return Contexts.interceptCall(context, call, headers, next);
        }
    }
}
