package io.raftkv.jepsen.mutant;

import io.raftkv.jepsen.process.Program;
import io.raftkv.raft.mistake.ChangedClasses;
import io.raftkv.raft.mistake.Mistake;
import io.raftkv.raft.mistake.Replacement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A build of the server with one mistake.
 *
 * @param name of the mistake; that of known-bugs where it has one
 * @param setting changes without which the mistake could not show, none of them wrong
 * @param bug the changes that are wrong
 * @param trial what finds it
 * @param seeds within how many seeds; 0 when it was never found
 * @param firstSeed tried before all others, because it found the mistake when it was last looked for
 */
record Mutant(String name, List<Replacement> setting, List<Replacement> bug, Trial trial, int seeds, long firstSeed) {

    static Mutant of(String name, Trial trial, int seeds, Replacement... bug) {
        return new Mutant(name, List.of(), List.of(bug), trial, seeds, 1);
    }

    static Mutant of(Mistake bug, Trial trial, int seeds) {
        return new Mutant(bug.title(), List.of(), bug.changes(), trial, seeds, 1);
    }

    /** The same, in servers that are set up otherwise. */
    Mutant in(List<Replacement> otherSetting) {
        return new Mutant(name, otherSetting, bug, trial, seeds, firstSeed);
    }

    /** The same, found by this seed. */
    Mutant foundBy(long seed) {
        return new Mutant(name, setting, bug, trial, seeds, seed);
    }

    MutatedBuild build() {
        return new MutatedBuild(Stream.concat(setting.stream(), bug.stream()).toList());
    }

    /** The server for real processes, whose changed classes are written to an empty directory. */
    Program program(Path directory) throws IOException {
        var changes = Stream.concat(setting.stream(), bug.stream()).toList();
        for (var changed : new ChangedClasses(Path.of("../.."), changes).bytes().entrySet()) {
            Path file = directory.resolve(changed.getKey().replace('.', '/') + ".class");
            Files.createDirectories(file.getParent());
            Files.write(file, changed.getValue());
        }
        return new Program.RaftKv(List.of(directory));
    }

    @Override
    public String toString() {
        return name;
    }
}
