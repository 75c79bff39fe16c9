package io.raftkv.jepsen.system;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
