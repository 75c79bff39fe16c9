package io.raftkv.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.sim.internal.Damage;
import io.raftkv.server.config.ConfigFile;
import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DamagedConfigFileTest {
    private static final String WHOLE = """
            # the first member
            name: n1
            listen-client-urls: "http://127.0.0.1:2379,http://[::1]:2379"
            initial-cluster: n1=http://127.0.0.1:2380
            client-transport-security:
              cert-file: /etc/raft-kv/größe.pem
              client-cert-auth: yes
            cipher-suites: [TLS_AES_128_GCM_SHA256, &a TLS_AES_256_GCM_SHA384]
            snapshot-count: 010_000
            """;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"name: !!int []", "name: !!int x", "name: ._", "? [&a [*a]]\n: 1"})
    void valueThatYamlCannotConstructIsRefused(String text) throws IOException {
        Path file = Files.writeString(directory.resolve("raft-kv.yml"), text);

        assertThatThrownBy(() -> ConfigFile.read(file))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("not valid YAML");
    }

    @Test
    void anyTextIsReadOrRefused() {
        Damage.tryOut(WHOLE.getBytes(UTF_8), damaged -> {
            try {
                ConfigFile.read(Files.write(directory.resolve("raft-kv.yml"), damaged));
            } catch (StartRefusedException refused) {
                // names the file and the reason
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
    }
}
