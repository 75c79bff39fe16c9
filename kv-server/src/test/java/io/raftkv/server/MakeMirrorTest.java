package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.raftkv.client.Credentials;
import io.raftkv.client.Delete;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.Op;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.client.ctl.KvctlRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code kvctl make-mirror} with one server, which is source and destination under different prefixes. */
@Tag("slow")
class MakeMirrorTest {
    private static final int TXNS = 11;
    private static final int KEYS_PER_TXN = 100;

    @TempDir
    Path directory;

    @Test
    void theDestinationHasTheKeysAndThenFollowsEveryChange() throws IOException, InterruptedException {
        var place = TestServers.place("n1");
        try (var servers = new TestServers(directory);
                var client = TestServers.client(List.of(place))) {
            servers.form(List.of(place));
            for (int i = 0; i < TXNS; i++) {
                int first = i * KEYS_PER_TXN;
                client.txn(Txn.when()
                        .then(IntStream.range(first, first + KEYS_PER_TXN)
                                .mapToObj(key -> Put.of("from/" + key, "value " + key))
                                .toArray(Op[]::new)));
            }

            var mirror = kvctl(place, "--prefix=from/", "--dest-prefix=to/");
            try {
                await().until(() -> contents(client, "to/").equals(contents(client, "from/")));
                client.txn(Txn.when().then(Put.of("from/1", "changed"), Delete.of("from/2"), Put.of("from/new", "")));
                await().until(() -> contents(client, "to/").equals(contents(client, "from/")));
                assertThat(contents(client, "to/")).hasSize(TXNS * KEYS_PER_TXN).contains("1=changed", "new=");
            } finally {
                mirror.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void theDestinationCanRequireAUser() throws IOException, InterruptedException {
        var place = TestServers.place("n1");
        try (var servers = new TestServers(directory);
                var anonymous = TestServers.client(List.of(place));
                var client = new KvClient(KvClientConfig.of(List.of(place.endpoint()))
                        .requestTimeout(Duration.ofMinutes(1))
                        .credentials("root", "p"))) {
            servers.form(List.of(place));
            anonymous.put("from/1", "one");
            anonymous.auth().addUser(new Credentials("root", "p"));
            anonymous.auth().addRole("root");
            anonymous.auth().grantRole("root", "root");
            anonymous.auth().enable();

            var mirror = kvctl(place, "--prefix=from/", "--dest-prefix=to/", "--user=root:p", "--dest-user=root:p");
            try {
                await().until(() -> contents(client, "to/").equals(List.of("1=one")));
            } finally {
                mirror.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void eachUserNeedsOnlyThePrefixOfItsSideAndARefusalNamesTheSide() throws IOException, InterruptedException {
        var place = TestServers.place("n1");
        try (var servers = new TestServers(directory);
                var anonymous = TestServers.client(List.of(place))) {
            servers.form(List.of(place));
            anonymous.put("from/1", "one");
            for (String name : List.of("root", "from", "to")) {
                anonymous.auth().addUser(new Credentials(name, "p"));
                anonymous.auth().addRole(name);
                anonymous.auth().grantRole(name, name);
                var grant = List.of(
                        "--endpoints=" + place.endpoint(),
                        "role",
                        "grant-permission",
                        name,
                        "readwrite",
                        name + "/",
                        "--prefix");
                assertThat(KvctlRun.of(grant).code()).isZero();
            }
            anonymous.auth().enable();

            for (var side : Map.of("to", "source", "from", "destination").entrySet()) {
                String user = side.getKey() + ":p";
                var refused =
                        kvctl(place, "--prefix=from/", "--dest-prefix=to/", "--user=" + user, "--dest-user=" + user);
                try {
                    await().until(() -> !refused.isAlive());
                } finally {
                    refused.destroyForcibly().waitFor();
                }
                assertThat(refused.exitValue()).isEqualTo(1);
                assertThat(output()).contains("the " + side.getValue() + " has refused", "permission denied");
            }

            var mirror = kvctl(place, "--prefix=from/", "--dest-prefix=to/", "--user=from:p", "--dest-user=to:p");
            try {
                await().until(() -> output().contains("copied 1 keys") || !mirror.isAlive());
                assertThat(output()).contains("copied 1 keys");
            } finally {
                mirror.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void aMirrorThatIsStoppedSaysWhereToResumeSoThatNoDeletionIsMissed() throws IOException, InterruptedException {
        var place = TestServers.place("n1");
        try (var servers = new TestServers(directory);
                var client = TestServers.client(List.of(place))) {
            servers.form(List.of(place));
            client.put("from/1", "one");
            var first = kvctl(place, "--prefix=from/", "--dest-prefix=to/");
            try {
                await().until(() -> output().contains("now following"));
                client.put("from/2", "two");
                await().until(() -> contents(client, "to/").size() == 2);
            } finally {
                first.destroy();
                first.waitFor();
            }
            client.delete("from/1");

            var resume = output().lines().toList().getLast().replace("kvctl make-mirror: to resume, add ", "");
            var forgetful = kvctl(place, "--prefix=from/", "--dest-prefix=to/");
            assertThat(forgetful.waitFor()).isOne();
            assertThat(output()).contains("keys that the source lacks, such as to/1;");
            var ahead = kvctl(place, "--prefix=from/", "--dest-prefix=to/", "--rev=100");
            assertThat(ahead.waitFor()).isOne();
            assertThat(output()).contains("the source is only at revision");

            var second = kvctl(place, "--prefix=from/", "--dest-prefix=to/", resume);
            try {
                await().until(() -> contents(client, "to/").equals(List.of("2=two")));
            } finally {
                second.destroyForcibly().waitFor();
            }
        }
    }

    @Test
    void keysThatOnlyTheDestinationHasNeedMergeButEarlierCopiesDoNot() throws IOException, InterruptedException {
        var place = TestServers.place("n1");
        try (var servers = new TestServers(directory);
                var client = TestServers.client(List.of(place))) {
            servers.form(List.of(place));
            List.of("from/1", "from/2", "to/2", "other/own").forEach(key -> client.put(key, ""));

            for (var flags : List.of(List.of("to/", "false"), List.of("other/", "true"))) {
                var mirror = kvctl(place, "--prefix=from/", "--dest-prefix=" + flags.get(0), "--merge=" + flags.get(1));
                try {
                    await().until(() -> output().contains("now following"));
                } finally {
                    mirror.destroyForcibly().waitFor();
                }
            }

            assertThat(contents(client, "to/")).containsExactly("1=", "2=");
            assertThat(contents(client, "other/")).containsExactly("1=", "2=", "own=");
        }
    }

    @Test
    void aMirrorWhoseSourceWasRemovedOffersNoRevisionToResume() throws IOException, InterruptedException {
        var place = TestServers.place("n1");
        try (var servers = new TestServers(directory)) {
            servers.form(List.of(place));
            String at = "--endpoints=" + place.endpoint();
            await().until(() -> KvctlRun.of(List.of(at, "keyspace", "add", "events", "--replicas=1"))
                            .code()
                    == 0);
            var mirror = kvctl(place, "--keyspace=events", "--rev=2");
            try {
                await().until(() -> output().contains("following changes from revision 2"));
                KvctlRun.of(List.of(at, "keyspace", "remove", "events", "--confirm=events"));
                await().until(() -> !mirror.isAlive());
            } finally {
                mirror.destroyForcibly().waitFor();
            }

            assertThat(output()).contains("no keyspace").doesNotContain("to resume");
        }
    }

    private Process kvctl(TestServers.Place place, String... flags) throws IOException {
        var kvctl = KvctlRun.process(
                "--endpoints=" + place.endpoint(),
                "make-mirror",
                place.endpoint().toString());
        kvctl.command().addAll(List.of(flags));
        return kvctl.redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(directory.resolve("output").toFile())
                .start();
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output"));
    }

    private static List<String> contents(KvClient client, String prefix) {
        return client.get(Get.of(KeyRange.prefix(prefix))).pairs().stream()
                .map(pair -> pair.key().toStringUtf8().substring(prefix.length()) + "="
                        + pair.value().toStringUtf8())
                .toList();
    }
}
