package io.raftkv.common;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import org.yaml.snakeyaml.reader.UnicodeReader;

/** Turns what editors and shells save into text: UTF-8, or UTF-16 with a byte order mark. Its users need SnakeYAML. */
public final class UnicodeText {

    private UnicodeText() {}

    /**
     * The text, without its byte order mark.
     *
     * @throws Malformed if it has another encoding, or ends within a character
     */
    public static String decode(byte[] bytes) throws IOException {
        try (var reader = new UnicodeReader(new ByteArrayInputStream(bytes))) {
            var text = new StringWriter(bytes.length);
            try {
                reader.transferTo(text);
            } catch (CharacterCodingException e) {
                throw new Malformed(bytes, Charset.forName(reader.getEncoding()), e);
            }
            return text.toString();
        }
    }

    /** For a line of a program's output or of concatenated files, where any line can begin with a byte order mark. */
    public static String withoutMark(String line) {
        return line.startsWith("\uFEFF") ? line.substring(1) : line;
    }

    /** Thrown if bytes are not text. The message is one line that says what to do, but does not name the file. */
    public static final class Malformed extends IOException {
        private static final long serialVersionUID = 1;

        private final String textBefore;
        private final boolean isCutOff;

        private Malformed(byte[] bytes, Charset charset, CharacterCodingException cause) {
            super("expected text in " + charset + ", but found other bytes: save the file as UTF-8", cause);
            // A reader does not tell where it has failed.
            var text = CharBuffer.allocate(bytes.length);
            isCutOff = !charset.newDecoder()
                    .decode(ByteBuffer.wrap(bytes), text, false)
                    .isError();
            textBefore = withoutMark(text.flip().toString());
        }

        /** The text up to the first wrong byte. */
        public String textBefore() {
            return textBefore;
        }

        /** The line of the first wrong byte, from 1. */
        public int line() {
            return 1 + Math.toIntExact(textBefore.chars().filter(c -> c == '\n').count());
        }

        /** Whether the only flaw is that the bytes end within a character. */
        public boolean isCutOff() {
            return isCutOff;
        }
    }
}
