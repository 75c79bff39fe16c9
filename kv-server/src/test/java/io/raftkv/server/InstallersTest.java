package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.common.FreePorts;
import io.raftkv.common.tls.Identity;
import io.raftkv.common.tls.SelfSigned;
import io.raftkv.server.config.ServerCommand;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts servers with the command lines, variables and files that installers of Kubernetes write for an etcd. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "other systems have only one address on the loopback interface")
@Tag("slow")
class InstallersTest {

    private static final Pattern PATH = Pattern.compile("(?<=[ =])/[a-z][^,\\s]*");
    private static final Pattern PORT = Pattern.compile("(?<=:)23\\d\\d\\b");

    /** Where the private key begins that PKCS #8 wraps, if it has 2048 bits. */
    private static final int START_OF_RSA_KEY = 26;

    private static final Identity CERTIFICATE =
            SelfSigned.create("CN=etcd", List.of("127.0.0.1", "127.0.0.2"), Duration.ofDays(1));

    private final Map<String, String> ports = new HashMap<>();

    @TempDir
    Path root;

    @ParameterizedTest
    @ValueSource(strings = {"kubeadm-etcd-3.5.args", "kubeadm-etcd-3.6.args", "kubeone.args", "talos.args"})
    void theirCommandLineStartsAServer(String file) throws Exception {
        assertStarts(Map.of(), adapted(file).lines().toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"kubespray.env", "bitnami.env"})
    void theirVariablesStartAServer(String file) throws Exception {
        var environment = new HashMap<String, String>();
        adapted(file).lines().filter(line -> !line.startsWith("#")).forEach(line -> {
            int equals = line.indexOf('=');
            environment.put(line.substring(0, equals), line.substring(equals + 1));
        });
        assertStarts(environment, List.of());
    }

    /** k3s and RKE2 write the file into the data directory. */
    @ParameterizedTest
    @ValueSource(strings = {"k3s.yaml", "rke2.yaml", "bitnami.yaml"})
    void theirFileStartsAServer(String file) throws Exception {
        var text = adapted(file);
        var dataDir = Path.of(text.lines()
                .filter(line -> line.startsWith("data-dir: "))
                .findFirst()
                .orElseThrow()
                .substring("data-dir: ".length()));
        var config = Files.writeString(Files.createDirectories(dataDir).resolve("config"), text);

        assertStarts(Map.of(), List.of("--config-file=" + config));
    }

    private static void assertStarts(Map<String, String> environment, List<String> arguments) {
        var config = ServerCommand.parse(arguments, environment, new PrintWriter(new StringWriter()))
                .orElseThrow();
        try (var server = KvServer.start(config, PatientClock.SHARED)) {
            assertThat(server.failure().toCompletableFuture()).isNotDone();
        }
    }

    /** The content of a resource, with paths in the temporary directory, loopback addresses and free ports. */
    private String adapted(String resource) throws Exception {
        var text = Files.readString(Path.of("src/test/resources/installers", resource))
                .replace("10.0.0.1", "127.0.0.2");
        text = PORT.matcher(text)
                .replaceAll(port -> ports.computeIfAbsent(
                        port.group(), any -> FreePorts.pick(1).getFirst().toString()));
        for (var path : PATH.matcher(text)
                .results()
                .map(found -> found.group())
                .distinct()
                .toList()) {
            writeKeyOrCertificate(Path.of(root + path));
        }
        return PATH.matcher(text).replaceAll(path -> root + path.group());
    }

    private void writeKeyOrCertificate(Path path) throws IOException, GeneralSecurityException {
        var name = path.getFileName().toString();
        if (!name.matches(".*\\.(crt|key|pem)")) {
            return;
        }
        Files.createDirectories(path.getParent());
        if (name.startsWith("jwt")) {
            Files.writeString(path, rsaKey());
        } else if (name.contains("key")) {
            CERTIFICATE.write(root.resolve("certificate"), path);
        } else {
            CERTIFICATE.write(path, root.resolve("key"));
        }
    }

    /** In the format that Helm generates. */
    private static String rsaKey() throws GeneralSecurityException {
        var generator = KeyPairGenerator.getInstance("RSA");
        generator.initialize(2048);
        var encoded = generator.generateKeyPair().getPrivate().getEncoded();
        var key = Arrays.copyOfRange(encoded, START_OF_RSA_KEY, encoded.length);
        return "-----BEGIN RSA PRIVATE KEY-----\n"
                + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(key)
                + "\n-----END RSA PRIVATE KEY-----\n";
    }
}
