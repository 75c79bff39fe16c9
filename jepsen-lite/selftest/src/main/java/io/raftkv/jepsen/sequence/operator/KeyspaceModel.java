package io.raftkv.jepsen.sequence.operator;

import static io.raftkv.jepsen.sequence.ScenarioFailure.await;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireEqual;
import static io.raftkv.jepsen.sequence.ScenarioFailure.requireRefusal;

import com.google.protobuf.ByteString;
import io.raftkv.client.Auth;
import io.raftkv.client.Credentials;
import io.raftkv.client.Delete;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.KvClient;
import io.raftkv.client.Permission;
import io.raftkv.client.Put;
import io.raftkv.client.Txn;
import io.raftkv.client.Watch;
import io.raftkv.jepsen.sequence.SequenceRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The expected contents of a keyspace. Methods that take a client change the keyspace, too. */
final class KeyspaceModel {

    private static final Get ALL = Get.of(KeyRange.all());
    private static final int KEYS = 12;

    /** From empty values to those that are stored separately, and span several pages of a backup. */
    private static final List<Integer> VALUE_LIMITS = List.of(1, 40, 40, 600, 5_000, 40_000);

    /** All versions of all keys, in the order of a watch. Version 0 is a deletion. */
    private final List<KeyValue> history = new ArrayList<>();

    final Map<Long, Duration> leases = new LinkedHashMap<>();

    /** Each user has a role and a password that equal its name. */
    final Map<String, Permission> users = new TreeMap<>();

    long revision = 1;
    long compacted;
    boolean wasRaised;

    KeyspaceModel copy() {
        var copy = new KeyspaceModel();
        copy.history.addAll(history);
        copy.leases.putAll(leases);
        copy.users.putAll(users);
        copy.revision = revision;
        copy.compacted = compacted;
        copy.wasRaised = wasRaised;
        return copy;
    }

    /** Raises the revision and compacts up to it, as a restore can. */
    void raiseTo(long raised) {
        revision = raised;
        compacted = raised;
        wasRaised = true;
    }

    List<KeyValue> keysAt(long wanted) {
        var keys = new TreeMap<String, KeyValue>();
        var versions = history.stream().filter(pair -> pair.modRevision() <= wanted);
        versions.forEach(pair -> keys.put(pair.key().toStringUtf8(), pair));
        return keys.values().stream().filter(pair -> pair.version() > 0).toList();
    }

    /** Makes one random change. */
    void change(KvClient client, SequenceRun run) {
        var key = ByteString.copyFromUtf8("key/" + run.random().nextInt(KEYS));
        if (leases.size() < 2) {
            var ttl = Duration.ofHours(run.random().nextInt(2, 1_000));
            leases.put(client.leases().grant(ttl).id(), ttl);
        }
        long lease = run.pick(List.copyOf(leases.keySet()));
        if (run.chance(5)) {
            client.leases().revoke(lease);
            leases.remove(lease);
            recordDeletion(pair -> pair.lease() == lease);
        } else if (run.chance(15)) {
            client.delete(Delete.of(key));
            recordDeletion(pair -> pair.key().equals(key));
        } else if (run.chance(8) && compacted < revision) {
            compacted = run.random().nextLong(compacted, revision) + 1;
            client.compact(compacted);
        } else {
            var value = new byte[run.random().nextInt(run.pick(VALUE_LIMITS))];
            run.random().nextBytes(value);
            put(client, Put.of(key, ByteString.copyFrom(value)).lease(run.chance(40) ? lease : 0));
        }
    }

    void put(KvClient client, Put... puts) {
        var before = keysAt(revision++);
        var result = client.txn(Txn.when().then(puts));
        requireEqual("the revision of a write", result.header().revision(), revision);
        for (Put put : puts) {
            var old = before.stream().filter(it -> it.key().equals(put.key())).findAny();
            long created = old.map(KeyValue::createRevision).orElse(revision);
            long version = old.map(KeyValue::version).orElse(0L) + 1;
            history.add(new KeyValue(put.key(), put.value(), created, revision, version, put.lease()));
        }
    }

    private void recordDeletion(Predicate<KeyValue> which) {
        var keys = keys(which);
        revision += keys.isEmpty() ? 0 : 1;
        keys.forEach(key -> history.add(new KeyValue(key, ByteString.EMPTY, 0, revision, 0, 0)));
    }

    private List<ByteString> keys(Predicate<KeyValue> which) {
        return keysAt(revision).stream().filter(which).map(KeyValue::key).toList();
    }

    void addUser(Auth auth, Permission.Type type) {
        String name = "user" + users.size();
        var permission = new Permission(type, KeyRange.prefix(name));
        auth.addUser(new Credentials(name, name));
        auth.addRole(name);
        auth.grantRole(name, name);
        auth.grantPermission(name, permission);
        users.put(name, permission);
    }

    /** Compares everything that root can read with this model. */
    void check(String where, KvClient client) {
        var current = client.get(ALL);
        requireEqual("the keys" + where, current.pairs(), keysAt(revision));
        requireEqual("the revision" + where, current.header().revision(), revision);
        checkHistory(where, client);
        requireEqual("the alarms" + where, client.alarmList().alarms(), List.of());
        requireEqual("the leases" + where, Set.copyOf(client.leases().list().ids()), leases.keySet());
        leases.forEach((id, ttl) -> {
            var lease = client.leases().timeToLive(id);
            requireEqual("the TTL of lease " + id + where, lease.granted(), ttl);
            requireEqual("the keys of lease " + id + where, lease.keys(), keys(pair -> pair.lease() == id));
        });
        var auth = client.auth();
        var names = auth.users().names().stream().filter(name -> !name.equals("root"));
        requireEqual("the users" + where, names.toList(), List.copyOf(users.keySet()));
        users.forEach((name, permission) -> {
            var granted = auth.permissionsOf(name).permissions();
            requireEqual("the permissions of " + name + where, granted, List.of(permission));
            requireEqual("the roles of " + name + where, auth.rolesOf(name).names(), List.of(name));
        });
    }

    private void checkHistory(String where, KvClient client) {
        long oldest = Math.max(1, compacted);
        var old = client.get(ALL.atRevision(oldest));
        requireEqual("revision " + oldest + where, old.pairs(), keysAt(oldest));
        if (oldest > 1) {
            requireRefusal("a read before compaction " + oldest + where, () -> client.get(ALL.atRevision(oldest - 1)));
        }
        var expected = history.stream().filter(it -> it.modRevision() > oldest).toList();
        var seen = new ArrayList<KeyValue>();
        try (var watcher = client.watch(Watch.of(KeyRange.all()).from(oldest + 1))) {
            while (seen.size() < expected.size()) {
                var next = await("the event " + expected.get(seen.size()) + where, watcher.nextAsync());
                next.events().forEach(event -> seen.add(event.pair()));
            }
        }
        requireEqual("the history" + where, seen, expected);
    }
}
