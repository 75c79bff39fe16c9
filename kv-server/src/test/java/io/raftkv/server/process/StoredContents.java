package io.raftkv.server.process;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.raftkv.client.Get;
import io.raftkv.client.KeyRange;
import io.raftkv.client.KeyValue;
import io.raftkv.client.KvClient;
import io.raftkv.client.Member;
import io.raftkv.client.proto.etcdserverpb.HashKVResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Everything that clients can find in a cluster, as lines of text: the members; the hash of their stores, or several if
 * they differ; all leases; and all versions of all keys that compaction has kept.
 *
 * @param appliedIndex the log index that all members have applied
 * @param lines everything else, equal for equal clusters
 */
public record StoredContents(long appliedIndex, List<String> lines) {

    private static final String APPLIED = "applied ";
    private static final int BYTES_SHOWN = 40;

    /** Reads everything from the members that a client knows. No client may write during this time. */
    public static StoredContents of(KvClient client) {
        var list = client.memberList();
        long revision = client.get("any").header().revision();
        long appliedIndex = awaitAllApplied(client);
        var lines = new ArrayList<String>();
        lines.add("cluster " + Long.toHexString(list.header().clusterId()));
        list.members().stream()
                .sorted(Comparator.comparing(Member::name))
                .map(StoredContents::line)
                .forEach(lines::add);
        var hashes = client.endpoints().stream()
                .map(endpoint -> StoreHash.at(endpoint, revision))
                .toList();
        hashes.stream().map(StoredContents::line).distinct().forEach(lines::add);
        lines.addAll(LeaseCalls.describe(client.endpoints().getFirst()));
        lines.addAll(versions(client, Math.max(1, hashes.getFirst().getCompactRevision()), revision));
        return new StoredContents(appliedIndex, lines);
    }

    /** Reverses {@link #print}. */
    static StoredContents parse(List<String> printed) {
        long appliedIndex = Long.parseLong(printed.getFirst().substring(APPLIED.length()));
        return new StoredContents(appliedIndex, printed.subList(1, printed.size()));
    }

    List<String> print() {
        return Stream.concat(Stream.of(APPLIED + appliedIndex), lines.stream()).toList();
    }

    /** Waits until all members have applied the highest commit index that any of them knows. */
    private static long awaitAllApplied(KvClient client) {
        long target = client.endpoints().stream()
                .mapToLong(endpoint -> client.status(endpoint).raftIndex())
                .max()
                .orElseThrow();
        await("all members have applied " + target + " log entries")
                .atMost(ServerProcess.TIMEOUT)
                .until(() -> client.endpoints().stream()
                        .allMatch(endpoint -> client.status(endpoint).raftAppliedIndex() >= target));
        return target;
    }

    private static String line(Member member) {
        return "member " + Long.toHexString(member.id()) + " " + member.name() + " " + member.peerUrls() + " "
                + member.role();
    }

    private static String line(HashKVResponse hash) {
        return "hash %08x over revisions %d to %d"
                .formatted(hash.getHash(), hash.getCompactRevision(), hash.getHashRevision());
    }

    /** The contents of the first revision, and the changes of each later one. */
    private static List<String> versions(KvClient client, long first, long last) {
        var lines = new ArrayList<String>();
        Map<ByteString, KeyValue> before = Map.of();
        for (long revision = first; revision <= last; revision++) {
            var now = new LinkedHashMap<ByteString, KeyValue>();
            for (var pair :
                    client.get(Get.of(KeyRange.all()).atRevision(revision)).pairs()) {
                now.put(pair.key(), pair);
            }
            for (var pair : now.values()) {
                if (!pair.equals(before.get(pair.key()))) {
                    lines.add(revision + " " + line(pair));
                }
            }
            for (var key : before.keySet()) {
                if (!now.containsKey(key)) {
                    lines.add(revision + " " + TextFormat.escapeBytes(key) + " deleted");
                }
            }
            before = now;
        }
        return lines;
    }

    private static String line(KeyValue pair) {
        return "%s = %s created %d modified %d version %d lease %d"
                .formatted(
                        TextFormat.escapeBytes(pair.key()),
                        shown(pair.value()),
                        pair.createRevision(),
                        pair.modRevision(),
                        pair.version(),
                        pair.lease());
    }

    private static String shown(ByteString value) {
        if (value.size() <= BYTES_SHOWN) {
            return "\"" + TextFormat.escapeBytes(value) + "\"";
        }
        var crc = new CRC32C();
        crc.update(value.asReadOnlyByteBuffer());
        return "%d bytes with CRC-32C %08x".formatted(value.size(), crc.getValue());
    }
}
