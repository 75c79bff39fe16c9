package io.raftkv.server.api.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import at.favre.lib.crypto.bcrypt.BCrypt;
import io.grpc.Attributes;
import io.grpc.Grpc;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.ServerInterceptors;
import io.grpc.ServerTransportFilter;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.raftkv.client.proto.etcdserverpb.AuthStatusResponse;
import io.raftkv.client.proto.etcdserverpb.KVGrpc;
import io.raftkv.client.proto.etcdserverpb.PutRequest;
import io.raftkv.client.proto.etcdserverpb.PutResponse;
import io.raftkv.common.tls.CertificateNames;
import io.raftkv.common.tls.SelfSigned;
import io.raftkv.server.SimulatedMember;
import io.raftkv.server.auth.Logins;
import io.raftkv.server.auth.PasswordWorker;
import io.raftkv.server.auth.Passwords;
import io.raftkv.server.auth.Tokens;
import io.raftkv.server.auth.Users;
import io.raftkv.server.config.AuthSettings.CommonNames;
import io.raftkv.server.config.TokenSettings;
import io.raftkv.server.permissions.Caller;
import java.io.InputStream;
import java.lang.reflect.Proxy;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests users who are identified by the certificate of their connection. The connections here only claim to have one. */
@Tag("slow")
class CertificateUsersTest {
    private static final String PASSWORD = "changeit";

    @TempDir
    Path directory;

    private final SimulatedMember member = new SimulatedMember();
    private final Metadata headers = new Metadata();

    @BeforeEach
    void requireUsers() {
        Users.usual()
                .forEach(request ->
                        member.await(member.replicated().proposeAsCaller(request.build(), AuthStatusResponse.class)));
    }

    @Test
    void commonNameIsTheUser() throws Exception {
        assertThat(callerWith("CN=ann, O=team a", CommonNames.IDENTIFY_USERS))
                .isEqualTo(Caller.of("ann", member.store().auth().revision()));
    }

    @Test
    void certificateOfNobodyOrWithoutANameGivesNoRights() {
        assertThatThrownBy(() -> callerWith("CN=bob", CommonNames.IDENTIFY_USERS))
                .hasMessageContaining("permission denied");
        assertThatThrownBy(() -> callerWith("O=team a", CommonNames.IDENTIFY_USERS))
                .hasMessageContaining("user name is empty");
        assertThatThrownBy(() -> callerWith("CN=ann", CommonNames.IGNORED)).hasMessageContaining("user name is empty");
    }

    @Test
    void certificateOfAGatewayIsNotThatOfItsClients() {
        headers.put(Authentication.GATEWAY, "*/*");

        assertThatThrownBy(() -> callerWith("CN=ann", CommonNames.IDENTIFY_USERS))
                .hasMessageContaining("user name is empty");
    }

    @Test
    void nameIsReadAsItIsWrittenInTheCertificate() {
        assertThat(nameIn("O=x,CN=a\\,b \\\"c\\\"")).isEqualTo("a,b \"c\"");
        assertThat(nameIn("OU=CN\\=root,CN=ann")).isEqualTo("ann");
        assertThat(nameIn("O=CN\\=root")).isEmpty();
        assertThat(nameIn("CN=J\u00fcrgen \u4e16")).isEqualTo("J\u00fcrgen \u4e16");
    }

    /** A certificate lists the parts of a name from the general to the specific, and its text the other way round. */
    @Test
    void lastOfSeveralCommonNamesInTheCertificateIsTheUser() {
        assertThat(nameIn("CN=ann,CN=Users,DC=example")).isEqualTo("ann");
        assertThat(nameIn("CN=ann+OU=team a,CN=Users,DC=example")).isEqualTo("ann");
        assertThat(nameIn("OU=team a,CN=ann+UID=7,DC=example")).isEqualTo("ann");
        // The parts of one element are sorted by their encoding, so the longer one is the last.
        assertThat(nameIn("CN=bob+CN=anna,DC=example")).isEqualTo("anna");
        assertThat(nameIn("CN=anna+CN=bob,DC=example")).isEqualTo("anna");
    }

    private static String nameIn(String subject) {
        return CertificateNames.commonName(SelfSigned.create(subject, List.of("localhost"), Duration.ofDays(1))
                .chain()
                .getFirst());
    }

    /** Makes a call over a connection with a certificate, and returns who has made it for the service. */
    private Caller callerWith(String subject, CommonNames commonNames) throws Exception {
        var session = sessionWith(certificate(subject));
        var seen = new CompletableFuture<Caller>();
        var logins = new Logins(
                member.replicated(),
                member.store(),
                new PasswordWorker(new Passwords(BCrypt.MIN_COST, new SecureRandom()), Runnable::run),
                Tokens.of(TokenSettings.Simple.DEFAULT),
                new Random(1));
        var authentication =
                new Authentication(member.replicated(), member.store(), logins, commonNames, FirstEntry.NONE);
        var server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .addTransportFilter(new ServerTransportFilter() {
                    @Override
                    public Attributes transportReady(Attributes attributes) {
                        return attributes.toBuilder()
                                .set(Grpc.TRANSPORT_ATTR_SSL_SESSION, session)
                                .build();
                    }
                })
                .addService(ServerInterceptors.intercept(
                        new KVGrpc.KVImplBase() {
                            @Override
                            public void put(PutRequest request, StreamObserver<PutResponse> answer) {
                                seen.complete(Authentication.caller());
                                answer.onNext(PutResponse.getDefaultInstance());
                                answer.onCompleted();
                            }
                        },
                        authentication))
                .build()
                .start();
        var channel = ManagedChannelBuilder.forAddress("127.0.0.1", server.getPort())
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        try {
            var _ = KVGrpc.newBlockingStub(channel).put(PutRequest.getDefaultInstance());
            return seen.join();
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private Certificate certificate(String subject) throws Exception {
        var store = directory.resolve("keys");
        Files.deleteIfExists(store);
        var keytool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "keytool")
                                .toString(),
                        "-J-XX:TieredStopAtLevel=1",
                        "-genkeypair",
                        "-alias",
                        "client",
                        "-keyalg",
                        "EC",
                        "-dname",
                        subject,
                        "-storepass",
                        PASSWORD,
                        "-keystore",
                        store.toString())
                .redirectErrorStream(true)
                .start();
        var output = new String(keytool.getInputStream().readAllBytes(), java.nio.charset.StandardCharsets.UTF_8);
        assertThat(keytool.waitFor()).as(output).isZero();
        var keys = KeyStore.getInstance("PKCS12");
        try (InputStream file = Files.newInputStream(store)) {
            keys.load(file, PASSWORD.toCharArray());
        }
        return keys.getCertificate("client");
    }

    private static SSLSession sessionWith(Certificate certificate) {
        var values = new HashMap<Object, Object>();
        return (SSLSession) Proxy.newProxyInstance(
                CertificateUsersTest.class.getClassLoader(),
                new Class<?>[] {SSLSession.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "getPeerCertificates" -> new Certificate[] {certificate};
                    case "putValue" -> values.put(arguments[0], arguments[1]);
                    case "getValue" -> values.get(arguments[0]);
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }
}
