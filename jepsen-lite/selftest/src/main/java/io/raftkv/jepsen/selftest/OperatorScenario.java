package io.raftkv.jepsen.selftest;

import static io.raftkv.jepsen.sequence.ScenarioFailure.await;
import static io.raftkv.jepsen.sequence.ScenarioFailure.require;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireRefusal;
import static io.raftkv.jepsen.sequence.ScenarioFailure.until;

import com.google.protobuf.ByteString;
import io.raftkv.client.Auth;
import io.raftkv.client.Backups;
import io.raftkv.client.Credentials;
import io.raftkv.client.Endpoint;
import io.raftkv.client.Get;
import io.raftkv.client.GetResult;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.KeyspaceList;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.Member;
import io.raftkv.client.Permission;
import io.raftkv.client.Put;
import io.raftkv.client.RequestRefusedException;
import io.raftkv.client.UnavailableException;
import io.raftkv.jepsen.checker.Verdict;
import io.raftkv.jepsen.etcd.EtcdMembers;
import io.raftkv.jepsen.etcd.EtcdServers;
import io.raftkv.jepsen.os.LogFile;
import io.raftkv.jepsen.os.Poll;
import io.raftkv.jepsen.os.ServerLocation;
import io.raftkv.jepsen.os.TempDirectory;
import io.raftkv.jepsen.os.TestedProcess;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.jepsen.run.TestResult.Finding;
import io.raftkv.jepsen.sequence.ScenarioFailure;
import io.raftkv.jepsen.workload.internal.Etcd;
import io.raftkv.server.backup.command.Kvutl;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Does to a cluster of this project's real servers what its operator would, and what random faults never do. It adds a
 * keyspace, lets a member catch up by snapshots of both keyspaces, moves the leader, enables
 * users, and restores a backup. For a cluster of at least three that has recovered; nothing may follow it.
 *
 * <p>A wrong answer is a violation, and so is a wait that times out. A write with an unknown outcome, as after an election,
 * makes the verdict unknown.
 */
final class OperatorScenario {

    private static final String CHECK = SelfTest.OPERATOR.check();
    private static final String KEYSPACE = "drill";
    private static final KeyRange MANY = KeyRange.prefix("many/");
    private static final Credentials ROOT = new Credentials("root", "drill");

    /** More than the entries that the servers of a test keep in their logs. */
    private static final int KEYS = 1_200;

    private static final int WRITES_AT_ONCE = 100;

    private final EtcdServers servers;
    private final EtcdMembers members;
    private final TempDirectory temp;
    private final KvClientConfig config;

    OperatorScenario(EtcdServers servers, TempDirectory temp) {
        this.servers = servers;
        this.members = new EtcdMembers(servers);
        this.temp = temp;
        this.config = configOf(servers.ids().stream().map(servers::endpoint).toList());
    }

    private static KvClientConfig configOf(List<Endpoint> endpoints) {
        return KvClientConfig.of(endpoints).requestTimeout(Poll.LIMIT);
    }

    /** A wait in vain is a finding about the recovery, which a search confirms with a second run. */
    Finding run() {
        try (var client = KvClient.withSession(config)) {
            catchUpBySnapshots(client);
            client.compact(client.put("watched/b", "1").header().revision());
            moveLeader(client);
            enableUsers(client);
            restoreBackup();
            return new Finding(CHECK, new Verdict.Valid("snapshots, users and a restore work"));
        } catch (ScenarioFailure failure) {
            return new Finding(
                    ScenarioFailure.isLate(failure) ? "recovery" : CHECK,
                    new Verdict.Invalid(String.valueOf(failure.getMessage())));
        } catch (RequestRefusedException refused) {
            return new Finding(CHECK, new Verdict.Invalid("a correct request was refused: " + refused.getMessage()));
        } catch (UnavailableException unanswered) {
            return new Finding(
                    "recovery", new Verdict.Invalid("a scenario test waited in vain: " + unanswered.getMessage()));
        } catch (KvException disturbed) {
            return new Finding(
                    CHECK,
                    new Verdict.Unknown(
                            "a write of a scenario test may have been lost in an election: " + disturbed.getMessage()));
        }
    }

    private void catchUpBySnapshots(KvClient client) {
        client.keyspaces().add(KEYSPACE, servers.ids().size(), 0);
        until(
                "a new keyspace is not ready",
                () -> client.keyspaces().status(KEYSPACE).keyspaces().getFirst().condition()
                        == KeyspaceList.Condition.READY);
        List<Long> leaders = servers.leaders();
        long absent = servers.ids().stream()
                .filter(id -> !leaders.contains(id))
                .findFirst()
                .orElseThrow();
        servers.kill(absent);
        List<KeyValue> ofFirst = fill(client, "first");
        List<KeyValue> ofSecond;
        try (var second = KvClient.withSession(config.withKeyspace(KEYSPACE))) {
            ofSecond = fill(second, "second");
            requireEqual(
                    "the keys of a new keyspace",
                    second.get(Get.of(KeyRange.all())).pairs(),
                    ofSecond);
        }
        var alone = configOf(List.of(servers.endpoint(absent)));
        for (String when : List.of("after a snapshot", "after a snapshot and a restart")) {
            servers.kill(absent);
            servers.restart(absent);
            String disagreement = members.awaitAgreement();
            if (!disagreement.isEmpty()) {
                throw ScenarioFailure.late(when + ", " + disagreement);
            }
            requireKeys("the keys of S" + absent + " " + when, alone, ofFirst);
            requireKeys(
                    "the keys of S" + absent + " in another keyspace " + when, alone.withKeyspace(KEYSPACE), ofSecond);
        }
        Verdict state = members.sameState();
        require(!(state instanceof Verdict.Invalid), "after a snapshot, " + state.explanation());
        if (state instanceof Verdict.Unknown) {
            throw ScenarioFailure.late("after a snapshot, " + state.explanation());
        }
    }

    /** Each key is created at a revision of its own, and some are written twice or deleted. */
    private static List<KeyValue> fill(KvClient client, String tag) {
        var values = new TreeMap<String, ByteString>();
        var underWay = new ArrayDeque<CompletableFuture<?>>();
        var random = new SplittableRandom(KEYS);
        for (int i = 0; i < KEYS + KEYS / 10; i++) {
            String key = "many/%04d".formatted(i < KEYS ? i : i % KEYS * 10);
            var bytes = new byte[random.nextInt(i % 100 == 0 ? 20_000 : 40)];
            random.nextBytes(bytes);
            ByteString value = ByteString.copyFrom(bytes).concat(Etcd.bytes(tag + i));
            values.put(key, value);
            underWay.add(client.putAsync(Put.of(Etcd.bytes(key), value)));
            if (underWay.size() == WRITES_AT_ONCE) {
                await("the answer to a put", underWay.remove());
            }
        }
        underWay.forEach(put -> await("the answer to a put", put));
        client.delete(values.pollFirstEntry().getKey());
        List<KeyValue> pairs = client.get(Get.of(MANY)).pairs();
        requireEqual(
                "the values that were put", pairs.stream().map(KeyValue::value).toList(), List.copyOf(values.values()));
        return pairs;
    }

    private static void requireKeys(String what, KvClientConfig server, List<KeyValue> right) {
        try (var client = new KvClient(server)) {
            requireEqual(what, client.get(Get.of(MANY)).pairs(), right);
        }
    }

    private void moveLeader(KvClient client) {
        requireEqual(
                "the roles of the members",
                client.memberList().members().stream().map(Member::role).toList(),
                Collections.nCopies(servers.ids().size(), Member.Role.VOTER));
        until("the leader cannot be moved", () -> servers.leaders().stream().anyMatch(leader -> moves(client, leader)));
    }

    /** An election may come between any two steps, so the caller tries again. */
    private boolean moves(KvClient client, long leader) {
        long other =
                servers.ids().stream().filter(id -> id != leader).findFirst().orElseThrow();
        try {
            client.moveLeader(servers.endpoint(leader), servers.memberId(other).orElseThrow());
            return servers.leaders().contains(other);
        } catch (KvException notLeader) {
            return false;
        }
    }

    private void enableUsers(KvClient anonymous) {
        Auth auth = anonymous.auth();
        auth.addUser(ROOT);
        auth.addRole("root");
        auth.grantRole("root", "root");
        auth.addUser(new Credentials("reader", "old"));
        auth.addRole("readers");
        auth.grantRole("reader", "readers");
        var permission = new Permission(Permission.Type.READ, MANY);
        auth.grantPermission("readers", permission);
        auth.grantPermission("readers", new Permission(Permission.Type.READWRITE, KeyRange.prefix("watched/")));
        auth.revokePermission("readers", KeyRange.prefix("watched/"));
        requireEqual("the permissions of a role", auth.permissionsOf("readers").permissions(), List.of(permission));
        requireEqual("the users", auth.users().names(), List.of("reader", "root"));
        try (var second = new KvClient(config.withKeyspace(KEYSPACE))) { // it must not stay open
            second.auth().addUser(ROOT);
            second.auth().grantRole("root", "root");
            second.auth().enable();
        }
        auth.enable();
        try (var root = new KvClient(asRoot(config));
                var reader = new KvClient(config.credentials("reader", "old"))) {
            reader.get("many/0001");
            // The token is outdated then, and the library must log in again.
            root.auth().changePassword(new Credentials("reader", "old"));
            reader.get("many/0001");
            root.auth().changePassword(new Credentials("reader", "new"));
            requireRefusal("a read with a former password", () -> reader.get("many/0001"));
        }
        requireUsers("", config);
    }

    private static KvClientConfig asRoot(KvClientConfig anonymous) {
        return anonymous.credentials(ROOT.user(), ROOT.password());
    }

    private static void requireUsers(String when, KvClientConfig server) {
        try (var anonymous = new KvClient(server);
                var reader = new KvClient(server.credentials("reader", "new"))) {
            reader.get("many/0001");
            requireRefusal("a read without a user" + when, () -> anonymous.get("many/0001"));
            requireRefusal("a read without a permission" + when, () -> reader.get("watched/b"));
            requireRefusal("a write without a permission" + when, () -> reader.put("many/0001", ""));
        }
    }

    /** The restored server must have the keys, the leases and the users, at a raised revision. */
    private void restoreBackup() {
        ServerLocation place =
                ServerLocation.onLoopback(1, temp).getFirst().in(temp.path().resolve("restored"));
        var restored = configOf(List.of(new Endpoint(place.host(), place.clientPort())));
        try (var root = new KvClient(asRoot(config));
                var copy = new KvClient(asRoot(restored))) {
            long lease = root.leases().grant(Duration.ofHours(1)).id();
            long old = root.put(Put.of("backup", "1").lease(lease)).header().revision();
            root.delete("many/0002");
            root.put(Put.of("backup", "2").lease(lease));
            var all = Get.of(KeyRange.all());
            GetResult saved = root.get(all);
            start(place, save(root));
            GetResult found = copy.get(all);
            requireEqual("the keys after a restore", found.pairs(), saved.pairs());
            require(found.header().clusterId() != saved.header().clusterId(), "a restored cluster has the former id");
            require(found.header().revision() > saved.header().revision(), "a restore has not raised the revision");
            requireRefusal("a former revision after a restore", () -> copy.get(all.atRevision(old)));
            var known = copy.leases().timeToLive(lease);
            String ofLease = " of lease " + Long.toHexString(lease) + " at the server that was restored from a backup";
            requireEqual("the TTL" + ofLease, known.granted(), Duration.ofHours(1));
            requireEqual("the keys" + ofLease, known.keys(), List.of(Etcd.bytes("backup")));
            requireEqual(
                    "the next revision after a restore",
                    copy.put("backup", "3").header().revision(),
                    found.header().revision() + 1);
            requireUsers(" after a restore", restored);
        }
    }

    private Path save(KvClient root) {
        Endpoint member = config.endpoints().getFirst();
        try (var caughtUp = new KvClient(asRoot(configOf(List.of(member))))) {
            caughtUp.get("backup");
        }
        Path file = temp.path().resolve("backup.db");
        try (var output = Files.newOutputStream(file)) {
            root.backups().snapshot(member, "", Backups.Source.CURRENT, output);
            return file;
        } catch (IOException e) {
            throw new HarnessException("cannot write " + file + ": " + e, e);
        }
    }

    private void start(ServerLocation place, Path backup) {
        String peerUrl = "http://" + place.host() + ":" + place.peerPort();
        String clientUrl = "http://" + place.host() + ":" + place.clientPort();
        var flags =
                List.of("--name=restored", "--data-dir=" + place.data(), "--initial-advertise-peer-urls=" + peerUrl);
        var said = new ByteArrayOutputStream();
        var output = new PrintStream(said, true, StandardCharsets.UTF_8);
        var restore = Stream.concat(Stream.of("snapshot", "restore", backup.toString()), flags.stream());
        place.createDirectory();
        int status = Kvutl.run(restore.toArray(String[]::new), output, output);
        require(
                status == 0,
                "a backup cannot be restored: "
                        + said.toString(StandardCharsets.UTF_8).strip());
        var command = new ArrayList<>(servers.program().command(List.of(EtcdServers.nativeDirectoryOf(place))));
        command.addAll(flags);
        command.addAll(List.of(
                "--listen-peer-urls=" + peerUrl,
                "--listen-client-urls=" + clientUrl,
                "--advertise-client-urls=" + clientUrl));
        var server = TestedProcess.start(command, Map.of(), place.log());
        temp.atEnd(server::kill);
        try (var client = new KvClient(asRoot(KvClientConfig.of(clientUrl)))) {
            until("a restored server does not serve", () -> {
                require(server.isAlive(), "a restored server has ended: " + LogFile.lastLine(place.log()));
                try {
                    client.get("backup");
                    return true;
                } catch (UnavailableException starting) {
                    return false;
                }
            });
        }
    }
}
