package io.raftkv.common.command;

import io.raftkv.common.UnicodeText;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.Tag;

/**
 * Reads YAML in UTF-8, or in UTF-16 with a byte order mark. The methods throw an {@link IllegalArgumentException} whose message
 * continues the name of the file.
 */
public final class YamlFile {
    private static final int MAX_BYTES = 1 << 20;

    private YamlFile() {}

    /** The content of a file's text. */
    public static YamlValue parse(String text) {
        return new YamlValue("the file", compose(text));
    }

    private static Node compose(String text) {
        try {
            var documents = new ArrayList<Node>();
            new Yaml().composeAll(new StringReader(text)).forEach(documents::add);
            documents.removeIf(document -> document.getTag().equals(Tag.NULL)); // templates leave empty ones
            if (documents.isEmpty()) {
                throw new IllegalArgumentException("declares nothing");
            }
            if (documents.size() > 1) {
                throw new IllegalArgumentException(
                        "line " + (documents.get(1).getStartMark().getLine() + 1)
                                + ": expected a single document; remove the line --- before it");
            }
            return documents.getFirst();
        } catch (MarkedYAMLException malformed) {
            var place = malformed.getProblemMark();
            throw new IllegalArgumentException(
                    (place == null ? "" : "line " + (place.getLine() + 1) + ": ") + "not valid YAML: "
                            + (malformed.getContext() == null ? "" : malformed.getContext() + ", ")
                            + malformed.getProblem(),
                    malformed);
        } catch (YAMLException malformed) {
            throw new IllegalArgumentException("not valid YAML: " + malformed.getMessage(), malformed);
        }
    }

    /** The text of a file of up to 1 MiB. */
    public static String text(Path file) {
        try (var in = Files.newInputStream(file)) {
            return text(in);
        } catch (NoSuchFileException absent) {
            throw new IllegalArgumentException("does not exist", absent);
        } catch (AccessDeniedException denied) {
            throw new IllegalArgumentException("may not be read by this user", denied);
        } catch (IOException unreadable) {
            throw new IllegalArgumentException("cannot be read: " + unreadable.getMessage(), unreadable);
        }
    }

    public static String text(InputStream in) throws IOException {
        byte[] bytes = in.readNBytes(MAX_BYTES + 1);
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("is larger than 1 MiB");
        }
        try {
            return UnicodeText.decode(bytes);
        } catch (UnicodeText.Malformed otherEncoding) {
            throw new IllegalArgumentException("is not UTF-8 text: save it as UTF-8", otherEncoding);
        }
    }
}
