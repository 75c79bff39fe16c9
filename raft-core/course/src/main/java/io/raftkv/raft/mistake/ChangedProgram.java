package io.raftkv.raft.mistake;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Loads classes of this program once more, with some changes of their sources. The changed program shares all other
 * classes with this one, so the two can exchange their objects.
 */
public final class ChangedProgram extends ClassLoader {

    /** Provides the classes of a changed program. */
    public interface ClassFiles {
        /** The class file of the class with this name. */
        byte[] of(String name) throws ClassNotFoundException;
    }

    private final ClassFiles classFiles;
    private final Predicate<String> isOwn;

    /**
     * Compiles the changed sources.
     *
     * @param project the root directory of the project's sources
     * @param isOwn whether the changed program has its own copy of the class with this name; true at least for all classes
     *     that use a changed one
     * @throws IllegalStateException if a change does not fit its source or does not compile
     */
    public ChangedProgram(Path project, List<Replacement> changes, Predicate<String> isOwn) throws IOException {
        this(preferring(new ChangedClasses(project, changes).bytes()), isOwn);
    }

    /** A program that loads its own classes from {@code classFiles}. */
    public ChangedProgram(ClassFiles classFiles, Predicate<String> isOwn) {
        super(ChangedProgram.class.getClassLoader());
        this.classFiles = classFiles;
        this.isOwn = isOwn;
    }

    private static ClassFiles preferring(Map<String, byte[]> changed) {
        return name -> changed.containsKey(name) ? changed.get(name) : original(name);
    }

    /**
     * Creates an object in the changed program, with the constructor that has no parameters.
     *
     * @param type its class in this program
     * @param shared a supertype that both programs share
     */
    public <T> T create(Class<? extends T> type, Class<T> shared) {
        return create(type.getName(), shared);
    }

    /** The same for the class with this name. */
    public <T> T create(String type, Class<T> shared) {
        try {
            return shared.cast(loadClass(type).getDeclaredConstructor().newInstance());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(type + " cannot be created in the changed program", e);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!isOwn.test(name)) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? define(name) : loaded;
        }
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        byte[] bytes = classFiles.of(name);
        return defineClass(name, bytes, 0, bytes.length);
    }

    /** The class file of a class of this program. */
    public static byte[] original(String name) throws ClassNotFoundException {
        try (InputStream original = ChangedProgram.class.getResourceAsStream("/" + name.replace('.', '/') + ".class")) {
            if (original == null) {
                throw new ClassNotFoundException(name);
            }
            return original.readAllBytes();
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }
}
