package io.raftkv.raft.exercise.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftkv.common.ShellWords;
import io.raftkv.jepsen.process.HarnessException;
import io.raftkv.raft.exercise.course.Core;
import io.raftkv.raft.exercise.course.Course;
import io.raftkv.raft.exercise.course.Exercise;
import io.raftkv.raft.exercise.course.Folder;
import io.raftkv.raft.exercise.course.Language;
import io.raftkv.raft.exercise.course.RaftProject;
import io.raftkv.raft.exercise.course.Template;
import io.raftkv.raft.exercise.course.Unusable;
import io.raftkv.raft.exercise.judge.CompiledCore;
import io.raftkv.raft.exercise.judge.Explanation;
import io.raftkv.raft.exercise.judge.FailureAnalysis;
import io.raftkv.raft.exercise.judge.Judge;
import io.raftkv.raft.exercise.judge.Verdict;
import io.raftkv.raft.exercise.stage.Stage;
import io.raftkv.raft.internal.storage.FileTrouble;
import io.raftkv.raft.playback.ExplorerPage;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;

/** The command {@code raft-core/bin/exercise}. */
@Command(
        name = "exercise",
        description = "Write Raft yourself, one rule at a time, with a judge that shows you your own bug.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {"0:passed", "1:not passed", "2:the command line, a folder or a file cannot be used"})
public final class ExerciseCommand {

    private static final int PASSED = 0;
    private static final int NOT_PASSED = 1;
    private static final int UNUSABLE = 2;

    private static final String FAILURE_PAGE = "failure.html";
    private static final String HARM_PAGE = "harm.html";
    private static final String SCRIPT = "failure.txt";

    private static final String CURRENT = "the exercise (default: the one that you are in, or have edited last)";

    private static final String STAGES = "for raft: one stage, or a range such as 1-7 (default: all)";

    private final PrintWriter out;

    /** How the user calls this command, and where raft-kv is. The script sets both. */
    private final String program = System.getProperty("raftkv.exercise.program", "exercise");

    private final Path home = Path.of(System.getProperty("raftkv.home", "")).normalize();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            scope = ScopeType.INHERIT,
            description = "the directory with your exercises, or the folder of one (default: the one that you are in,"
                    + " otherwise raft-exercises)")
    private @Nullable Path directory;

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            scope = ScopeType.INHERIT,
            description = "print this help")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean wantsHelp;

    private ExerciseCommand(PrintWriter out) {
        this.out = out;
    }

    /** Runs the command and ends the process. */
    public static void main(String[] arguments) {
        System.exit(run(new PrintWriter(System.out, true, UTF_8), new PrintWriter(System.err, true, UTF_8), arguments));
    }

    static int run(PrintWriter out, PrintWriter err, String... arguments) {
        return new CommandLine(new ExerciseCommand(out))
                .setOut(out)
                .setErr(err)
                .setExpandAtFiles(false)
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExecutionExceptionHandler((thrown, line, parsed) -> {
                    err.println("exercise: " + reason(thrown));
                    return UNUSABLE;
                })
                .execute(arguments.length == 0 ? new String[] {"--help"} : arguments);
    }

    private static String reason(Exception thrown) throws Exception {
        return VerdictText.oneLine(
                switch (thrown) {
                    case Unusable unusable -> String.valueOf(unusable.getMessage());
                    case FileSystemException trouble ->
                        "cannot use " + trouble.getFile() + ": " + FileTrouble.reason(trouble);
                    case IOException trouble -> "cannot read or write a file: " + FileTrouble.reason(trouble);
                    case UncheckedIOException trouble -> reason(Objects.requireNonNull(trouble.getCause()));
                    case HarnessException trouble -> String.valueOf(trouble.getMessage());
                    default -> throw thrown;
                });
    }

    @Command(name = "list", description = "Lists the exercises in their order.")
    void list() throws IOException {
        Workspace workspace = workspace();
        for (Exercise exercise : Course.EXERCISES) {
            String state = workspace.folderOf(exercise).exists() ? "started" : "";
            out.printf("%-20s %-8s %s%n", exercise.name(), state, exercise.title());
        }
        out.printf(
                "%-20s %-8s %s%n", RaftProject.NAME, workspace.raft().isPresent() ? "started" : "", RaftProject.TITLE);
    }

    @Command(
            name = "start",
            description = "Makes a project for an exercise, on top of your solutions of the earlier ones.")
    void start(
            @Parameters(arity = "0..1", paramLabel = "NAME", description = "the exercise (default: the next one)")
                    @Nullable
                    String name,
            @Option(
                            names = "--language",
                            paramLabel = "LANGUAGE",
                            description = "for raft: java (the default), go or python")
                    @Nullable
                    Language language)
            throws IOException {
        Workspace workspace = workspace();
        if (RaftProject.NAME.equalsIgnoreCase(name)) {
            startRaft(new RaftProject(
                    workspace.directory().resolve(RaftProject.NAME),
                    Objects.requireNonNullElse(language, Language.JAVA)));
            return;
        }
        onlyForRaft("--language", language);
        Exercise exercise = name == null ? workspace.next() : Course.named(name);
        Folder folder = workspace.folderOf(exercise);
        if (folder.exists()) {
            throw new Unusable(exercise.name() + " is started already, in "
                    + folder.path().toAbsolutePath() + "; to start it again, move that folder away");
        }
        folder.create(exercise.cutFrom(baseOf(exercise, workspace)), home);
        out.println(exercise.title());
        out.println();
        out.println("Read      " + folder.path().resolve("README.md"));
        Core core = folder.core();
        String label = "Write";
        for (Core.Method method : exercise.isBugHunt() ? List.<Core.Method>of() : exercise.solution()) {
            int line = core.versionOf(method).orElseThrow().from();
            out.printf("%-10s%s:%d %s%n", label, folder.sourceOf(method.type()), line, method.name());
            label = "";
        }
        out.println("Check     " + forShell(Path.of(".").resolve(folder.path()).resolve("exercise")) + " check");
    }

    private void startRaft(RaftProject project) throws IOException {
        project.create(Stream.of(Stage.values()).collect(Collectors.toMap(Stage::page, Stage::chapter)), home);
        out.println(RaftProject.TITLE);
        out.println();
        out.println("Read      " + project.path().resolve(Stage.ELECTION.page()) + ", and README.md beside it");
        out.println("Write     " + project.path().resolve(project.language().mainFile()));
        out.println("Check     " + forShell(Path.of(".").resolve(project.path()).resolve("exercise")) + " check");
    }

    private static void onlyForRaft(String option, @Nullable Object value) {
        if (value != null) {
            throw new Unusable(option + " is only for the exercise raft; name that exercise, or leave the option out");
        }
    }

    /** The student's latest solution that passes. A bug in it would otherwise fail the new exercise. */
    private Core baseOf(Exercise exercise, Workspace workspace) throws IOException {
        for (Exercise earlier : exercise.isBugHunt() ? List.<Exercise>of() : Course.before(exercise)) {
            Folder folder = workspace.folderOf(earlier);
            if (!earlier.isBugHunt() && folder.exists()) {
                out.println("Checking your solution of " + earlier.name() + " first");
                Core core = folder.core();
                if (Judge.check(earlier, core, passed -> {}) instanceof Verdict.Passed) {
                    out.println("It passes, so this exercise builds on it.");
                    out.println();
                    return core;
                }
                out.println("It does not pass yet, so this exercise uses the project's code for those methods.");
                out.println();
            }
        }
        return Core.ofProject();
    }

    @Command(name = "check", description = "Checks your solution, and shows the first failure in the explorer.")
    int check(
            @Parameters(arity = "0..1", paramLabel = "NAME", description = CURRENT) @Nullable String name,
            @Option(names = "--no-open", description = "only print the link, and start no browser") boolean staysClosed,
            @Option(names = "--stages", paramLabel = "RANGE", description = STAGES) @Nullable String stages)
            throws IOException {
        Optional<RaftProject> raft = workspace().raftIfMeant(name);
        if (raft.isPresent()) {
            return new RaftExercise(raft.get(), home, out)
                            .check(RaftExercise.stages(stages), browser(staysClosed), this::commandLine)
                    ? PASSED
                    : NOT_PASSED;
        }
        onlyForRaft("--stages", stages);
        Folder folder = workspace().started(name);
        Core core = folder.core();
        out.println("Checking " + folder.exercise().name());
        Verdict verdict = Judge.check(folder.exercise(), core, passed -> out.println("✓ " + passed));
        VerdictText.of(verdict, folder).forEach(out::println);
        // An open tab must not show the failure of earlier code after a reload.
        folder.removeResult(FAILURE_PAGE);
        folder.removeResult(HARM_PAGE);
        folder.removeResult(SCRIPT);
        if (verdict instanceof Verdict.Failed failed) {
            explain(failed.analysis(), folder, staysClosed);
        }
        if (!(verdict instanceof Verdict.Passed)) {
            return NOT_PASSED;
        }
        out.println();
        compare(folder, core);
        out.println(Course.after(folder.exercise())
                .map(next -> "Next: " + next.title() + ". Run: " + commandLine("start " + next.name()))
                .orElse("That was the last exercise."));
        return PASSED;
    }

    /** How the user runs another command on the same directory. */
    private String commandLine(String arguments) {
        boolean needsDirectory = System.getenv("RAFTKV_EXERCISE_DIR") == null;
        return forShell(Path.of(program)) + " " + arguments
                + (directory != null && needsDirectory ? " --dir " + forShell(directory) : "");
    }

    private static Consumer<String> browser(boolean staysClosed) {
        return staysClosed ? link -> {} : ExplorerPage::open;
    }

    @Command(name = "debug", description = "For raft: replays the last failure, with the guilty server in a debugger.")
    int debug(
            @Option(names = "--scenario", paramLabel = "NAME", description = "replay this scenario instead") @Nullable
                    String scenario,
            @Option(
                            names = "--server",
                            paramLabel = "ID",
                            description = "debug this server (default: the guilty one, or n1)")
                    @Nullable
                    String server,
            @Option(
                            names = "--port",
                            paramLabel = "PORT",
                            defaultValue = "5005",
                            description = "where Java waits for the debugger (default: 5005)")
                    int port)
            throws IOException {
        return new RaftExercise(workspace().raftIfMeant(RaftProject.NAME).orElseThrow(), home, out)
                .debug(scenario, server, port);
    }

    private void explain(FailureAnalysis analysis, Folder folder, boolean staysClosed) throws IOException {
        Explanation explanation = analysis.explain();
        VerdictText.of(explanation, folder).forEach(out::println);
        if (explanation.page().isPresent()) {
            String link = folder.writeResult(FAILURE_PAGE, explanation.page().get())
                    .toUri()
                    .toString();
            out.println("Step through it beside your code: " + link);
            if (!staysClosed) {
                ExplorerPage.open(link);
            }
        }
        List<String> script = analysis.script();
        if (!script.isEmpty()) {
            Path file = folder.writeResult(SCRIPT, String.join("\n", script) + "\n");
            out.println("The run as a script, to open on the page of '" + commandLine("play") + "': " + file);
        }
        Optional<FailureAnalysis.Harm> harm = analysis.harm();
        if (harm.isPresent()) {
            VerdictText.of(harm.get(), folder).forEach(out::println);
            out.println("Watch it in a whole cluster with your code: "
                    + folder.writeResult(HARM_PAGE, harm.get().page()).toUri());
        }
    }

    @Command(name = "play", description = "Opens the explorer with your core, until you press Ctrl-C.")
    int play(
            @Parameters(arity = "0..1", paramLabel = "NAME", description = CURRENT) @Nullable String name,
            @Option(names = "--no-open", description = "only print the link, and start no browser") boolean staysClosed,
            @Option(
                            names = "--scenario",
                            paramLabel = "NAME",
                            description = "for raft: the scenario to record and show (default: first-write)")
                    @Nullable
                    String scenario)
            throws IOException, InterruptedException {
        Optional<RaftProject> raft = workspace().raftIfMeant(name);
        if (raft.isPresent()) {
            return new RaftExercise(raft.get(), home, out)
                            .play(Objects.requireNonNullElse(scenario, "first-write"), browser(staysClosed))
                    ? PASSED
                    : NOT_PASSED;
        }
        onlyForRaft("--scenario", scenario);
        try (var server = new PlayServer(workspace().started(name))) {
            out.println("The explorer runs your core at " + server.address());
            out.println("Reload the page after you have changed your code. Ctrl-C ends it.");
            if (!staysClosed) {
                ExplorerPage.open(server.address());
            }
            Thread.currentThread().join();
        }
        return PASSED;
    }

    /** Makes unknown options arguments, because they belong to another program. */
    static final class PassesOptionsOn implements IModelTransformer {
        @Override
        public CommandSpec transform(CommandSpec command) {
            command.parser().unmatchedOptionsArePositionalParams(true);
            return command;
        }
    }

    @Command(
            name = "cluster",
            modelTransformer = PassesOptionsOn.class,
            description =
                    "Runs three servers with your code, on a live page. Except for raft, other arguments are those of kv-server/bin/cluster,"
                            + " such as 'isolate leader' in a second terminal.")
    int cluster(@Parameters(paramLabel = "ARGUMENT") @Nullable List<String> given)
            throws IOException, InterruptedException {
        List<String> arguments = Objects.requireNonNullElse(given, List.of());
        Optional<RaftProject> raft = workspace().raftIfMeant(null);
        if (raft.isPresent()) {
            new RaftExercise(raft.get(), home, out)
                    .cluster(browser(RaftOptions.parse(arguments, "--no-open").staysClosed));
            return NOT_PASSED;
        }
        Folder folder = workspace().started(null);
        var launch = new Launch(home, folder);
        return Launch.startsCluster(arguments)
                ? withOwnCore(folder, (core, compiled) -> launch.cluster(arguments, core, compiled))
                : Launch.run(launch.cluster(arguments));
    }

    @Command(
            name = "jepsen",
            modelTransformer = PassesOptionsOn.class,
            description = "Tests your code under random faults, for a minute. For raft, it takes --within 10m, --seed N"
                    + " and --stages RANGE (default: 7-8). Otherwise, arguments are"
                    + " those of jepsen-lite/bin/jepsen-lite, or of its command 'run'.")
    int jepsen(@Parameters(paramLabel = "ARGUMENT") @Nullable List<String> given) throws IOException {
        List<String> arguments = Objects.requireNonNullElse(given, List.of());
        Optional<RaftProject> raft = workspace().raftIfMeant(null);
        if (raft.isPresent()) {
            var options = RaftOptions.parse(arguments, "--within", "--seed", "--stages", "--no-open");
            return new RaftExercise(raft.get(), home, out)
                            .search(
                                    RaftExercise.stages(options.stages),
                                    options.seed,
                                    options.within(),
                                    browser(options.staysClosed),
                                    this::commandLine)
                    ? PASSED
                    : NOT_PASSED;
        }
        Folder folder = workspace().started(null);
        var launch = new Launch(home, folder);
        return withOwnCore(folder, (core, compiled) -> launch.jepsen(arguments, core, compiled));
    }

    private interface Program {
        ProcessBuilder with(Core core, CompiledCore compiled) throws IOException;
    }

    /** The core need not pass the check, but it must be complete. */
    private int withOwnCore(Folder folder, Program program) throws IOException {
        Core core = folder.core();
        var compiled = CompiledCore.of(core);
        Optional<Verdict> obstacle = compiled.errors().isEmpty()
                ? core.unwritten().stream()
                        .findFirst()
                        .map(method -> new Verdict.Unwritten(method.type(), method.name(), method.from()))
                : Optional.of(new Verdict.NotRunnable(compiled.errors()));
        if (obstacle.isPresent()) {
            VerdictText.of(obstacle.get(), folder).forEach(out::println);
            return NOT_PASSED;
        }
        out.println("Using your core of " + folder.exercise().name());
        return Launch.run(program.with(core, compiled));
    }

    @Command(name = "hint", description = "Prints one more hint each time; for raft, about the broken rule.")
    void hint(@Parameters(arity = "0..1", paramLabel = "NAME", description = CURRENT) @Nullable String name)
            throws IOException {
        Optional<RaftProject> raft = workspace().raftIfMeant(name);
        if (raft.isPresent()) {
            new RaftExercise(raft.get(), home, out).hint();
            return;
        }
        Folder folder = workspace().started(name);
        List<String> hints = folder.exercise().hints();
        int count = folder.takeHint();
        for (int i = 0; i < count; i++) {
            out.println("Hint " + (i + 1) + " of " + hints.size() + ": "
                    + hints.get(i).replace("`", ""));
        }
    }

    @Command(name = "solution", description = "Prints the project's solution. Your files stay as they are.")
    void solution(@Parameters(arity = "0..1", paramLabel = "NAME", description = CURRENT) @Nullable String name)
            throws IOException {
        Workspace workspace = workspace();
        if (RaftProject.NAME.equalsIgnoreCase(name)
                || workspace.raftIfMeant(name).isPresent()) {
            out.println("// Stages 1 to 7, in Java. For snapshots, see 'Read it' in chapter 8 of the book.");
            out.println(Template.resource("raft/solution/Raft.java"));
            return;
        }
        Folder folder = name == null ? workspace.started(name) : workspace.folderOf(Course.named(name));
        for (Core.Method method : folder.exercise().solution()) {
            out.println("// " + method.type() + ".java");
            out.println(method.text());
            out.println();
        }
        if (folder.exists()) {
            compare(folder, folder.core());
        }
    }

    @Command(
            name = "grade",
            description = "Checks many solutions, and prints one line for each: directory, verdict, reason.")
    int grade(
            @Parameters(index = "0", paramLabel = "NAME", description = "the exercise") String name,
            @Parameters(
                            index = "1..*",
                            arity = "1..*",
                            paramLabel = "DIR",
                            description = "as for --dir, one for each student")
                    List<Path> students,
            @Option(names = "--stages", paramLabel = "RANGE", description = STAGES) @Nullable String stages)
            throws Exception {
        Exercise exercise = RaftProject.NAME.equalsIgnoreCase(name) ? null : Course.named(name);
        onlyForRaft("--stages", exercise == null ? null : stages);
        List<Stage> graded = RaftExercise.stages(stages);
        if (exercise != null) {
            Template.tests(); // a file that the installation lacks must not count against the students
        }
        int result = PASSED;
        for (Path student : students) {
            String line;
            try {
                Workspace workspace = Workspace.at(student);
                if (exercise == null) {
                    line = new RaftExercise(workspace.raftIfMeant(name).orElseThrow(), home, out).grade(graded);
                } else {
                    Verdict verdict =
                            Judge.check(exercise, workspace.started(name).core(), passed -> {});
                    line = (verdict instanceof Verdict.Passed ? "passed\t" : "failed\t") + VerdictText.inShort(verdict);
                }
            } catch (Unusable | IOException trouble) {
                line = "missing\t" + reason(trouble);
            } catch (RuntimeException | Error escaped) { // the other students still need their lines
                line = "failed\t" + VerdictText.oneLine("the judge cannot finish with this code: " + escaped);
            }
            out.println(VerdictText.oneLine(student.toString()) + "\t" + line);
            result = line.startsWith("passed") ? result : NOT_PASSED;
        }
        return result;
    }

    private static String forShell(Path path) {
        String text = path.toString();
        if (File.separatorChar == '\\') {
            return text.matches("[\\w.:\\\\-]+") ? text : '"' + text + '"';
        }
        return ShellWords.of(text);
    }

    private void compare(Folder folder, Core core) throws IOException {
        Path page = folder.writeResult("comparison.html", Comparison.of(folder.exercise(), core));
        out.println("Your code beside the project's: " + page.toUri());
    }

    private Workspace workspace() throws IOException {
        String ofScript = System.getenv("RAFTKV_EXERCISE_DIR");
        if (directory != null) {
            return Workspace.at(directory);
        }
        return ofScript == null ? Workspace.nearby() : Workspace.at(Path.of(ofScript));
    }
}
