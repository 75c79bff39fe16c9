package io.raftkv.jepsen.history;

import io.raftkv.common.UnicodeText;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Reads text files from users, and converts all line ends to {@code \n}. The text is UTF-8, or UTF-16 with a byte order
 * mark, and may be compressed by gzip.
 */
public final class TextFile {

    /**
     * The first bytes of files that are not text, in ISO 8859-1, and the error message for each, which says what to do.
     */
    private static final Map<String, String> BINARY = Map.of(
            "(\u00B5/\u00FD", decompress("zstd"),
            "\u00FD7zXZ\0", decompress("xz"),
            "BZh", decompress("bzip2"),
            "PK\3\4", decompress("zip"),
            "JEPSEN\0",
                    "expected text, but found Jepsen's binary test file: use history.edn or jepsen.log of the same test");

    private TextFile() {}

    private static String decompress(String compression) {
        return "expected text, or text compressed by gzip, but found " + compression + ": decompress the file first";
    }

    /**
     * Reads a file.
     *
     * @throws HistoryFormatException if it is not text; the message names the line
     * @throws IOException if it cannot be read
     */
    public static String read(Path file) throws IOException {
        return decode(file.toString(), Files.readAllBytes(file));
    }

    /**
     * Reads a file that has at most this many megabytes, also when it is decompressed. Its writer may have been killed, so
     * an incomplete last character becomes U+FFFD.
     *
     * @throws HistoryFormatException if it is not text; the message names the line
     * @throws IOException if it cannot be read, or is larger
     */
    public static String read(Path file, int megabytes) throws IOException {
        String name = file.toString();
        int most = megabytes * 1_000_000;
        byte[] bytes;
        try (var in = Files.newInputStream(file)) {
            bytes = in.readNBytes(most + 1);
        }
        if (bytes.length <= most && startsWith(bytes, 0x1F, 0x8B)) {
            bytes = decompressed(name, bytes, most + 1);
            if (startsWith(bytes, 0x1F, 0x8B)) {
                throw new IOException(name + ": is compressed twice: decompress the file first");
            }
        }
        if (bytes.length > most) {
            throw new IOException(name + ": has more than " + megabytes + " MB, which is the limit");
        }
        return decode(name, bytes, true);
    }

    static String decode(String name, byte[] bytes) throws IOException {
        return decode(name, bytes, false);
    }

    private static String decode(String name, byte[] bytes, boolean mayBeCutOff) throws IOException {
        if (startsWith(bytes, 0x1F, 0x8B)) {
            return decode(name, decompressed(name, bytes, Integer.MAX_VALUE));
        }
        refuseBinary(name, bytes);
        String text;
        try {
            text = UnicodeText.decode(bytes);
        } catch (UnicodeText.Malformed malformed) {
            if (!mayBeCutOff || !malformed.isCutOff()) {
                throw new HistoryFormatException(name, malformed.line(), String.valueOf(malformed.getMessage()));
            }
            text = malformed.textBefore() + '\uFFFD'; // so that the last line is incomplete
        }
        return text.replace("\r\n", "\n").replace('\r', '\n');
    }

    private static void refuseBinary(String name, byte[] bytes) throws HistoryFormatException {
        String start = new String(bytes, 0, Math.min(bytes.length, 8), StandardCharsets.ISO_8859_1);
        for (var kind : BINARY.entrySet()) {
            if (start.startsWith(kind.getKey())) {
                throw new HistoryFormatException(name, 1, kind.getValue());
            }
        }
    }

    private static byte[] decompressed(String name, byte[] bytes, int most) throws IOException {
        try (var in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            return in.readNBytes(most);
        } catch (EOFException cut) {
            throw new IOException(name + ": is compressed by gzip, but ends too early", cut);
        } catch (ZipException damaged) {
            throw new IOException(name + ": is compressed by gzip, but damaged: " + damaged.getMessage(), damaged);
        }
    }

    private static boolean startsWith(byte[] bytes, int first, int second) {
        return bytes.length >= 2 && (bytes[0] & 0xFF) == first && (bytes[1] & 0xFF) == second;
    }
}
