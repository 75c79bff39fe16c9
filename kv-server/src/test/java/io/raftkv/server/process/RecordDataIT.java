package io.raftkv.server.process;

import static io.raftkv.client.Compare.exists;
import static io.raftkv.client.Compare.valueEquals;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.raftkv.client.Delete;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KvClient;
import io.raftkv.client.KvClientConfig;
import io.raftkv.client.KvException;
import io.raftkv.client.Member;
import io.raftkv.client.Op;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.common.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Not a test: lets the servers of a commit write the archives that {@code RecordedDataTest} opens. {@code
 * src/test/resources/data/README.md} explains how to run it.
 */
@EnabledIfSystemProperty(named = RecordDataIT.COMMIT, matches = ".+")
@Tag("slow")
class RecordDataIT {

    static final String COMMIT = "raftkv.record.commit";

    /**
     * Uses the token of the tests, a short log so that a new member needs a snapshot, and a long timeout to avoid
     * elections.
     */
    private static final List<String> MORE_FLAGS = List.of(
            "--initial-cluster-token=tests",
            "--snapshot-count=40",
            "--snapshot-catchup-entries=10",
            "--election-timeout=5000",
            "--heartbeat-interval=500");

    private static final ByteString BINARY_KEY = ByteString.copyFrom(new byte[] {(byte) 0xff, 0, 7});

    /** A hundred years. */
    private static final long LEASE_SECONDS = 3_155_760_000L;

    @RegisterExtension
    final FixedPorts ports = new FixedPorts();

    @RegisterExtension
    final ServerProcesses processes = new ServerProcesses();

    RecordDataIT() throws IOException {}

    private final String commit = System.getProperty(COMMIT);
    private final ServerBuild build = ServerBuild.ofCommit(commit);
    private final Map<TestMember, ServerProcess> running = new LinkedHashMap<>();
    private List<TestMember> everybody = List.of();

    @BeforeEach
    void startInitialMembers() {
        everybody = IntStream.rangeClosed(1, 5).mapToObj(this::member).toList();
        var initialMembers = everybody.subList(0, 3);
        initialMembers.forEach(member -> start(member, initialMembers));
    }

    private TestMember member(int number) {
        var name = "n" + number;
        int clientPort = FreePorts.pick(1).getFirst();
        return new TestMember(
                name,
                clientPort,
                FixedPorts.peerPort(number),
                processes.directory().resolve(name));
    }

    @Test
    void clusterWithAPast() {
        try (var client = client(everybody)) {
            writeWhateverThereIs(client);
            writeLeases(client, 0x10);
            replaceAMember(client, everybody.get(1), everybody.get(3));
            addAndRemoveALearner(client, everybody.get(4));
            client.compact(client.get("any").header().revision() - 20);
            writeWhateverThereIs(client);
            loseTheLeaderWithEntriesThatNobodyElseHas(client);
            writeWhateverThereIs(client);
            writeLeases(client, Long.MAX_VALUE - 0x10);
            var contents = contents();
            kill(List.copyOf(running.keySet()));
            DataArchive.pack(everybody.subList(0, 4), contents, archive(""));
        }
    }

    /** The value of the key "session" is the id of the session that has written it. */
    @Test
    void clusterWithAnOpenSession() {
        var initialMembers = everybody.subList(0, 3);
        try (var client = client(initialMembers)) {
            var member = awaitLeader(client).endpoint();
            client.put("before", "kept");
            writeLeases(client, 0x10);
            long session = SessionCalls.open(member);
            SessionCalls.put(member, session, 1, "session", Long.toString(session));
            for (int i = 0; i < 40; i++) {
                client.put("many", "versions");
            }
            await("the session in the files of all stores")
                    .atMost(ServerProcess.TIMEOUT)
                    .until(() -> initialMembers.stream().allMatch(RecordDataIT::hasTable));
            SessionCalls.put(member, session, 2, "only in the log", "value");
            var contents = contents();
            kill(List.copyOf(running.keySet()));
            DataArchive.pack(initialMembers, contents, archive("-session"));
        }
    }

    /** Later releases survive it. */
    @Test
    @EnabledIfSystemProperty(named = COMMIT, matches = "34057d1.*")
    void clusterThatDiedOfNestedTxns() {
        try (var client = client(everybody.subList(0, 3))) {
            awaitLeader(client);
            client.put("before", "kept");
            var contents = contents();
            Op nested = Put.of("deep", "value");
            for (int level = 0; level < 50; level++) {
                nested = Txn.when().then(nested);
            }
            client.txnAsync((Txn) nested);
            await("a majority has died of it")
                    .atMost(ServerProcess.TIMEOUT)
                    .until(() -> running.values().stream()
                                    .filter(ServerProcess::isAlive)
                                    .count()
                            < 2);
            kill(List.copyOf(running.keySet()));
            DataArchive.pack(everybody.subList(0, 3), contents, archive("-nested-txns"));
        }
    }

    private Path archive(String kind) {
        return Path.of("src", "test", "resources", "data", commit + kind + ".zip");
    }

    private static KvClient client(Collection<TestMember> members) {
        var endpoints = members.stream().map(TestMember::endpoint).toList();
        return new KvClient(KvClientConfig.of(endpoints).requestTimeout(ServerProcess.TIMEOUT));
    }

    private void start(TestMember member, List<TestMember> others, String... more) {
        var flags = member.flags(others, more);
        flags.addAll(MORE_FLAGS);
        running.put(member, processes.start(build, member.name(), flags));
    }

    private void kill(List<TestMember> members) {
        members.forEach(member -> running.remove(member).kill());
    }

    /** Writes many versions of a few keys, deleted keys, recreated keys, and Txns that took either branch. */
    private static void writeWhateverThereIs(KvClient client) {
        for (int i = 0; i < 40; i++) {
            client.put("key-" + i % 7, "value " + i);
        }
        client.delete("key-3");
        client.put("key-3", "");
        client.delete("key-4");
        client.put(Put.of(BINARY_KEY, randomBytes(3_000)));
        client.txn(Txn.when(exists(utf8("key-1")))
                .then(
                        Put.of("then", "1"),
                        Get.of("key-1"),
                        Txn.when(valueEquals(utf8("key-2"), utf8("something else")))
                                .then(Put.of("never", "written"))
                                .otherwise(
                                        Delete.of("key-5"),
                                        Txn.when()
                                                .then(
                                                        Put.of("three levels down", "2"),
                                                        Get.of(KeyRange.prefix("key-")),
                                                        Put.of("and another", "3"))))
                .otherwise(Put.of("otherwise", "4")));
        client.txn(
                Txn.when(exists(utf8("never"))).then(Put.of("never", "5")).otherwise(Delete.of(KeyRange.prefix("th"))));
    }

    /** Grants leases that outlast every test: with keys, without any, and one that is revoked. A key changes its lease. */
    private void writeLeases(KvClient client, long firstId) {
        var member = awaitLeader(client).endpoint();
        for (long id = firstId; id < firstId + 4; id++) {
            LeaseCalls.grant(member, id, LEASE_SECONDS);
        }
        for (int i = 0; i < 6; i++) {
            client.put(Put.of("leased-" + firstId + "-" + i, "value").lease(firstId + i % 3));
        }
        client.put(Put.of("leased-" + firstId + "-0", "moved").lease(firstId + 1));
        client.put("leased-" + firstId + "-3", "detached");
        LeaseCalls.revoke(member, firstId + 2);
    }

    private void replaceAMember(KvClient client, TestMember former, TestMember next) {
        var members = new ArrayList<>(running.keySet());
        members.add(next);
        long id = client.memberAdd(List.of(next.peerUrl()), Member.Role.VOTER)
                .member()
                .id();
        start(next, members, "--initial-cluster-state=existing");
        await("member " + Long.toHexString(id) + " votes")
                .atMost(ServerProcess.TIMEOUT)
                .ignoreExceptionsInstanceOf(KvException.class)
                .until(() -> client.memberList().members().stream()
                        .anyMatch(member -> member.id() == id && member.role() == Member.Role.VOTER));
        client.memberRemove(idOf(client, former));
        running.remove(former).awaitExit();
    }

    private static void addAndRemoveALearner(KvClient client, TestMember learner) {
        client.memberAdd(List.of(learner.peerUrl()), Member.Role.LEARNER);
        client.memberRemove(idOf(client, learner));
    }

    private static long idOf(KvClient client, TestMember member) {
        return client.memberList().members().stream()
                .filter(listed -> listed.peerUrls().contains(member.peerUrl()))
                .findFirst()
                .orElseThrow()
                .id();
    }

    /** Kills a leader whose log ends with uncommitted entries, which the entries of the other members must replace. */
    private void loseTheLeaderWithEntriesThatNobodyElseHas(KvClient client) {
        var leader = awaitLeader(client);
        var others = running.keySet().stream()
                .filter(member -> !member.equals(leader))
                .toList();
        kill(others);
        try (var last = client(List.of(leader))) {
            for (int i = 0; i < 20; i++) {
                last.putAsync(Put.of("lost-" + i, "never committed"));
            }
            await("entries in the log").until(() -> logHas(leader, "never committed"));
            kill(List.of(leader));
        }
        others.forEach(member -> start(member, everybody.subList(0, 4)));
        awaitLeader(client);
    }

    private static boolean hasTable(TestMember member) {
        try (var files = Files.walk(member.dataDir().resolve("store"))) {
            return files.anyMatch(file -> file.toString().endsWith(".sst"));
        } catch (IOException | UncheckedIOException changing) {
            return false;
        }
    }

    private static boolean logHas(TestMember member, String text) throws IOException {
        try (var segments = Files.list(member.dataDir().resolve("raft").resolve("log"))) {
            for (var segment : segments.toList()) {
                if (Files.readString(segment, StandardCharsets.ISO_8859_1).contains(text)) {
                    return true;
                }
            }
            return false;
        }
    }

    private TestMember awaitLeader(KvClient client) {
        return await("a leader")
                .atMost(ServerProcess.TIMEOUT)
                .ignoreExceptionsInstanceOf(KvException.class)
                .until(
                        () -> running.keySet().stream()
                                .filter(member ->
                                        client.status(member.endpoint()).isLeader())
                                .findFirst(),
                        Optional::isPresent)
                .orElseThrow();
    }

    private StoredContents contents() {
        try (var client = client(running.keySet())) {
            return StoredContents.of(client);
        }
    }

    private static ByteString utf8(String text) {
        return ByteString.copyFromUtf8(text);
    }

    private static ByteString randomBytes(int howMany) {
        var bytes = new byte[howMany];
        new Random(howMany).nextBytes(bytes);
        return ByteString.copyFrom(bytes);
    }
}
