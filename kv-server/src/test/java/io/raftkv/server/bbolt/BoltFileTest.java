package io.raftkv.server.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BoltFileTest {
    private static final int MAX_VALUE_BYTES = 1 << 20;

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 50, 200, 20_000})
    void aFileContainsWhatWasWritten(int entries) throws IOException {
        var written = new TreeMap<String, NavigableMap<byte[], byte[]>>();
        written.put("many", entries(new Random(entries), entries));
        written.put("none", new TreeMap<>(Arrays::compareUnsigned));
        written.put("one", entries(new Random(1), 1));

        byte[] file = write(written);

        assertThat(file).hasSizeGreaterThanOrEqualTo(4 * BoltFile.PAGE_BYTES);
        assertThat(read(file)).isEqualTo(printed(written));
    }

    @ParameterizedTest
    @ValueSource(ints = {1_100, 2_100, 4_100, 70_000})
    void valuesThatFitBadlyIntoPagesWasteLittleSpace(int valueBytes) throws IOException {
        var entries = entries(new Random(1), 300);
        entries.replaceAll((key, value) -> Arrays.copyOf(key, valueBytes));
        var written = new TreeMap<>(Map.of("a", entries));

        byte[] file = write(written);

        int keyBytes = entries.keySet().stream().mapToInt(key -> key.length).sum();
        assertThat(file).hasSizeLessThan((keyBytes + entries.size() * valueBytes) * 5 / 4);
        assertThat(read(file)).isEqualTo(printed(written));
    }

    @Test
    void aDamagedFileIsRefusedOrReadButNeverBreaksTheReader() throws IOException {
        var random = new Random(7);
        byte[] sound = write(new TreeMap<>(Map.of("a", entries(random, 100), "b", entries(random, 3))));
        int refused = 0;
        for (int round = 0; round < 1_000; round++) {
            byte[] damaged = damage(sound, random);
            try {
                read(damaged);
            } catch (DamagedFileException expected) {
                assertThat(expected.getMessage()).isNotBlank();
                refused++;
            }
        }
        assertThat(refused).isGreaterThan(200);
    }

    @Test
    void aFileThatWasCutOffIsRefused() throws IOException {
        byte[] sound = write(new TreeMap<>(Map.of("a", entries(new Random(1), 400))));

        assertThatThrownBy(() -> read(Arrays.copyOf(sound, sound.length - 1)))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageStartingWith("it is incomplete");
        assertThatThrownBy(() -> read(new byte[0]))
                .isInstanceOf(DamagedFileException.class)
                .hasMessageStartingWith("it is not a database of etcd");
    }

    /** Changes some bytes, most of them where the structure is: at the beginning of a page. */
    private static byte[] damage(byte[] sound, Random random) {
        byte[] damaged = sound.clone();
        for (int i = 0; i <= random.nextInt(3); i++) {
            int page = random.nextInt(sound.length / BoltFile.PAGE_BYTES);
            int at = page * BoltFile.PAGE_BYTES + random.nextInt(random.nextBoolean() ? 48 : BoltFile.PAGE_BYTES);
            damaged[at] = (byte) (random.nextBoolean() ? random.nextInt() : -1);
        }
        return random.nextInt(10) == 0 ? Arrays.copyOf(damaged, random.nextInt(damaged.length)) : damaged;
    }

    private static NavigableMap<byte[], byte[]> entries(Random random, int count) {
        var entries = new TreeMap<byte[], byte[]>(Arrays::compareUnsigned);
        while (entries.size() < count) {
            var key = new byte[random.nextInt(50) == 0 ? 3_000 : 4 + random.nextInt(20)];
            random.nextBytes(key);
            var value = new byte[random.nextInt(100) == 0 ? random.nextInt(20_000) : random.nextInt(60)];
            random.nextBytes(value);
            entries.put(key, value);
        }
        return entries;
    }

    private static byte[] write(NavigableMap<String, NavigableMap<byte[], byte[]>> contents) throws IOException {
        var buckets = new TreeMap<String, Entries>();
        contents.forEach((name, entries) -> buckets.put(name, writer -> {
            for (var entry : entries.entrySet()) {
                writer.add(entry.getKey(), entry.getValue().length, entry::getValue);
            }
        }));
        var file = BoltFile.of(buckets);
        var output = new ByteArrayOutputStream();
        file.writeTo(output);
        assertThat((long) output.size()).isEqualTo(file.sizeInBytes());
        return output.toByteArray();
    }

    private Map<String, Map<String, String>> read(byte[] bytes) throws IOException {
        Path path = Files.write(directory.resolve("db"), bytes);
        try (var file = FileChannel.open(path)) {
            var reader = new BoltReader(file, bytes.length, MAX_VALUE_BYTES);
            var contents = new LinkedHashMap<String, Map<String, String>>();
            for (var bucket : reader.buckets()) {
                var entries = new LinkedHashMap<String, String>();
                reader.forEach(bucket, (key, value) -> entries.put(print(key), print(value)));
                contents.put(bucket, entries);
            }
            return contents;
        }
    }

    private static Map<String, Map<String, String>> printed(
            NavigableMap<String, NavigableMap<byte[], byte[]>> contents) {
        var printed = new LinkedHashMap<String, Map<String, String>>();
        contents.forEach((name, entries) -> {
            var pairs = new LinkedHashMap<String, String>();
            entries.forEach((key, value) -> pairs.put(print(key), print(value)));
            printed.put(name, pairs);
        });
        return printed;
    }

    private static String print(byte[] bytes) {
        return bytes.length + ":" + ByteBuffer.wrap(bytes).hashCode();
    }
}
