package io.raftkv.server.localcluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.server.config.StartRefusedException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterFileTest {

    @TempDir
    Path directory;

    @Test
    void whatIsWrittenIsRead() {
        var members = LocalLayout.likeEtcd(3);
        var state =
                LocalClusterState.stopped(members).with(members.get(1), new LocalProcess(4_711, 1_795_000_000_000L));
        var file = new ClusterFile(directory.resolve("new"));
        assertThat(file.read()).isEmpty();

        file.write(state);

        assertThat(file.read()).contains(state);
    }

    @Test
    void aCopyHasNoProcessesButARenamedDirectoryKeepsThem() throws IOException {
        var members = LocalLayout.likeEtcd(1);
        var state = LocalClusterState.inThisProcess(members);
        var supervisor =
                new SupervisorFile(LocalProcess.of(ProcessHandle.current()), URI.create("http://127.0.0.1:1/"));
        var original = directory.resolve("original");
        new ClusterFile(original).write(state);
        supervisor.write(original);

        var copy = Files.createDirectory(directory.resolve("copy"));
        for (var name : List.of("cluster.json", "supervisor")) {
            Files.copy(original.resolve(name), copy.resolve(name));
        }
        var renamed = Files.move(original, directory.resolve("renamed"));

        assertThat(new ClusterFile(copy).read()).contains(LocalClusterState.stopped(members));
        assertThat(SupervisorFile.read(copy)).isEmpty();
        assertThat(new ClusterFile(renamed).read()).contains(state);
        assertThat(SupervisorFile.read(renamed)).contains(supervisor);
    }

    @Test
    void suggestedCommandQuotesTheDirectory() {
        var file = new ClusterFile(Path.of("my data"));
        var cluster = new ProcessCluster(file, new ServerLauncher(directory, member -> Map.of()), System.out);

        assertThat(cluster.command("stop")).endsWith("'my data'");
    }

    @Test
    void adviceToAnOperatorBecomesACommandOfTheLocalCluster() {
        var cluster = new ProcessCluster(
                new ClusterFile(directory), new ServerLauncher(directory, member -> Map.of()), System.out);

        for (String advice : List.of(
                ". Rebuild this member (see 'A damaged member' in kv-server/docs/replace-member.md), or restore a copy",
                ". Check --data-dir. If the data is lost, rebuild this member with --rebuild-from-peers=9b37",
                "; start it with --rebuild-from-peers=9b37")) {
            assertThat(cluster.withLocalAdvice("n2", "n2/1.log is damaged" + advice))
                    .isEqualTo("n2/1.log is damaged; repair it with: " + cluster.command("rebuild n2"));
        }
    }

    @Test
    void aDamagedFileIsNamed() throws Exception {
        for (var damaged : new String[] {"", "{", "[]", "{\"members\": [{\"name\": \"n1\"}]}"}) {
            Files.writeString(directory.resolve("cluster.json"), damaged);
            assertThatThrownBy(() -> new ClusterFile(directory).read())
                    .as(damaged)
                    .isInstanceOf(StartRefusedException.class)
                    .hasMessageContaining("cluster.json is damaged");
        }
    }

    @Test
    void aProcessIdThatSomebodyElseHasNowIsNotOurServer() {
        var me = LocalProcess.of(ProcessHandle.current());

        assertThat(me.isAlive()).isTrue();
        assertThat(new LocalProcess(me.pid(), me.startedAt() - 3_600_000).isAlive())
                .isFalse();
        assertThat(new LocalProcess(Integer.MAX_VALUE, me.startedAt()).isAlive())
                .isFalse();
    }

    @Test
    void serversInOneProcessRunAndCannotBeEndedOneByOne() {
        var members = LocalLayout.likeEtcd(3);
        var file = new ClusterFile(directory);
        file.write(LocalClusterState.inThisProcess(members));
        var cluster =
                new ProcessCluster(file, new ServerLauncher(directory.resolve("none"), member -> Map.of()), System.out);

        assertThat(members).allMatch(cluster.state()::isAlive);
        assertThatThrownBy(() -> cluster.control("kill", "n2"))
                .isInstanceOf(StartRefusedException.class)
                .hasMessageContaining("n2 runs in one process with the other servers (--in-process)");
        assertThatThrownBy(() -> cluster.control("restart", "n2")).hasMessageContaining("--in-process");
    }

    @Test
    void serversAreNamedByNameOrNumber() {
        var state = LocalClusterState.stopped(LocalLayout.likeEtcd(3));

        assertThat(state.member("2")).isEqualTo(state.member("n2"));
        assertThatThrownBy(() -> state.member("4"))
                .hasMessage("there is no server '4', only n1, n2, n3, leader or follower");
    }
}
