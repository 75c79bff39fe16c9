package io.raftkv.raft.explorer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The lessons and a report of jepsen-lite in Chromium. Runs only with {@code -Draftkv.explorer.page=true}. */
@EnabledIfSystemProperty(named = "raftkv.explorer.page", matches = "true")
class TesterPagesTest {

    private static final String TESTER = "jepsen-lite/bin/jepsen-lite";
    private static final String CHOICE =
            "#story fieldset:last-child:not(:has([aria-pressed=true])) button:enabled, .search-code button:enabled";

    @TempDir
    static Path directory;

    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        browser = new Browser(directory.resolve("browser"));
        Launcher.run(
                TESTER, "lesson", "--page", directory.resolve("lessons.html").toString());
    }

    @AfterAll
    static void stop() {
        browser.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {390, 800, 1280})
    void everyLessonCanBeReadToItsEndWithTheKeyboard(int width) throws IOException {
        browser.resize(width, 800);
        browser.open(directory.resolve("lessons.html").toUri().toString());
        var names = browser.evaluate("LESSONS.map(lesson => lesson.name).join('\\n')")
                .lines()
                .toList();
        assertThat(names).hasSizeGreaterThan(1);
        for (String name : names) {
            assertThat(browser.evaluate("reading.lesson.name")).isEqualTo(name);
            readToTheEnd(name);
            assertThat(browser.text("#story h3")).isEqualTo("To remember");
            browser.press("ArrowLeft", 37);
            assertThat(browser.evaluate("reading.stop.kind")).isEqualTo("Mistaken");
            if (!name.equals(names.getLast())) {
                browser.click("[data-key=next]");
                browser.click("[data-key=next-lesson]");
            }
        }
    }

    private static void readToTheEnd(String name) throws IOException {
        boolean hasArrows = false;
        while (browser.has("[data-key=next]:enabled")) {
            browser.repeat("ArrowRight", 39);
            assertThat(browser.evaluate("""
                    reading.stop.step && byId("announcement").textContent.trim() === "" ? `nothing is said at ${reading.at}`
                        : [...document.querySelectorAll("#picture text")].map(label => label.getBBox())
                            .some(({x, width}) => x < 0 || x + width > diagram.width + 1) ? `a text leaves the picture at ${reading.at}` : ""
                    """)).as(name).isEmpty();
            if (browser.has(CHOICE)) {
                browser.click(CHOICE);
            }
            hasArrows |= browser.has("#picture .message");
        }
        assertThat(hasArrows).as(name).isTrue();
        assertThat(browser.evaluate("reading.guesses.size"))
                .as(name)
                .isEqualTo(browser.evaluate(
                        "reading.stops.filter(({kind}) => kind === 'Asked' || kind === 'Mistaken').length"));
    }

    @Test
    void commandOfAReportIsSelectedWithTheMouseAndWithTheKeyboard() throws Exception {
        Path report = directory.resolve("report");
        Launcher.run(
                TESTER, "run", "--workload=register", "--nemesis=partition-half", "--seed=1", "--report=" + report);
        browser.open(report.resolve("index.html").toUri().toString());

        browser.click(".command button");
        assertThat(browser.evaluate("String(getSelection())")).contains("jepsen-lite");
        browser.evaluate("getSelection().empty()");
        browser.enter(".command button");
        assertThat(browser.evaluate("String(getSelection())")).contains("jepsen-lite");
    }
}
