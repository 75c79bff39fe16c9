package io.raftkv.raft.explorer.build;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftkv.raft.mistake.Mistake;
import io.raftkv.raft.mistake.Mistakes;
import io.raftkv.raft.mistake.Replacement;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The core can be compiled for browsers, with all mistakes. {@code .ci/run} runs these tests, and the archive then reuses the
 * compiled core.
 */
@Tag("slow")
class PageBuildTest {

    private final PageBuild build = new PageBuild(Path.of(""));

    @Test
    void pageHasTheCoreWithEveryMistakeThatHasAnExample() throws IOException {
        String page = build.page(Map.of());
        assertThat(Mistakes.ALL)
                .filteredOn(bug -> !bug.example().isEmpty())
                .allMatch(bug -> page.contains("\"id\":\"" + bug.id() + "\""));
    }

    @Test
    void mistakesThatDoNotFitAChangedCoreAreLeftOut() throws IOException {
        var bugs = List.of(
                bug("no such text", ""),
                Mistakes.OLD_TERM_COMMIT,
                bug("leader = sender;", "noSuchField = sender;"),
                bug("private long leader;", "private long leader = 1;"));
        assertThat(build.injectable(bugs)).containsExactly(Mistakes.OLD_TERM_COMMIT);
    }

    private static Mistake bug(String correct, String wrong) {
        return new Mistake("unfit", "", List.of(Replacement.ofCore("core.Follower", correct, wrong)), "");
    }
}
