package io.raftkv.jepsen.sequence.connections;

import static io.raftkv.jepsen.sequence.ScenarioFailure.require;

import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.raftkv.common.tls.Identity;
import io.raftkv.common.tls.PemFile;
import io.raftkv.common.tls.SelfSigned;
import io.raftkv.jepsen.sequence.KvCluster;
import io.raftkv.jepsen.sequence.PeerNetwork;
import io.raftkv.jepsen.sequence.SequenceRun;
import io.raftkv.jepsen.sequence.connections.Client.Protocol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The TLS files of n1's client ports, which change while it runs. */
record Certificates(SequenceRun run, Identity common, Path certificate, Path key, Path trusted) {
    private static final String HOST = PeerNetwork.host(1);

    /** Gives n1 its own copy of the cluster's files. */
    static Certificates install(SequenceRun run, KvCluster cluster) throws IOException {
        var common = Identity.read(new PemFile("", cluster.certificate()), new PemFile("", cluster.privateKey()));
        var files = new Certificates(run, common, run.newPath("crt"), run.newPath("key"), run.newPath("ca"));
        common.write(files.certificate, files.key);
        Files.copy(files.certificate, files.trusted);
        var flags = cluster.flagsOf(1);
        Collections.addAll(flags, "--cert-file=" + files.certificate, "--trusted-ca-file=" + files.trusted);
        Collections.addAll(flags, "--key-file=" + files.key, "--client-cert-allowed-hostname=a.example," + HOST);
        return files;
    }

    /** For a client that accepts only this certificate from the server. */
    static SslContext context(@Nullable Identity own, Identity server) throws IOException {
        var context = SslContextBuilder.forClient().trustManager(server.chain());
        return (own == null ? context : context.keyManager(own.privateKey(), own.chain())).build();
    }

    void check() throws IOException {
        var root = trust(create("CN=root,O=a", "*.example", 1));
        read("the certificate of root", context(root, common), "OK");
        read("a user without roles", context(trust(create("CN=guest,O=root", HOST, 1)), common), "PERMISSION_DENIED");
        refuse("no certificate", null);
        refuse("an untrusted certificate", create("CN=root,O=a", HOST, 1));
        refuse("an expired certificate", trust(create("CN=root,O=b", HOST, -1)));
        refuse("a certificate for another host", trust(create("CN=root,O=c", "b.example", 1)));
        var renewed = create("O=renewed by the sequence", HOST, 1);
        renewed.write(certificate, key);
        read("a renewed certificate of n1", context(root, renewed), "OK");
        create("O=bad", HOST, -1).write(certificate, run.chance(50) ? key : run.newPath("lost-key"));
        read("unusable new files of n1", context(root, renewed), "OK");
        common.write(certificate, key);
    }

    private static Identity create(String subject, String host, int days) {
        return SelfSigned.create(subject, List.of(host), Duration.ofDays(days));
    }

    private Identity trust(Identity client) throws IOException {
        Path file = run.newPath("crt");
        client.write(file, run.newPath("key"));
        Files.writeString(trusted, Files.readString(trusted) + Files.readString(file));
        return client;
    }

    private void read(String what, SslContext tls, String outcome) {
        for (boolean isForwarded : List.of(false, true)) {
            var client = new Client(run, tls, run.pick(List.of(Protocol.values())), isForwarded);
            client.call(Rpc.RANGE, "key: 'a'", "with=" + what).expect(outcome);
            client.connection.drop();
        }
    }

    private void refuse(String what, @Nullable Identity own) throws IOException {
        var connection = new Connection(1, run.network().clientPort(), context(own, common), true);
        require(!connection.ping(1), "n1 must refuse a client with " + what + ", but has answered it");
    }
}
