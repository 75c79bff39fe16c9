package io.raftkv.client.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.client.Endpoint;
import io.raftkv.client.FakeServer;
import io.raftkv.client.StubServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that an option has its effect without the options that usually accompany it. */
@Tag("slow")
class SingleOptionTest {
    private static final String KVUTL = "raftkv.kvutl";

    private final ByteArrayOutputStream printed = new ByteArrayOutputStream();

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            put a b                        | --prev-kv             | prev_kv: true
            put a b                        | --lease=1f            | lease: 31
            put a b                        | --ignore-lease        | ignore_lease: true
            put a                          | --ignore-value        | ignore_value: true
            del a                          | --prev-kv             | prev_kv: true
            del a                          | --prefix              | range_end: "b"
            get a                          | --keys-only           | keys_only: true
            get a                          | --rev=7               | revision: 7
            get a                          | --min-create-rev=7    | min_create_revision: 7
            get a                          | --max-create-rev=7    | max_create_revision: 7
            get a                          | --min-mod-rev=7       | min_mod_revision: 7
            get a                          | --max-mod-rev=7       | max_mod_revision: 7
            get a                          | --consistency=s       | serializable: true
            endpoint hashkv                | --rev=7               | revision: 7
            user add a                     | --no-password         | no_password: true
            user add a                     | --new-user-password=b | password: "b"
            role grant-permission r read a | --prefix              | range_end: "b"
            role revoke-permission r a     | --prefix              | range_end: "b"
            member ok-to-stop a            | --restart             | restart: true
            keyspace add a                 | --replicas=5          | replicas: 5
            keyspace add a                 | --quota=7MiB          | quota_bytes: 7340032
            keyspace add a                 | --rate=7              | rate: 7
            keyspace add a                 | --dry-run             | dry_run: true
            keyspace set a                 | --replicas=5          | replicas: 5
            keyspace set a                 | --quota=7MiB          | quota_bytes: 7340032
            keyspace set a                 | --rate=7              | rate: 7
            keyspace move a --to=b         | --from=c              | from: "c"
            keyspace move a --to=b         | --dry-run             | dry_run: true
            keyspace drain a               | --shrink              | shrink: true
            keyspace drain a               | --dry-run             | dry_run: true
            keyspace undrain a             | --dry-run             | dry_run: true
            """)
    void optionReachesTheRequestWhoseRefusalFailsTheCommand(String command, String option, String field)
            throws IOException {
        try (var server = new StubServer(0)) {
            assertThat(run(server.endpoint(), command + " " + option))
                    .as("%s", printed)
                    .isEqualTo(1);

            assertThat(server.requests().getFirst().toString().lines().map(String::strip))
                    .contains(field);
        }
    }

    @ParameterizedTest
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "the stand-in for kvutl is a shell script")
    @CsvSource(delimiter = '|', textBlock = """
            diagnose --log=a                      | diagnose --output=text --log=a
            diagnose --data-dir=a                 | diagnose --output=text --data-dir=a
            diagnose --log=a --log=- --data-dir=b | diagnose --output=text --data-dir=b --log=a --log=-
            diagnose --log=a -o json              | diagnose --output=json --log=a
            diagnose --data-dir=a -w json         | diagnose --output=json --data-dir=a
            snapshot status a -w json             | snapshot status --write-out=json a
            snapshot restore a --data-dir=b       | snapshot restore a --data-dir=b
            """)
    void commandAboutFilesIsLeftToKvutl(String line, String passedOn, @TempDir Path directory) throws IOException {
        var kvutl = Files.writeString(directory.resolve("kvutl"), "#!/bin/sh\necho \"$@\" >\"$0.out\"\nexit 7\n");
        assertThat(kvutl.toFile().setExecutable(true)).isTrue();
        System.setProperty(KVUTL, kvutl.toString());
        // This server lists no members, which a survey would try to reach.
        try (var server = FakeServer.that(FakeServer.Behaviour.REFUSES)) {
            assertThat(run(server.endpoint(), line)).as("%s", printed).isEqualTo(7);

            assertThat(directory.resolve("kvutl.out")).content().isEqualToIgnoringCase(passedOn + "\n");
        } finally {
            System.clearProperty(KVUTL);
        }
    }

    private int run(Endpoint server, String line) {
        var out = new PrintStream(printed, true, StandardCharsets.UTF_8);
        var words = ("--command-timeout=1m --endpoints=" + server + " " + line).split(" ", -1);
        return Kvctl.run(words, InputStream.nullInputStream(), out, out);
    }
}
