package io.raftkv.raft.explorer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonPrimitive;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A picture and its caption say only what the run shows. Needs what {@link PageTest} needs. */
@EnabledIfSystemProperty(named = "raftkv.explorer.page", matches = "true")
class PicturesTest {

    private static final String PAGE =
            Path.of("target/page/explorer.html").toAbsolutePath().toUri().toString();

    private static Browser browser;

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        browser = new Browser(directory);
    }

    @AfterAll
    static void stop() {
        browser.close();
    }

    @BeforeEach
    void openPage() throws IOException {
        browser.resize(1366, 680);
        browser.open(PAGE + "#3");
    }

    /** Each phrase of the table, wherever a caption has it, must be true on the page at some moment of its scene. */
    @Test
    void eachClaimOfASceneIsInItsPicture() throws IOException {
        assertThat(browser.evaluate("""
                (async () => {
                    const card = id => network.cards.get(Number(id)).textContent;
                    const leads = (id, term) => card(id).includes("leader") && (!term || serverIn(play.view, Number(id)).term === Number(term));
                    const cuts = () => document.querySelectorAll("#network .cut").length;
                    const index = (name, id) => {
                        const rows = [...document.querySelectorAll(".progress tr")].map(row => [...row.cells].map(cell => cell.textContent));
                        return rows.find(row => row[0] === name)?.[rows[0].indexOf(`S${id}`)];
                    };
                    const claims = [
                        [/S(\\d) (?:leads|wins|is elected in) term (\\d)/g, leads],
                        [/S(\\d) is (?:elected|the (?:new )?leader)\\b(?! in)/g, leads],
                        [/S(\\d) is cut off/g, id => card(id).includes("cut off") && cuts() > 0],
                        [/A partition separates/g, () => cuts() === 6],
                        [/S(\\d) (?:crashes|is down)/g, id => card(id).includes("down")],
                        [/S(\\d) starts as a follower/g, id => card(id).includes("follower")],
                        [/S(\\d) [^.]*\\. Entry 2 adds it as a learner/g, () => document.querySelector("#logs").textContent.includes("123(4)")],
                        [/S(\\d) catches up/g, id => card(id).includes("learner")],
                        [/the joint configuration/g, () => document.querySelector("#logs tbody").textContent.includes("123+1234")],
                        [/S(\\d) is in term (\\d)/g, (id, term) => card(id).includes(`term ${term}`)],
                        [/raises matchIndex of S(\\d) to (\\d)/g, (id, value) => index("matchIndex", id) === value],
                        [/would now send entries (\\d)/g, value => index("nextIndex", 3) === value && play.at === lesson.sceneEnd],
                        [/(\\w)=(\\d) is on two of three/g, (key, value) =>
                            [...document.querySelectorAll("td.entry")].filter(cell => cell.title.includes(`${key}=${value}`)).length === 2],
                    ];
                    const wrong = [];
                    const used = new Set();
                    for (const id of Object.keys(SCENES)) {
                        await openLesson(id);
                        lesson.showMe();
                        player.stop();
                        for (const {at, text} of lesson.story.scenes) {
                            const open = new Set(claims.flatMap(([phrase, holds]) => [...text.matchAll(phrase)].map(match => ({phrase, match, holds}))));
                            open.forEach(({phrase}) => used.add(phrase));
                            lesson.sceneEnd = at;
                            for (let moment = lesson.story.endBefore(at); moment <= at; moment++) {
                                play.goTo(moment);
                                open.forEach(claim => claim.holds(...claim.match.slice(1)) && open.delete(claim));
                            }
                            open.forEach(({match}) => wrong.push(`${id}: ${match[0]}`));
                            const solid = [...document.querySelectorAll("td.entry.committed")].map(cell => cell.title.replace(", committed", ""));
                            const copies = title => [...document.querySelectorAll("td.entry")].filter(cell => cell.title.startsWith(title)).length
                                + play.view.servers.filter(server => server.snapshot >= parseInt(title)).length;
                            if (solid.some(title => copies(title) === 1) && !/mistake|wrongly|replace|does not exist|last copy/.test(text)) {
                                wrong.push(`${id}@${at}: an entry of one server is shown as committed`);
                            }
                        }
                    }
                    return [...wrong, ...claims.map(([phrase]) => phrase).filter(phrase => !used.has(phrase))].join("; ");
                })()""")).isEmpty();
    }

    @Test
    void serverShowsNoCommandThatItMayHaveLostWithItsLog() throws IOException {
        browser.evaluate("openLesson('problem-8').then(() => lesson.goToScene(lesson.story.scenes[3].at) + '')");

        assertThat(browser.text("#logs tbody .state")).isEqualTo("up to 5");
    }

    @Test
    void sceneOfAPowerLossEndsWhileTheServersAreDown() throws IOException {
        assertThat(browser.evaluate("""
                openLesson("acknowledged-but-not-forced").then(() => lesson.story.scenes.filter(({text}) => text === "The power fails.")
                    .map(({at}) => play.views[at].servers.some(server => server.running)).join())""")).isEqualTo("false,false");
    }

    @Test
    void labelsOfFigure7DoNotCoverEachOther() throws IOException {
        assertThat(browser.evaluate("""
                (async () => {
                    await openLesson("figure-7");
                    lesson.showMe();
                    const wrong = [];
                    for (const {at} of lesson.story.scenes) {
                        lesson.goToScene(at);
                        document.getAnimations().forEach(animation => animation.finish());
                        const boxes = [...network.messages.tokens.values(), ...network.cards.values()].map(each => each.getBoundingClientRect());
                        const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
                        wrong.push(...boxes.some((a, i) => boxes.slice(0, i).some(b => overlap(a, b))) ? [at] : []);
                    }
                    return wrong.join();
                })()""")).isEmpty();
    }

    @Test
    void runWithoutTheMistakeShowsItsOwnMessagesAndSaysThatTheGuaranteeHolds() throws IOException {
        assertThat(browser.evaluate("""
                mistakes.list.filter(({id, example}) => {
                    const run = {...Play.parse(example), mistake: id};
                    open(run, run.at);
                    const {guarantee} = play.view.broken;
                    document.querySelector("[data-key=correct]").click();
                    const isTrue = play.view.messages.every(sent => network.messages.tokens.get(sent.number).ariaLabel === spokenName(sent));
                    const isTold = document.querySelector(".comparison").textContent.includes(`${guarantee} holds`);
                    play.next();
                    return !isTrue || !isTold || document.querySelector(".comparison");
                }).map(({id}) => id).join()""")).isEmpty();
    }

    @Test
    void showMeSaysThatTheGoalIsReached() throws IOException {
        browser.open(PAGE + "#&first-election");
        browser.evaluate("lesson.showMe(); lesson.goToScene(play.actions.length); ''");

        assertThat(browser.text("#task")).contains("Goal reached", "Done.");
    }

    @Test
    void transferWithoutATargetNamesNoServer() throws IOException {
        assertThat(browser.evaluate("describe('h1-0', play.view)")).endsWith("to any other server");
    }

    @ParameterizedTest
    @CsvSource({"?embedded, 1040, 520", "'', 1366, 680", "'', 375, 667"})
    void eachMenuIsWhole(String mode, int width, int height) throws IOException {
        browser.resize(width, height);
        browser.open(PAGE + mode + "#&two-leaders");
        for (int server = 1; server <= 3; server++) {
            browser.evaluate("document.querySelector('[data-key=more" + server + "]').click(); ''");

            browser.assertInView("menu", ".menu > [role=menuitem]:first-of-type", ".menu > [role=menuitem]:last-child");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"#3.t2.d1@1)", "#3.t2%5D.", "#3.t2&first-election)"})
    void signAfterAnAddressIsIgnored(String address) throws IOException {
        browser.open(PAGE + address);

        assertThat(browser.text("#why h2")).isEqualTo("The timer of S2 runs out");
    }

    @Test
    void backReturnsToARunThatWasReplaced() throws IOException {
        browser.click("[data-key=timer2]");
        browser.evaluate("byId('size').value = '5p'; byId('size').dispatchEvent(new Event('change')); ''");
        browser.await("location.hash === '#5p'");

        browser.evaluate("history.back(); ''");

        browser.await("play.text === '3.t2'");
    }

    @Test
    void arrowKeyOnAListStepsAndKeepsTheRun() throws IOException {
        browser.click("[data-key=timer2]");
        browser.evaluate("byId('size').focus(); ''");

        browser.press("ArrowRight", 39);

        assertThat(browser.evaluate("play.text")).startsWith("3.t2.d");
    }

    @Test
    void scriptIsOpenedAndSavedWithTheSameRun() throws IOException {
        String script = new JsonPrimitive(Files.readString(Path.of("../docs/figure-8.txt"))).toString();
        String run = browser.evaluate("recordings.open([new File([" + script + "], 'f.txt')]).then(() => play.text)");
        assertThat(browser.text(".server[data-role=LEADER] h2")).startsWith("S5");

        assertThat(
                        browser.evaluate(
                                "(text => (beginAnew(), recordings.open([new File([text], 'run.txt')])))(play.script).then(() => play.text)"))
                .isEqualTo(run);

        browser.evaluate("recordings.open([new File(['elect 1\\nwrite 9'], 'f.txt')]).then(() => '')");
        assertThat(browser.text("#unreadable p")).startsWith("f.txt:2: there is no S9");
    }

    @ParameterizedTest
    @ValueSource(strings = {"#3p.t1.l1.d2.x2", "#&problem-3"})
    void clickInTheDiagramGoesToItsStep(String address) throws IOException {
        browser.open(PAGE + address);
        browser.await("play.actions?.length > 0");
        browser.click("[data-key=diagram]");
        assertThat(browser.text("#diagram ol"))
                .contains("The timer of S1 runs out", "S1 to S3: Vote?, term 1", "crashes");

        browser.click("#diagram .target:nth-of-type(2)");

        assertThat(browser.evaluate("play.at + ' ' + byId('diagram').open")).isEqualTo("2 false");
    }
}
