package io.raftkv.raft.sim;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The paths of the files on a {@link SimulatedDisk}: as running servers see them, and as they are durable. */
final class FileTable {

    private Map<String, StoredBytes> files = new TreeMap<>();
    private final Map<String, StoredBytes> durable = new TreeMap<>();

    /** The paths that were created, renamed or deleted since their directory was last forced. */
    private final Set<String> unforced = new TreeSet<>();

    /** The open files that cannot be replaced or deleted. */
    private final Set<SimulatedFile> open = Collections.newSetFromMap(new IdentityHashMap<>());

    private boolean protectsOpenFiles;

    /** From now on, files that are opened cannot be replaced or deleted until they are closed. */
    void protectOpenFiles() {
        protectsOpenFiles = true;
    }

    SimulatedFile open(SimulatedDisk disk, String path) throws IOException {
        var file = new SimulatedFile(disk, this, path, existing(disk, path));
        if (protectsOpenFiles) {
            open.add(file);
        }
        return file;
    }

    void close(SimulatedFile file) {
        open.remove(file);
    }

    void closeAll() {
        open.clear();
    }

    void rename(SimulatedDisk disk, String from, String to) throws IOException {
        StoredBytes content = existing(disk, from);
        if (isProtected(to)) {
            throw new AccessDeniedException(from, to, "Windows does not replace an open file");
        }
        set(from, null);
        set(to, content);
    }

    /** Windows may keep the name of a deleted file until it is closed, and refuses to create it again meanwhile. */
    void delete(String path) {
        if (isProtected(path)) {
            throw new UncheckedIOException(new AccessDeniedException(path, null, "Windows keeps an open file"));
        }
        set(path, null);
    }

    private boolean isProtected(String path) {
        return open.stream().anyMatch(file -> file.content().equals(files.get(path)));
    }

    private StoredBytes existing(SimulatedDisk disk, String path) throws IOException {
        StoredBytes content = files.get(path);
        if (content == null) {
            throw new FileNotFoundException(disk.describe() + "/" + path);
        }
        return content;
    }

    /** The files that running servers see, by ascending path. */
    Map<String, StoredBytes> visible() {
        return Collections.unmodifiableMap(files);
    }

    /** The names of the files and directories in a directory, sorted. */
    List<String> namesIn(String directory) {
        String prefix = directory.isEmpty() ? "" : directory + "/";
        return files.keySet().stream()
                .filter(path -> path.startsWith(prefix))
                .map(path -> path.substring(prefix.length()).split("/", 2)[0])
                .distinct()
                .sorted()
                .toList();
    }

    /** The size of all files. */
    long bytes() {
        return files.values().stream().mapToLong(StoredBytes::size).sum();
    }

    /** Gives a path to a file, or takes it away if {@code content} is null. That is not durable yet. */
    void set(String path, @Nullable StoredBytes content) {
        files.compute(path, (same, former) -> content);
        unforced.add(path);
    }

    /** Removes a file durably. */
    void erase(String path) {
        files.remove(path);
        durable.remove(path);
    }

    /** Makes the changes of these paths durable. */
    void force(Predicate<String> paths) {
        for (String path : List.copyOf(unforced)) {
            if (paths.test(path)) {
                unforced.remove(path);
                durable.compute(path, (same, former) -> files.get(path)); // null removes it
            }
        }
    }

    /** Loses the paths that are not durable, and a random part of the content that is not. */
    void losePower(RandomGenerator random) {
        closeAll();
        files = new TreeMap<>(durable);
        unforced.clear();
        files.values().forEach(file -> file.losePower(random));
    }

    /** A table with nothing but what is durable in this one. */
    FileTable durableCopy() {
        var copy = new FileTable();
        copy.protectsOpenFiles = protectsOpenFiles;
        durable.forEach((path, file) -> copy.files.put(path, file.durableCopy()));
        copy.durable.putAll(copy.files);
        return copy;
    }

    /** An independent table in the same state. A file that has two paths keeps both. */
    FileTable copy() {
        var copy = new FileTable();
        copy.protectsOpenFiles = protectsOpenFiles;
        var contents = new IdentityHashMap<StoredBytes, StoredBytes>();
        files.forEach((path, file) -> copy.files.put(path, contents.computeIfAbsent(file, StoredBytes::copy)));
        durable.forEach((path, file) -> copy.durable.put(path, contents.computeIfAbsent(file, StoredBytes::copy)));
        copy.unforced.addAll(unforced);
        return copy;
    }
}
