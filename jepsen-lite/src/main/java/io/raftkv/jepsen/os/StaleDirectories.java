package io.raftkv.jepsen.os;

import io.raftkv.jepsen.process.HarnessException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Removes what killed testers left behind, for example after SIGKILL or an out-of-memory kill: the directory of a
 * {@link TempDirectory}, and its {@link LoopDisks} if their script was killed, too.
 */
public final class StaleDirectories {

    private static final Pattern NAME = Pattern.compile(TempDirectory.PREFIX + "(\\d{1,18})-\\d+");

    private StaleDirectories() {}

    /**
     * Removes the leftovers. Anything that cannot be removed stays and does not prevent the test. A directory also
     * stays while the process id of its tester is in use again.
     *
     * @param temporary where temporary directories are created
     * @param progress receives a line about each
     */
    public static void removeAll(Path temporary, Consumer<String> progress) {
        try (var left = Files.newDirectoryStream(temporary, StaleDirectories::isLeftover)) {
            for (Path temp : left) {
                progress.accept(remove(temp));
            }
        } catch (IOException e) {
            progress.accept("cannot search for leftovers of killed testers in " + temporary + ": " + e);
        }
    }

    private static boolean isLeftover(Path path) {
        var name = NAME.matcher(path.getFileName().toString());
        return name.matches() && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty();
    }

    private static String remove(Path temp) {
        try {
            unmount(temp);
            TempDirectory.delete(temp);
            return "removed " + temp + ", left by a killed tester";
        } catch (IOException | UncheckedIOException | HarnessException refused) {
            return "cannot remove " + temp + ", left by a killed tester: " + refused.getMessage();
        }
    }

    private static void unmount(Path temp) throws IOException {
        Path mounts = Path.of("/proc/self/mounts");
        if (Files.exists(mounts)
                && !Files.isSymbolicLink(temp)
                && Files.readString(mounts, StandardCharsets.ISO_8859_1).contains("/" + temp.getFileName() + " ")) {
            // A disk that is still frozen would keep its loop device, and block every sync.
            String script =
                    "PATH=$PATH:/usr/sbin:/sbin; for b in \"$0\"/*.backing; do [ ! -L \"$b\" ] && mountpoint -q \"$b\" && fsfreeze -u \"$b\"; done 2>/dev/null; umount --lazy \"$0\"";
            if (Shell.isRoot() || !Files.getOwner(temp).getName().equals(System.getProperty("user.name"))) {
                Shell.run("sh", "-c", script, temp.toString());
            } else {
                Shell.run("sudo", "-n", "sh", "-c", script, temp.toString());
            }
        }
    }
}
