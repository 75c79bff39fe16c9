package io.raftkv.raft.exercise.course;

import io.raftkv.jepsen.explore.Search;
import io.raftkv.raft.mistake.Replacement;
import io.raftkv.raft.playback.ExplorerPage;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * One exercise: either methods to write, or a bug to find.
 *
 * @param name its name on the command line, and that of its folder
 * @param title what the student achieves
 * @param sheet the text for the student, in Markdown
 * @param tasks the methods to write; none if there is a bug to find
 * @param bug the changes that inject the bug; none if there are methods to write
 * @param hints from a gentle one to a strong one
 * @param exam how a solution is checked
 */
public record Exercise(
        String name,
        String title,
        String sheet,
        List<Task> tasks,
        List<Replacement> bug,
        List<String> hints,
        Exam exam) {

    /**
     * What the judge runs besides random runs.
     *
     * @param tests the tests about these rules, as {@code Class} or {@code Class.method}. They run first, in this order,
     *     and then all others
     * @param scenarios names of scenarios
     * @param searches searches through all states that are deep enough for these rules
     * @param hasPreVote whether searches and random runs use pre-vote, which the student then knows
     * @param harmScenarios those of the scenarios that fail only if a client is harmed
     */
    public record Exam(
            List<String> tests,
            List<String> scenarios,
            List<Search> searches,
            boolean hasPreVote,
            List<String> harmScenarios) {

        Exam(List<String> tests, List<String> scenarios, List<Search> searches, boolean hasPreVote) {
            this(tests, scenarios, searches, hasPreVote, List.of());
        }
    }

    private static final Pattern TASK = Pattern.compile("(\\w+)\\.(\\w+) \\((.+)\\)\n+((?s:.*))");

    /**
     * Reads {@code tasks/NAME.md}. It has a title and an introduction, a section {@code ## Class.method (source)} for
     * each method to write, and last a section {@code ## Hints} with one hint in each line.
     */
    static Exercise of(String name, List<Replacement> bug, Exam exam) {
        String[] sheetAndHints = Template.task(name).split("\n## Hints\n+", 2);
        List<String> sections = List.of(sheetAndHints[0].split("\n## "));
        var tasks = new ArrayList<Task>();
        for (String section : sections.subList(1, sections.size())) {
            var task = TASK.matcher(section.strip());
            if (!task.matches()) {
                throw new IllegalStateException("tasks/" + name
                        + ".md has a section that does not begin with Class.method (source): " + section);
            }
            tasks.add(new Task(task.group(1), task.group(2), task.group(3), task.group(4)));
        }
        String title = sections.getFirst().lines().findFirst().orElseThrow().substring("# ".length());
        List<String> hints = sheetAndHints[1]
                .lines()
                .map(hint -> hint.replaceFirst("^\\d+\\. ", ""))
                .toList();
        return new Exercise(name, title, sheetAndHints[0], List.copyOf(tasks), bug, hints, exam);
    }

    /** Whether the student must find a bug. The judge then does not say where it is. */
    public boolean isBugHunt() {
        return !bug.isEmpty();
    }

    /**
     * The core with which this exercise begins.
     *
     * @param base a correct core; for a bug hunt, the project's
     * @throws Unusable if {@code base} lacks one of the methods to write
     */
    public Core cutFrom(Core base) {
        Core core = base.withSessions();
        for (Task task : tasks) {
            core = core.without(task);
        }
        return core.with(bug);
    }

    /** A student's solution, for a page of the explorer. */
    public ExplorerPage.Code codeOf(Core students) {
        return new ExplorerPage.Code("your code, exercise " + name, students.files());
    }

    /** The project's methods that solve this exercise. */
    public List<Core.Method> solution() {
        Core project = Core.ofProject();
        if (!isBugHunt()) {
            return tasks.stream().map(project::methodOf).toList();
        }
        Core injected = project.with(bug);
        return bug.stream()
                .map(Core::typeOf)
                .distinct()
                .flatMap(type -> project.methods(type).stream())
                .filter(method -> !injected.hasSame(method))
                .toList();
    }
}
