package io.raftkv.server.members;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * Ids of members and clusters: 64 bits of a hash, never 0.
 *
 * @param random must be safe for use by several threads
 */
public record MemberIds(long clusterId, RandomGenerator random) {

    /**
     * The first 8 bytes of a SHA-256. Each part is hashed with its length, so different lists never produce the same
     * input.
     */
    public static long hash(String... parts) {
        var digest = sha256();
        for (var part : parts) {
            var bytes = part.getBytes(StandardCharsets.UTF_8);
            digest.update(
                    ByteBuffer.allocate(Integer.BYTES).putInt(bytes.length).flip());
            digest.update(bytes);
        }
        long id = ByteBuffer.wrap(digest.digest()).getLong();
        return id == 0 ? 1 : id;
    }

    /**
     * Creates an id that no member has or had. The random part is needed because a member that is removed and added
     * again with the same peer URLs must get a new id.
     */
    long draw(List<String> peerUrls, Roster roster) {
        long id;
        do {
            id = hash(
                    "added",
                    Long.toHexString(clusterId),
                    String.join(",", peerUrls),
                    Long.toHexString(random.nextLong()),
                    Long.toHexString(random.nextLong()));
        } while (roster.find(id) != null || roster.retired().contains(id));
        return id;
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every Java platform has SHA-256", impossible);
        }
    }
}
