package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.raftkv.client.Credentials;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.Permission;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.client.Watch;
import io.raftkv.client.proto.etcdserverpb.AuthGrpc;
import io.raftkv.client.proto.etcdserverpb.AuthenticateRequest;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Tests users with three servers. */
@ExtendWith(PatientAwaits.class)
@Tag("slow")
class AuthTest {
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final String PASSWORD = "correct horse battery staple";

    @TempDir
    Path directory;

    private final List<TestServers.Place> places =
            List.of(TestServers.place("n1"), TestServers.place("n2"), TestServers.place("n3"));
    private TestServers servers;
    private KvClient root;

    @BeforeEach
    void startWithUsers() {
        servers = new TestServers(directory);
        servers.form(places);
        root = client("root");
        var auth = root.auth();
        auth.addUser(new Credentials("root", PASSWORD));
        auth.addRole("root");
        auth.grantRole("root", "root");
        auth.addUser(new Credentials("ann", PASSWORD));
        auth.addRole("writer");
        auth.grantPermission("writer", new Permission(Permission.Type.READWRITE, KeyRange.prefix("ann/")));
        auth.grantRole("ann", "writer");
        auth.enable();
    }

    @AfterEach
    void stop() {
        root.close();
        servers.close();
    }

    private KvClient client(String user) {
        return new KvClient(KvClientConfig.of(
                        places.stream().map(TestServers.Place::endpoint).toList())
                .requestTimeout(Duration.ofSeconds(20))
                .credentials(user, PASSWORD));
    }

    /** etcd's clients send each request to another member. */
    @Test
    void tokenIsAcceptedByAllMembersAtOnceAndNeitherItNorThePasswordIsWrittenAnywhere() throws IOException {
        var logged = new ListAppender<ILoggingEvent>();
        var logger = (Logger) LoggerFactory.getLogger("io.raftkv");
        var level = logger.getLevel();
        logger.setLevel(Level.DEBUG);
        logged.start();
        logger.addAppender(logged);
        var channels = new ArrayList<ManagedChannel>();
        var secrets = new ArrayList<>(List.of(PASSWORD, "forged-token"));
        try {
            for (var place : places) {
                channels.add(ManagedChannelBuilder.forAddress(
                                place.endpoint().host(), place.endpoint().port())
                        .usePlaintext()
                        .build());
            }
            for (var issuer : channels) {
                var token = AuthGrpc.newBlockingStub(issuer)
                        .authenticate(AuthenticateRequest.newBuilder()
                                .setName("ann")
                                .setPassword(PASSWORD)
                                .build())
                        .getToken();
                secrets.add(token);
                channels.forEach(channel -> put(channel, token));
            }
            assertThatThrownBy(() -> put(channels.getFirst(), "forged-token"))
                    .hasMessageContaining("invalid auth token");
        } finally {
            channels.forEach(ManagedChannel::shutdownNow);
            logger.detachAppender(logged);
            logger.setLevel(level);
        }

        for (String secret : secrets) {
            assertThat(logged.list)
                    .noneMatch(event -> event.getFormattedMessage().contains(secret));
            assertThat(filesWith(secret)).isEmpty();
        }
        assertThat(filesWith("writer")).as("the search finds something").isNotEmpty();
    }

    private static void put(ManagedChannel channel, String token) {
        var headers = new Metadata();
        headers.put(TOKEN, token);
        var _ = KVGrpc.newBlockingStub(channel)
                .withInterceptors(MetadataUtils.newAttachHeadersInterceptor(headers))
                .put(PutRequest.newBuilder()
                        .setKey(ByteString.copyFromUtf8("ann/key"))
                        .build());
    }

    private List<Path> filesWith(String text) throws IOException {
        var found = new ArrayList<Path>();
        try (var files = Files.walk(directory)) {
            for (var file : files.filter(Files::isRegularFile).toList()) {
                if (Files.readString(file, StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    @Test
    void clientLogsInAgainByItselfWhenItsTokenIsNoLongerValid() throws Exception {
        try (var ann = client("ann");
                var watcher = ann.watch(Watch.of(KeyRange.prefix("ann/")))) {
            ann.put("ann/a", "1");
            assertThat(watcher.next().events()).hasSize(1);
            assertThatThrownBy(() -> ann.get("bob/a"))
                    .isInstanceOf(RequestRefusedException.class)
                    .hasMessage("etcdserver: permission denied");
            assertThatThrownBy(() -> ann.watch(Watch.of("bob/a")))
                    .isInstanceOf(RequestRefusedException.class)
                    .hasMessage("etcdserver: permission denied");

            root.auth().disable();
            root.auth().enable(); // makes all tokens invalid
            ann.put("ann/a", "2");
            assertThat(watcher.next().events()).hasSize(1);
            try (var another = ann.watch(Watch.of("ann/a").from(1))) {
                assertThat(another.next().events()).isNotEmpty();
            }

            root.auth().deleteUser("ann");
            assertThatThrownBy(() -> ann.put("ann/a", "3"))
                    .isInstanceOf(RequestRefusedException.class)
                    .hasMessageContaining("authentication failed");
            assertThatThrownBy(() -> {
                        while (true) {
                            watcher.next();
                        }
                    })
                    .isInstanceOf(RequestRefusedException.class);
        }
    }
}
