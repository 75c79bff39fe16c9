package io.raftkv.jepsen.system.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SystemExportTest {

    @Test
    void filesInSubdirectoriesAreCopiedOrListed(@TempDir Path home, @TempDir Path target) throws IOException {
        Files.createDirectory(home.resolve("lib"));
        Files.writeString(
                home.resolve("start.sh"), ". \"$here/lib/common.sh\"; python3 server.py server.conf users.txt");
        Files.writeString(home.resolve("server.py"), "from lib import store");
        Files.writeString(home.resolve("lib/store.py"), "open('schema.sql')");
        var needed = List.of("lib/common.sh", "lib/__init__.py", "schema.sql", "server.conf");
        for (String name : needed) {
            Files.createFile(home.resolve(name));
        }
        Files.createFile(home.resolve("users.txt"));
        Path file = Files.writeString(
                home.resolve("system.yaml"), "ports: 7000\nstart: sh start.sh ${data}\nclient: cat\nworkload: g-set\n");

        SystemExport.copy(SystemFile.read(file), target);

        assertThat(needed).allMatch(name -> Files.exists(target.resolve(name)));
        assertThat(target.resolve("not-copied.txt")).content().startsWith("users.txt");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {".env", ".env.local", "prod.env", "db-password.txt", "secrets.yaml", "api.token", "store.p12"})
    void fileWithTheNameOfASecretIsOnlyListed(String name, @TempDir Path home, @TempDir Path target)
            throws IOException {
        Files.writeString(home.resolve(name), "hunter2");
        Files.writeString(home.resolve("token_ring.sh"), "");

        SystemExport.copy(startedBy(home, "sh token_ring.sh --settings=" + name), target);

        assertThat(target.toFile().list()).containsExactlyInAnyOrder("system.yaml", "token_ring.sh", "not-copied.txt");
        assertThat(target.resolve("not-copied.txt")).content().startsWith(name + ": may be secret");
    }

    @ParameterizedTest
    @ValueSource(strings = {"server.conf", "start.sh", "system.yaml"})
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "has no POSIX permissions")
    void fileThatOthersMayNotReadIsOnlyListed(String name, @TempDir Path home, @TempDir Path target)
            throws IOException {
        Files.writeString(home.resolve("start.sh"), "serve server.conf");
        Files.writeString(home.resolve("server.conf"), "");
        var system = startedBy(home, "sh start.sh");
        Files.setPosixFilePermissions(home.resolve(name), PosixFilePermissions.fromString("rw-r-----"));

        SystemExport.copy(system, target);

        assertThat(target.resolve(name)).doesNotExist();
        assertThat(target.resolve("not-copied.txt")).content().startsWith(name + ": may be secret");
    }

    @Test
    void valuesOfAnOmittedFileAreHiddenInOutput(@TempDir Path home) throws IOException {
        Files.writeString(home.resolve("start.sh"), ". ./.env; serve \"$(cat password)\"");
        Files.writeString(home.resolve(".env"), "\uFEFFexport DB=\"first-4711\" # production\r\nDEBUG=true\r\n");
        Files.writeString(home.resolve("password"), "second 0815\n");

        var secrets = SystemExport.secretsOf(startedBy(home, "sh start.sh"));

        assertThat(secrets.hide("db=first-4711 debug=true, 'second 0815' at pg://ann:third@db:5432/"))
                .isEqualTo("db=REDACTED debug=true, 'REDACTED' at pg://ann:REDACTED@db:5432/");
    }

    @Test
    void onlyVariablesWithTheNameOfASecretAreHiddenInOutput() {
        var secrets = Secrets.of(
                List.of(),
                List.copyOf(Map.of("API_TOKEN", "first-4711", "PGPASSWORD", "second", "PWD", "/srv/store")
                        .entrySet()));

        assertThat(secrets.hide("first-4711 second /srv/store")).isEqualTo("REDACTED REDACTED /srv/store");
    }

    @Test
    void passwordInTheDescriptionIsHiddenInItsCopy(@TempDir Path home, @TempDir Path target) throws IOException {
        Files.writeString(Files.createDirectory(home.resolve("secrets")).resolve("db"), "hunter2");
        var system = startedBy(home, "sh secrets/db");
        Files.writeString(
                system.file(), "env: {DB_PASSWORD: first-4711, API_KEY: '${name}'}\n", StandardOpenOption.APPEND);

        SystemExport.copy(SystemFile.read(system.file()), target);

        assertThat(target.resolve("system.yaml")).content().contains("DB_PASSWORD: REDACTED, API_KEY: '${name}'");
        assertThat(target.resolve("secrets")).doesNotExist();
    }

    private static SystemDescription startedBy(Path home, String command) throws IOException {
        return SystemFile.read(Files.writeString(
                home.resolve("system.yaml"),
                "ports: 7000\nstart: " + command + " ${data}\nclient: cat\nworkload: g-set\n"));
    }

    @Test
    void aReportGetsTheScriptsAndTheirModulesButNoKey(@TempDir Path directory) throws IOException {
        Path home = Files.createDirectory(directory.resolve("my system"));
        Files.writeString(directory.resolve("client.py"), "import wire");
        Files.writeString(directory.resolve("wire.py"), "");
        Files.writeString(directory.resolve("unrelated.py"), "");
        Files.writeString(home.resolve("start.sh"), "");
        Files.writeString(home.resolve("tls.key"), "-----BEGIN PRIVATE KEY-----");
        Path file = Files.writeString(home.resolve("system.yaml"), """
                ports: 7000
                start: sh '%s/start.sh' --key=tls.key ${data}
                client: sh -c 'python3 ../client.py'
                workload: g-set
                """.formatted(home));
        Path target = directory.resolve("report");

        Path copy = target.resolve(SystemExport.copy(SystemFile.read(file), target));

        assertThat(target.toFile().list())
                .containsExactlyInAnyOrder("client.py", "wire.py", "my system", "not-copied.txt");
        assertThat(copy.getParent().toFile().list()).containsExactlyInAnyOrder("system.yaml", "start.sh");
        assertThat(copy).content().contains("sh './start.sh'");
        assertThat(target.resolve("not-copied.txt")).content().contains("tls.key");
    }
}
