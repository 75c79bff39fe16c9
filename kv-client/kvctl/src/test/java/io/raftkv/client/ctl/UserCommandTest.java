package io.raftkv.client.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.authpb.Permission;
import io.raftkv.client.proto.etcdserverpb.AuthEnableRequest;
import io.raftkv.client.proto.etcdserverpb.AuthEnableResponse;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthRoleAddRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleAddResponse;
import io.raftkv.client.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import io.raftkv.client.proto.etcdserverpb.AuthRoleGrantPermissionResponse;
import io.raftkv.client.proto.etcdserverpb.AuthUserAddRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserAddResponse;
import io.raftkv.client.proto.etcdserverpb.AuthUserGrantRoleRequest;
import io.raftkv.client.proto.etcdserverpb.AuthUserGrantRoleResponse;
import io.raftkv.client.proto.etcdserverpb.AuthenticateRequest;
import io.raftkv.client.proto.etcdserverpb.AuthenticateResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks which requests the commands about users and roles send. */
@Tag("slow")
class UserCommandTest {
    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private final ByteArrayOutputStream err = new ByteArrayOutputStream();
    private final List<Message> requests = new CopyOnWriteArrayList<>();
    private Server server;

    @BeforeEach
    void start() throws IOException {
        server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addService(new Recorder())
                .build()
                .start();
    }

    @AfterEach
    void stop() {
        server.shutdownNow();
    }

    private int run(String input, String... words) {
        var all =
                new java.util.ArrayList<>(List.of("--endpoints=127.0.0.1:" + server.getPort(), "--command-timeout=5m"));
        all.addAll(List.of(words));
        return Kvctl.run(
                all.toArray(String[]::new),
                new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8));
    }

    private static AuthUserAddRequest.Builder user(String name, String password) {
        return AuthUserAddRequest.newBuilder().setName(name).setPassword(password);
    }

    @Test
    void passwordOfANewUserComesFromTheArgumentsOrTheInput() {
        assertThat(run("", "user", "add", "a:b:c")).isZero();
        assertThat(run("", "user", "add", "a:b", "--new-user-password=p")).isZero();
        assertThat(run("typed\nmore\n", "user", "add", "a")).isZero();
        assertThat(run("typed", "user", "add", "a", "--interactive=false")).isZero();
        assertThat(run("", "user", "add", "a", "--no-password")).isZero();

        assertThat(requests)
                .containsExactly(
                        user("a", "b:c").build(),
                        user("a:b", "p").build(),
                        user("a", "typed").build(),
                        user("a", "typed").build(),
                        user("a", "")
                                .setOptions(io.raftkv.client.proto.authpb.UserAddOptions.newBuilder()
                                        .setNoPassword(true))
                                .build());
        assertThat(out).hasToString("User a created\nUser a:b created\n" + "User a created\n".repeat(3));
        assertThat(run("", "user", "add", "a")).isEqualTo(2);
        assertThat(err).hasToString("kvctl user: the password is empty; see kvctl user --help\n");
    }

    @Test
    void userOfTheRequestLogsInFirst() {
        assertThat(run("", "--user=root:p", "role", "add", "r")).isZero();
        assertThat(run("", "--user=root:p", "--password=q", "role", "add", "r")).isZero();
        assertThat(run("typed\n", "--user=root", "role", "add", "r")).isZero();

        assertThat(requests)
                .filteredOn(AuthenticateRequest.class::isInstance)
                .containsExactly(login("root", "p"), login("root:p", "q"), login("root", "typed"));
    }

    private static Message login(String name, String password) {
        return AuthenticateRequest.newBuilder()
                .setName(name)
                .setPassword(password)
                .build();
    }

    @Test
    void permissionIsForAKeyAnIntervalAPrefixOrAllKeysFromThereOn() {
        assertThat(run("", "role", "grant-permission", "r", "read", "k")).isZero();
        assertThat(run("", "role", "grant-permission", "r", "write", "k", "m")).isZero();
        assertThat(run("", "role", "grant-permission", "r", "readwrite", "k", "--prefix"))
                .isZero();
        assertThat(run("", "role", "grant-permission", "r", "read", "k", "--from-key"))
                .isZero();
        assertThat(run("", "role", "grant-permission", "r", "read", "", "--prefix"))
                .isZero();

        assertThat(requests)
                .extracting(request -> ((AuthRoleGrantPermissionRequest) request).getPerm())
                .extracting(
                        Permission::getPermType,
                        permission -> permission.getKey().toStringUtf8(),
                        permission -> permission.getRangeEnd().toStringUtf8())
                .containsExactly(
                        org.assertj.core.groups.Tuple.tuple(Permission.Type.READ, "k", ""),
                        org.assertj.core.groups.Tuple.tuple(Permission.Type.WRITE, "k", "m"),
                        org.assertj.core.groups.Tuple.tuple(Permission.Type.READWRITE, "k", "l"),
                        org.assertj.core.groups.Tuple.tuple(Permission.Type.READ, "k", "\0"),
                        org.assertj.core.groups.Tuple.tuple(Permission.Type.READ, "\0", "\0"));
        assertThat(run("", "role", "grant-permission", "r", "own", "k")).isEqualTo(2);
    }

    /** As etcdctl does. */
    @Test
    void requiringUsersGivesRootItsRole() {
        assertThat(run("", "auth", "enable")).isZero();

        assertThat(requests)
                .containsExactly(
                        AuthEnableRequest.getDefaultInstance(),
                        AuthRoleAddRequest.newBuilder().setName("root").build(),
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser("root")
                                .setRole("root")
                                .build(),
                        AuthEnableRequest.getDefaultInstance());
        assertThat(out).hasToString("Authentication Enabled\n");
    }

    /** Records all requests. Users can be required as soon as root has its role. */
    private final class Recorder extends AuthGrpc.AuthImplBase {
        private boolean rootHasRole;

        private <A> void answer(Message request, A response, StreamObserver<A> call) {
            requests.add(request);
            call.onNext(response);
            call.onCompleted();
        }

        @Override
        public void authEnable(AuthEnableRequest request, StreamObserver<AuthEnableResponse> call) {
            if (rootHasRole) {
                answer(request, AuthEnableResponse.getDefaultInstance(), call);
                return;
            }
            requests.add(request);
            call.onError(Status.FAILED_PRECONDITION
                    .withDescription("etcdserver: root user does not have root role")
                    .asException());
        }

        @Override
        public void authenticate(AuthenticateRequest request, StreamObserver<AuthenticateResponse> call) {
            answer(request, AuthenticateResponse.newBuilder().setToken("t").build(), call);
        }

        @Override
        public void userAdd(AuthUserAddRequest request, StreamObserver<AuthUserAddResponse> call) {
            answer(request, AuthUserAddResponse.getDefaultInstance(), call);
        }

        @Override
        public void userGrantRole(AuthUserGrantRoleRequest request, StreamObserver<AuthUserGrantRoleResponse> call) {
            rootHasRole = true;
            answer(request, AuthUserGrantRoleResponse.getDefaultInstance(), call);
        }

        @Override
        public void roleAdd(AuthRoleAddRequest request, StreamObserver<AuthRoleAddResponse> call) {
            answer(request, AuthRoleAddResponse.getDefaultInstance(), call);
        }

        @Override
        public void roleGrantPermission(
                AuthRoleGrantPermissionRequest request, StreamObserver<AuthRoleGrantPermissionResponse> call) {
            answer(request, AuthRoleGrantPermissionResponse.getDefaultInstance(), call);
        }
    }
}
