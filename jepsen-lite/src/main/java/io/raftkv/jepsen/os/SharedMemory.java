package io.raftkv.jepsen.os;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Removes the shared memory that killed servers leave behind on Linux, if they have no namespaces that end with the run. That
 * happens only at the end, because a restarted server must cope with it. For one thread at a time.
 */
public final class SharedMemory {

    private static final Path DIRECTORY = Path.of("/dev/shm");
    private static final Pattern MAPPED = Pattern.compile(".* (/dev/shm/[^/]+)");

    /** Columns of /proc/sysvipc/shm. */
    private static final int ID = 1;

    private static final int CREATOR = 4;
    private static final int ATTACHED = 6;

    private final List<String> earlierFiles =
            List.of(Objects.requireNonNullElse(DIRECTORY.toFile().list(), new String[0]));
    private final List<String> earlierSegments =
            segments().map(segment -> segment.get(ID)).toList();
    private final Set<Path> files = new HashSet<>();
    private final Set<String> creators = new HashSet<>();

    /** Notes what a program uses, before it is killed. */
    public void note(TestedProcess program) {
        if (program.isWrapped()) {
            return;
        }
        for (ProcessHandle process : program.own()) {
            creators.add(Long.toString(process.pid()));
            files.addAll(mappedBy(process));
            files.add(DIRECTORY.resolve("sem.faketime_sem_" + process.pid())); // mapped under a temporary name
        }
    }

    /** Removes what was noted, unless it existed before this object, or another process uses it. */
    public void remove() {
        files.removeIf(file ->
                !Files.exists(file) || earlierFiles.contains(file.getFileName().toString()));
        if (!files.isEmpty()) {
            ProcessHandle.allProcesses().forEach(other -> files.removeAll(mappedBy(other)));
            files.forEach(TempDirectory::delete);
        }
        segments()
                .filter(segment -> creators.contains(segment.get(CREATOR))
                        && segment.get(ATTACHED).equals("0")
                        && !earlierSegments.contains(segment.get(ID)))
                .forEach(segment -> Shell.run("ipcrm", "-m", segment.get(ID)));
    }

    private static List<Path> mappedBy(ProcessHandle process) {
        return lines("/proc/" + process.pid() + "/maps")
                .map(MAPPED::matcher)
                .filter(Matcher::matches)
                .map(line -> Path.of(line.group(1)))
                .toList();
    }

    private static Stream<List<String>> segments() {
        return lines("/proc/sysvipc/shm")
                .skip(1)
                .map(line -> List.of(line.strip().split(" +", -1)));
    }

    private static Stream<String> lines(String file) {
        try {
            return Files.readAllLines(Path.of(file)).stream();
        } catch (IOException endedOrNotLinux) {
            return Stream.empty();
        }
    }
}
