package io.raftkv.server.store.rocksdb;

import static java.util.Objects.requireNonNull;

import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.storage.StorageException;
import java.io.IOException;
import java.net.JarURLConnection;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import org.rocksdb.RocksDB;
import org.rocksdb.util.Environment;

/**
 * Loads RocksDB's native library from its jar. RocksDB itself would unpack the library to a file that is deleted
 * when the JVM exits. A killed JVM would leave those 15 MB behind each time. This class deletes the file as soon as
 * the library is loaded, because it is no longer needed then.
 *
 * <p>Unpacking takes a quarter of the processor time of a start. The system property {@code raftkv.native-dir} can
 * name a directory that keeps the unpacked library for the next start. Anyone who can write there can run code in
 * the server.
 */
final class RocksLibrary {

    private static final String KEPT_IN = System.getProperty("raftkv.native-dir", "");

    private static boolean loaded;

    private RocksLibrary() {}

    /**
     * Loads the library on the first call.
     *
     * @throws StorageException if there is no library for this system, or it cannot be unpacked or executed
     */
    static synchronized void load() {
        if (!loaded) {
            // In a directory, RocksDB expects another file name than in its jar.
            String name = Environment.getJniLibraryFileName("rocksdb");
            String nameToLoad = Environment.getJniLibraryFileName("rocksdbjni");
            if (KEPT_IN.isEmpty() || !loadKept(name, nameToLoad)) {
                unpackAndLoad(name, nameToLoad);
            }
            loaded = true;
        }
    }

    /** Returns false if the directory cannot keep the library, for example because it is read-only. */
    private static boolean loadKept(String name, String nameToLoad) {
        try {
            // The jar's name contains the version.
            Path directory = Path.of(KEPT_IN, String.valueOf(jar().getFileName()));
            Path file = directory.resolve(nameToLoad);
            if (!Files.exists(file)) {
                Files.createDirectories(directory);
                // Servers that start at the same time each unpack their own copy, and the last one stays.
                Path unfinished = directory.resolve(
                        nameToLoad + "." + ProcessHandle.current().pid());
                try {
                    unpack(name, unfinished);
                    Files.move(unfinished, file, StandardCopyOption.ATOMIC_MOVE);
                } finally {
                    Files.deleteIfExists(unfinished);
                }
            }
            RocksDB.loadLibrary(List.of(directory.toString()));
            return true;
        } catch (IOException | URISyntaxException | UnsatisfiedLinkError unusable) {
            return false;
        }
    }

    private static Path jar() throws IOException, URISyntaxException {
        URL location = RocksDB.class.getProtectionDomain().getCodeSource().getLocation();
        if (location == null) {
            // The class is from a class archive that was made while the jars were in another directory.
            var resource = requireNonNull(RocksDB.class.getResource("RocksDB.class"));
            location = ((JarURLConnection) resource.openConnection()).getJarFileURL();
        }
        return Path.of(location.toURI());
    }

    private static void unpackAndLoad(String name, String nameToLoad) {
        try {
            Path directory = Files.createTempDirectory("raftkv-rocksdb");
            Path file = directory.resolve(nameToLoad);
            try {
                unpack(name, file);
                RocksDB.loadLibrary(List.of(directory.toString()));
            } catch (UnsatisfiedLinkError e) {
                throw notLoaded(file, e);
            } finally {
                Files.deleteIfExists(file);
                Files.delete(directory);
            }
        } catch (IOException e) {
            throw new StorageException(
                    "RocksDB's native library cannot be unpacked to " + System.getProperty("java.io.tmpdir") + ": "
                            + FileTrouble.reason(e)
                            + ": free some space or allow writing there, or choose another directory with "
                            + "RAFTKV_JAVA_OPTS=-Djava.io.tmpdir=DIR",
                    e);
        }
    }

    private static void unpack(String name, Path file) throws IOException {
        try (var library = RocksDB.class.getClassLoader().getResourceAsStream(name)) {
            if (library == null) {
                throw new StorageException("RocksDB's jar has no " + name
                        + ": raft-kv-VERSION.tar.gz is for Linux on x86-64 and arm64 with glibc; on other systems, build"
                        + " raft-kv from its sources");
            }
            Files.copy(library, file);
        }
    }

    private static StorageException notLoaded(Path file, UnsatisfiedLinkError e) {
        String reason = String.valueOf(e.getMessage()).replace(file + ": ", "");
        return new StorageException(
                "RocksDB's native library cannot be loaded from "
                        + System.getProperty("java.io.tmpdir") + ": " + reason
                        + ". If that directory is mounted noexec, choose another one with "
                        + "RAFTKV_JAVA_OPTS=-Djava.io.tmpdir=DIR",
                e);
    }
}
