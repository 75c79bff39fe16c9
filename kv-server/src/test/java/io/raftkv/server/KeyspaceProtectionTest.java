package io.raftkv.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No keyspace is less protected than the cluster, unless its own root has disabled authentication in it. */
class KeyspaceProtectionTest {
    @TempDir
    Path directory;

    private TestServers cluster;

    @BeforeEach
    void start() {
        cluster = new TestServers(directory, 1);
        cluster.start(1);
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void addedKeyspaceRequiresTheUsersOfDefault() {
        enableAuth("default", "p");

        kvctl("--user=root:p keyspace add plain --replicas=1").ok();
        kvctl("--user=root:p keyspace add limited --replicas=1 --rate=100").ok();
        kvctl("--user=root:p keyspace add copied --replicas=1 --copy-auth").ok();

        assertRequires("plain", "p");
        assertRequires("limited", "p");
        assertRequires("copied", "p");
    }

    @Test
    void authenticationIsNotEnabledWhileAKeyspaceWouldStayOpen() {
        kvctl("user add root:p").ok();
        kvctl("keyspace add events --replicas=1").ok();
        kvctl("keyspace add copied --replicas=1 --copy-auth").ok();

        assertThat(kvctl("auth enable").failed()).contains("would stay open to everyone: copied, events.");
        enableAuth("events", "q");
        assertThat(kvctl("auth enable").failed()).contains("would stay open to everyone: copied.");
        kvctl("get key").ok();

        kvctl("--keyspace=copied auth enable").ok();
        kvctl("auth enable").ok();
        assertRequires("default", "p");

        kvctl("--keyspace=events --user=root:q auth disable").ok();
        assertThat(kvctl("--user=root:p auth enable").failed()).contains("open to everyone: events.");
        assertThat(kvctl("auth enable").failed()).doesNotContain("events");
    }

    @Test
    void snapshotWithoutAuthenticationIsRestoredWithTheUsersOfDefault() {
        kvctl("put key value").ok();
        Path withoutUsers = save("default", "first.db");
        kvctl("user add root:former").ok();
        Path withUnusedUsers = save("default", "second.db");
        kvctl("user delete root").ok();
        enableAuth("default", "p");

        assertThat(kvctl("--user=root:p keyspace restore events " + withoutUsers + " --replicas=1")
                        .ok())
                .contains("by those of default");
        assertRequires("events", "p");
        kvctl("--user=root:p keyspace restore events " + withUnusedUsers + " --replace=events")
                .ok();
        cluster.stop(1);
        cluster.start(1);

        assertRequires("events", "p");
        kvctl("--keyspace=events --user=root:former get key").failed();
        assertThat(kvctl("--keyspace=events --user=root:p get key").ok()).contains("value");
    }

    @Test
    void restoreNeitherOpensAKeyspaceNorReplacesTheUsersThatItsSnapshotRequires() {
        kvctl("keyspace add events --replicas=1").ok();
        Path open = save("events", "open.db");
        enableAuth("events", "q");
        Path closed = save("events --user=root:q", "closed.db");

        assertThat(kvctl("keyspace restore events " + open + " --replace=events")
                        .failed())
                .contains("events has authentication, but the snapshot has none");
        assertRequires("events", "q");

        enableAuth("default", "p");
        kvctl("--user=root:p keyspace restore events " + closed + " --replace=events")
                .ok();
        assertRequires("events", "q");
    }

    private Path save(String keyspace, String name) {
        kvctl("--keyspace=" + keyspace + " snapshot save " + directory.resolve(name))
                .ok();
        return directory.resolve(name);
    }

    private void enableAuth(String keyspace, String password) {
        kvctl("--keyspace=" + keyspace + " user add root:" + password).ok();
        kvctl("--keyspace=" + keyspace + " auth enable").ok();
    }

    private void assertRequires(String keyspace, String password) {
        assertThat(kvctl("--keyspace=" + keyspace + " get key").failed()).contains("user name is empty");
        kvctl("--keyspace=" + keyspace + " --user=root:" + password + " get key")
                .ok();
    }

    private TestServers.Said kvctl(String line) {
        return cluster.kvctl(1, line);
    }
}
