package io.raftkv.server.bbolt;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.sim.internal.FuzzTarget;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A file has arbitrary pages, which are the parts of an input. The checksum of the second meta page is correct. */
class DamagedBoltFileTest implements FuzzTarget {

    private static final int MAX_PAGES = 40;
    private static final int MAX_VALUE_BYTES = 5_000;
    private static final int CHECKSUM_AT = BoltFormat.HEADER_BYTES + BoltFormat.META_BYTES - Long.BYTES;

    @Test
    void fileIsRefusedOrHasAscendingKeys(@TempDir Path directory) throws Exception {
        tryOut(directory);
    }

    /** A tree with a branch and an overflow page, and the same file with an inline bucket, which only etcd writes. */
    @Override
    public List<byte[]> seeds(Path directory) throws IOException {
        var file = new ByteArrayOutputStream();
        Entries entries = writer -> {
            byte key = 0;
            for (int bytes : new int[] {1, 2, 3_900, MAX_VALUE_BYTES}) {
                writer.add(new byte[] {++key}, bytes, () -> new byte[bytes]);
            }
        };
        BoltFile.of(new TreeMap<>(Map.of("a", entries, "b", Entries.NONE))).writeTo(file);
        var pages = new ArrayList<>(FuzzTarget.pages(file.toByteArray(), BoltFile.PAGE_BYTES));
        byte[] tree = FuzzTarget.join(pages);
        byte[] inline = ByteBuffer.allocate(64)
                .put(BoltFormat.BUCKET_BYTES, leaf(0, 0, new byte[] {1}))
                .array();
        pages.set(pages.size() - 1, leaf(pages.size() - 1, BoltFormat.IS_BUCKET, inline));
        return List.of(tree, FuzzTarget.join(pages));
    }

    private static byte[] leaf(long id, int flags, byte[] value) throws IOException {
        var page = new ByteArrayOutputStream();
        new PageWriter(page, id)
                .write(BoltFormat.LEAF, List.of(new Element(new byte[] {'k'}, flags, 0, value.length, value)));
        return FuzzTarget.pages(page.toByteArray(), BoltFile.PAGE_BYTES).getFirst();
    }

    @Override
    public boolean accepts(byte[] input, Path directory) throws IOException {
        try (var file = new RandomAccessFile(directory.resolve("db").toFile(), "rw")) {
            for (byte[] part : FuzzTarget.split(input, MAX_PAGES)) {
                var page = BoltFormat.wrap(Arrays.copyOf(part, BoltFile.PAGE_BYTES));
                if (file.getFilePointer() == BoltFile.PAGE_BYTES) {
                    page.putLong(CHECKSUM_AT, BoltFormat.checksum(page));
                }
                file.write(page.array());
            }
            file.setLength(file.getFilePointer());
            readAll(new BoltReader(file.getChannel(), file.length(), MAX_VALUE_BYTES));
            return true;
        } catch (DamagedFileException refused) {
            assertThat(refused.getMessage()).matches("[ -~]+");
            return false;
        }
    }

    private static void readAll(BoltReader reader) throws IOException {
        for (String bucket : reader.buckets()) {
            var keys = new ArrayList<String>();
            reader.forEach(bucket, (key, value) -> {
                keys.add(HexFormat.of().formatHex(key));
                assertThat(value.length).isLessThanOrEqualTo(MAX_VALUE_BYTES);
            });
            assertThat(keys).as("the keys of bucket %s", bucket).isEqualTo(List.copyOf(new TreeSet<>(keys)));
        }
    }
}
