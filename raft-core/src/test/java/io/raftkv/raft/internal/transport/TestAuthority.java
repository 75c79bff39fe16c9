package io.raftkv.raft.internal.transport;

import io.raftkv.raft.transport.PeerSecurity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** A certificate authority that begins with the test: nothing expires, and no key lies in the repository. */
public final class TestAuthority {

    private static final String PASSWORD = "changeit";

    private final Path directory;
    private final Path keyStore;
    private final Path certificate;

    private TestAuthority(Path directory) {
        this.directory = directory;
        keyStore = directory.resolve("authority.p12");
        certificate = directory.resolve("ca.pem");
    }

    /** Makes one that keeps its files in a new directory of this name. */
    public static TestAuthority create(Path parent, String name) {
        return create(parent, name, "+0d");
    }

    /** The same for a CA whose two days of validity begin at another time, such as {@code -3d}. */
    static TestAuthority create(Path parent, String name, String start) {
        try {
            var authority = new TestAuthority(Files.createDirectory(parent.resolve(name)));
            authority.keytool(
                    "-genkeypair", "-alias", "ca", "-dname", "CN=" + name, "-ext", "bc:c", "-startdate", start);
            write(
                    authority.certificate,
                    "CERTIFICATE",
                    authority.load().getCertificate("ca").getEncoded());
            return authority;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Makes a key and a certificate for it, and tells how a server uses them and wants the same of others. */
    public PeerSecurity.Tls issue(String name, String subjectAlternativeNames) {
        return issue(name, subjectAlternativeNames, "serverAuth,clientAuth");
    }

    /** The same with only these extended key usages. */
    public PeerSecurity.Tls issue(String name, String subjectAlternativeNames, String usages) {
        keytool(
                "-genkeypair",
                "-alias",
                name,
                "-signer",
                "ca",
                "-dname",
                "CN=" + name,
                "-ext",
                "san=" + subjectAlternativeNames,
                "-ext",
                "eku=" + usages);
        var tls = new PeerSecurity.Tls(
                directory.resolve(name + ".pem"),
                directory.resolve(name + ".key"),
                certificate,
                PeerSecurity.ClientAuth.REQUIRED);
        try {
            var keys = load();
            write(tls.certificate(), "CERTIFICATE", keys.getCertificate(name).getEncoded());
            write(
                    tls.privateKey(),
                    "PRIVATE KEY",
                    keys.getKey(name, PASSWORD.toCharArray()).getEncoded());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
        return tls;
    }

    private KeyStore load() {
        try {
            return KeyStore.getInstance(keyStore.toFile(), PASSWORD.toCharArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void keytool(String... arguments) {
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.add("-J-XX:TieredStopAtLevel=1"); // half the processor time, for so short a run
        command.addAll(List.of(arguments));
        command.addAll(List.of(
                "-keyalg",
                "EC",
                "-groupname",
                "secp256r1",
                "-validity",
                "2",
                "-storetype",
                "PKCS12",
                "-keystore",
                keyStore.toString(),
                "-storepass",
                PASSWORD));
        try {
            var log = directory.resolve("keytool.log").toFile();
            int exit = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(log)
                    .start()
                    .waitFor();
            if (exit != 0) {
                throw new IllegalStateException(command + ": " + Files.readString(log.toPath()));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void write(Path file, String kind, byte[] bytes) {
        var lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
        try {
            Files.writeString(
                    file,
                    "-----BEGIN " + kind + "-----\n" + lines + "\n-----END " + kind + "-----\n",
                    StandardCharsets.US_ASCII);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
