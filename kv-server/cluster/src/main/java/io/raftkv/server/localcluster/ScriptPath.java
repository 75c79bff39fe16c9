package io.raftkv.server.localcluster;

import io.raftkv.common.ShellWords;
import java.nio.file.Path;

/** Paths of this project's scripts in suggested commands. They work in the directory in which this process was started. */
final class ScriptPath {

    private ScriptPath() {}

    /**
     * The path of a script.
     *
     * @param script its path in the project, such as {@code kv-client/bin/kvctl}
     */
    static String of(String script) {
        var bin = System.getProperty(ServerLauncher.BIN_PROPERTY);
        // An IDE starts the cluster without the property, in the root of the project.
        return bin == null ? script : from(Path.of("").toAbsolutePath(), Path.of(bin, "..", "..", script));
    }

    /** The shorter one of the relative and the absolute path, for a shell. */
    static String from(Path directory, Path script) {
        var absolute = script.normalize().toString();
        var relative = directory.relativize(script.normalize()).toString();
        var path = relative.length() < absolute.length() ? relative : absolute;
        // Without a slash, the shell would look for the script on the PATH.
        var command = path.contains("/") ? path : "./" + path;
        return ShellWords.of(command);
    }
}
