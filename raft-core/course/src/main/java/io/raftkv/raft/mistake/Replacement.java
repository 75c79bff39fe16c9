package io.raftkv.raft.mistake;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/**
 * A change of one source file. It cannot become outdated unnoticed, because it fails if the text to replace does not occur
 * exactly once.
 *
 * @param module the directory of the module; the source may also be in a source root or module directly below it
 * @param type the full name of the top-level class
 * @param oldText the text to replace
 * @param newText the text that replaces it
 */
public record Replacement(String module, String type, String oldText, String newText) {

    /** A change of a class of this library; {@code type} is its name without {@code io.raftkv.raft}. */
    public static Replacement ofCore(String type, String oldText, String newText) {
        return new Replacement("raft-core", "io.raftkv.raft." + type, oldText, newText);
    }

    /** The source as it is, in the project whose root directory is {@code project}. */
    public String source(Path project) throws IOException {
        String name = "src/main/java/" + type.replace('.', '/') + ".java";
        Path top = project.resolve(module);
        try (var below = Files.list(top)) {
            var found = Stream.concat(Stream.of(top), below).filter(root -> Files.exists(root.resolve(name)));
            return Files.readString(found.findFirst().orElse(top).resolve(name));
        }
    }

    /**
     * The source after this change.
     *
     * @throws IllegalStateException if the text to replace does not occur exactly once
     */
    public String applyTo(String source) {
        int first = source.indexOf(oldText);
        if (first < 0 || source.indexOf(oldText, first + 1) >= 0) {
            throw new IllegalStateException(
                    "the source of " + type + " must contain this text exactly once, but contains it "
                            + (first < 0 ? "never" : "more than once") + ": '" + oldText
                            + "'; adapt the injected bug to the current source");
        }
        return source.substring(0, first) + newText + source.substring(first + oldText.length());
    }
}
