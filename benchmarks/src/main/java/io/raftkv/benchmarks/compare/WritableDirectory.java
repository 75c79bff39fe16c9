package io.raftkv.benchmarks.compare;

import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Parses the directory for results on the command line. It is checked at once, because it is written after a long measurement. */
public final class WritableDirectory implements ITypeConverter<Path> {

    @Override
    public Path convert(String text) {
        Path existing = Path.of(text).toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        if (!Files.isDirectory(existing) || !Files.isWritable(existing)) {
            throw new TypeConversionException(existing + " is not a directory that can be written");
        }
        return Path.of(text);
    }
}
