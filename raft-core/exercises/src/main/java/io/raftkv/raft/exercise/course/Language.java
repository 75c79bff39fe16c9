package io.raftkv.raft.exercise.course;

import java.util.List;
import java.util.regex.Pattern;

/** A language in which a student can write the exercise {@code raft}. */
public enum Language {
    JAVA("Raft.java"),
    GO("raft.go"),
    PYTHON("raft.py");

    private final String mainFile;

    Language(String mainFile) {
        this.mainFile = mainFile;
    }

    /** The file that begins empty. */
    public String mainFile() {
        return mainFile;
    }

    /** The files that the student gets complete, the node library first. */
    public List<String> library() {
        return switch (this) {
            case JAVA -> List.of("Node.java", "Json.java");
            case GO -> List.of("node.go", "go.mod");
            case PYTHON -> List.of("node.py");
        };
    }

    /** Finds the usual ways to start a thread, to wait, or to read the system's clock. */
    public Pattern realTime() {
        return Pattern.compile("\\b("
                + switch (this) {
                    case JAVA ->
                        "new (java\\.util\\.)?(Thread|Timer)|(Thread|Executors)\\.\\w+|System\\.(nanoTime|currentTimeMillis)";
                    case GO -> "go [\\w.]+(?=\\()|time\\.(Sleep|After|AfterFunc|NewTimer|NewTicker|Tick|Now|Since)";
                    case PYTHON -> "threading|asyncio|time\\.(sleep|time|monotonic)|from time import";
                }
                + ")\\b");
    }

    /** False for the copies that editors and file managers leave, such as "raft (1).go". */
    boolean isSource(String file) {
        return library().contains(file) || file.matches("[\\p{L}\\w-]+\\" + mainFile.substring(mainFile.indexOf('.')));
    }
}
