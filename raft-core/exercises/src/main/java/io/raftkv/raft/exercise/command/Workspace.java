package io.raftkv.raft.exercise.command;

import io.raftkv.raft.exercise.course.Course;
import io.raftkv.raft.exercise.course.Exercise;
import io.raftkv.raft.exercise.course.Folder;
import io.raftkv.raft.exercise.course.RaftProject;
import io.raftkv.raft.exercise.course.Unusable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The directory in which a student has a folder for each exercise.
 *
 * @param directory that directory, which need not exist yet
 * @param here the folder that the user has named or is in, if any
 * @param raftHere the same for the exercise {@code raft}
 */
record Workspace(Path directory, Optional<Folder> here, Optional<RaftProject> raftHere) {

    private static final Path DEFAULT = Path.of("raft-exercises");

    /** {@code directory} is that of all exercises, or the folder of one. */
    static Workspace at(Path directory) throws IOException {
        Optional<Folder> folder = Folder.at(directory.normalize());
        Optional<RaftProject> raft = RaftProject.at(directory.normalize());
        return new Workspace(
                folder.isPresent() || raft.isPresent() ? directory.resolve("..").normalize() : directory, folder, raft);
    }

    /** The one around the working directory, or else the default one below it. */
    static Workspace nearby() throws IOException {
        Path working = Path.of("").toAbsolutePath();
        for (Path up = working; up != null; up = up.getParent()) {
            if (Folder.at(up).isPresent() || RaftProject.at(up).isPresent()) {
                return at(working.relativize(up));
            }
        }
        var itself = new Workspace(Path.of(""), Optional.empty(), Optional.empty());
        return itself.latest().isPresent() || itself.raft().isPresent()
                ? itself
                : new Workspace(DEFAULT, Optional.empty(), Optional.empty());
    }

    /** The folder of an exercise, whether it exists or not. */
    Folder folderOf(Exercise exercise) {
        return here.filter(folder -> folder.exercise().equals(exercise))
                .orElseGet(() -> new Folder(directory.resolve(exercise.name()), exercise));
    }

    /**
     * The folder of the named exercise. Without a name, the one that the user is in, or has edited last.
     *
     * @throws Unusable if it has not been started
     */
    Folder started(@Nullable String name) throws IOException {
        Optional<Folder> folder =
                name != null ? Optional.of(folderOf(Course.named(name))) : here.isPresent() ? here : latest();
        return folder.filter(Folder::exists).orElseThrow(() -> notStarted(name));
    }

    /** The folder of the exercise {@code raft}, if it has been started. */
    Optional<RaftProject> raft() {
        return raftHere.or(() -> RaftProject.at(directory.resolve(RaftProject.NAME)));
    }

    /**
     * The same if a command with this name, or without one, means that exercise.
     *
     * @throws Unusable if it is named, but has not been started
     */
    Optional<RaftProject> raftIfMeant(@Nullable String name) throws IOException {
        Optional<RaftProject> raft = raft();
        if (RaftProject.NAME.equalsIgnoreCase(name)) {
            return Optional.of(raft.orElseThrow(() -> notStarted(name)));
        } else if (name != null || here.isPresent() || raft.isEmpty()) {
            return Optional.empty();
        }
        Optional<Folder> other = raftHere.isPresent() ? Optional.empty() : latest();
        return other.isEmpty() || raft.get().lastChange().compareTo(other.get().lastChange()) >= 0
                ? raft
                : Optional.empty();
    }

    private Unusable notStarted(@Nullable String name) {
        return new Unusable((name == null ? "no exercise" : name + " has not been") + " started in "
                + directory.toAbsolutePath().normalize() + "; run 'start', or name the directory with --dir");
    }

    private Optional<Folder> latest() throws IOException {
        Folder latest = null;
        for (Exercise exercise : Course.EXERCISES) {
            Folder folder = folderOf(exercise);
            if (folder.exists() && (latest == null || folder.lastChange().compareTo(latest.lastChange()) >= 0)) {
                latest = folder;
            }
        }
        return Optional.ofNullable(latest);
    }

    /**
     * The exercise after the last one that was started.
     *
     * @throws Unusable if there is none
     */
    Exercise next() {
        for (Exercise exercise : Course.EXERCISES.reversed()) {
            if (folderOf(exercise).exists()) {
                return Course.after(exercise)
                        .orElseThrow(
                                () -> new Unusable("the last exercise has been started; name the one that you want"));
            }
        }
        return Course.EXERCISES.getFirst();
    }
}
