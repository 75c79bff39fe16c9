package io.raftkv.raft.explorer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftkv.raft.core.Effects;
import io.raftkv.raft.core.Input;
import io.raftkv.raft.core.Raft;
import io.raftkv.raft.core.RequestVoteResponse;
import io.raftkv.raft.mistake.Mistake;
import io.raftkv.raft.node.Recording;
import io.raftkv.raft.node.ServerState;
import io.raftkv.raft.node.StepObserver;
import io.raftkv.raft.playback.ExplorerPage;
import io.raftkv.raft.playback.view.Explorer;
import io.raftkv.raft.world.Run;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The page in a browser. These tests need Debian's {@code chromium} and the page that {@code raft-core/bin/explorer --print}
 * builds, and run only with {@code -Draftkv.explorer.page=true}.
 */
@EnabledIfSystemProperty(named = "raftkv.explorer.page", matches = "true")
class PageTest {

    private static final String PAGE =
            Path.of("target/page/explorer.html").toAbsolutePath().toUri().toString();

    private static final int RUNS = 1000;
    private static final int ACTIONS = 60;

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
        browser.resize(1280, 720);
        browser.open(PAGE + "#3");
    }

    @Test
    void uncaughtExceptionOfThePageFailsATest() {
        assertThatThrownBy(() -> {
                    browser.evaluate("byId('theme').onclick = async () => missing(); ''");
                    browser.click("#theme");
                    browser.pause(100);
                })
                .hasMessageContaining("uncaught exceptions of the page");
    }

    @Test
    void buttonsWorkWhileTheClusterRunsByItself() throws IOException {
        browser.select("[aria-label=Speed]", "80");
        browser.click("[data-key=play]");
        browser.await("player.isPlaying");
        browser.evaluate(
                "var pressed = 0; addEventListener('pointerdown', event => pressed += event.target.matches('[data-key=propose1]'))");
        while (!browser.evaluate("pressed").equals("10")) {
            browser.click("[data-key=propose1]");
        }
        assertThat(browser.evaluate("play.actions.filter(action => action === 'p1').length"))
                .isEqualTo("10");
    }

    @Test
    void electionByHand() throws IOException {
        browser.click("[data-key=timer2]");
        browser.click(".token[data-to='1']");
        browser.click(".token[data-to='2']");
        browser.click(".token[data-to='1'][aria-label*='RequestVote']");
        browser.click(".token[data-to='2']");
        assertThat(browser.text(".server[data-role=LEADER] h2")).startsWith("S2");
        assertThat(browser.text("#why")).contains("votes from a majority", "Leader.java");
    }

    @Test
    void commandToItsCommitWithTheKeyboard() throws IOException {
        browser.press("ArrowRight", 39);
        browser.press("a", 65);
        browser.click("[data-key=propose2]");
        browser.press("a", 65);
        assertThat(browser.text("#logs [data-role=LEADER] .state")).isEqualTo("a");
    }

    @Test
    void electionWithTheKeyboardIsHeard() throws IOException {
        browser.press("2", 50);
        pressEnter();
        assertThat(browser.text("#announcement"))
                .isEqualTo("The timer of S2 runs out. S2 follower to pre-candidate. 2 messages on the way. ");
        browser.press("m", 77);
        for (int message = 0; message < 7; message++) {
            pressEnter();
        }
        assertThat(browser.text("#announcement"))
                .startsWith("S2 receives from S1: vote granted. S2 candidate to leader.");
        assertThat(browser.spoken())
                .contains("heading S2 ★ leader", "button Append ⚙: AppendEntries, from S2 to S1, term 1");
    }

    @Test
    void everyControlHasANameThatCanBeHeard() throws IOException {
        for (String run : List.of("#3.t2", "#5.t2.d1.x3", "#&first-election", "#&vote-survives-a-crash")) {
            browser.open(PAGE + run);
            if (run.endsWith("vote-survives-a-crash")) {
                awaitRecording();
            }
            assertThat(browser.spoken()).as(run).hasSizeGreaterThan(15).noneMatch(name -> name.matches("\\w+ \\W*"));
        }
        browser.open(PAGE + "#3.t2");
        browser.click("[data-key=more2]");
        assertThat(browser.spoken()).contains("menuitem Crash", "menuitemcheckbox Connection to S3");
    }

    /** The focus would otherwise begin at the top of the page again. */
    @Test
    void focusStaysWhereTheReaderActs() throws IOException {
        browser.click("[data-key=more2]");
        browser.click("[data-key=connection3]");
        assertThat(focus()).isEqualTo("connection3");
        browser.click("[data-key=connection1]");
        assertThat(browser.evaluate("document.querySelector('[data-key=connection1]').ariaChecked"))
                .isEqualTo("false");
        browser.click(".menu [role=menuitem]:nth-of-type(2)");
        assertThat(focus()).isEqualTo("timer2");
        assertThat(browser.text("[data-key=timer2]")).isEqualTo("Restart");
    }

    private static String focus() throws IOException {
        return browser.evaluate("String(document.activeElement.dataset.key)");
    }

    private static void pressEnter() throws IOException {
        browser.press("Enter", 13);
    }

    @Test
    void otherFutureBeginsOneStepBackAndTheFormerOneIsNotLost() throws IOException {
        browser.click("[data-key=timer2]");
        browser.click("[data-key=next]");
        String former = run();
        browser.press("ArrowLeft", 37);
        browser.click("[data-key=timer3]");
        assertThat(run()).isEqualTo("#3.t2.t3");
        browser.click("[data-key=former]");
        assertThat(run()).startsWith(former);
    }

    @Test
    void linkRestoresTheRunAndTheMoment() throws IOException {
        browser.open(PAGE + "#5.t2.d1.d2.x3@3");
        assertThat(browser.text("output")).isEqualTo("3 / 4");
        assertThat(browser.text("#why h2")).isEqualTo("S3 receives from S2: PreVote");
        assertThat(run()).isEqualTo("#5.t2.d1.d2.x3@3");
    }

    static List<Mistake> bugs() {
        return MistakesTest.shown();
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void brokenRuleLeadsToABrokenGuarantee(Mistake bug) throws IOException {
        browser.evaluate("open({size: '3', mistake: '" + bug.id() + "', actions: []}, 0)");
        assertThat(browser.text("#why h2")).isEqualToIgnoringCase(bug.title().replaceAll(" \\(.*\\)$", ""));
        browser.click("[data-key=example]");
        browser.press("End", 35);
        assertThat(browser.text(".broken h2")).endsWith("is broken");
    }

    @Test
    void eachLessonCanBeSolved() throws IOException {
        assertThat(browser.evaluate("""
                (async () => {
                    const unsolved = [];
                    for (const {id, solution, mistake} of LESSONS.filter(lesson => !lesson.isRecorded)) {
                        await openLesson(id);
                        const wasDone = lesson.isDone;
                        if (mistake) {
                            await open({size: play.size, mistake, actions: []}, 0);
                        }
                        if (wasDone || !solution.split(".").every(action => play.act(action)) || !lesson.isDone) {
                            unsolved.push(id);
                        }
                    }
                    return unsolved.join();
                })()""")).isEmpty();
    }

    /** The core of a student need not call {@code fired}. */
    @Test
    void goalsAreReachedAlthoughTheCoreNamesNoRules() throws IOException {
        assertThat(browser.evaluate("""
                LESSONS.filter(lesson => !lesson.isRecorded).filter(lesson => {
                    const {run, given} = new Solution(lesson);
                    const trial = new Play();
                    trial.begin(run.size, run.mistake, run.actions);
                    trial.views.forEach(view => view.steps.forEach(step => step.rules = []));
                    return !trial.views.some((view, at) => at >= given && lesson.isDone(view, Object.assign(trial, {at})));
                }).map(lesson => lesson.id).join()""")).isEmpty();
    }

    @Test
    void showMeReachesEachGoalWhateverTheReaderDidBefore() throws IOException {
        assertThat(browser.evaluate("""
                (async () => {
                    const unsolved = [];
                    for (const {id, solution} of LESSONS.filter(lesson => !lesson.isRecorded)) {
                        for (const before of [[], ["t1", "p2"], [...solution.split(".").slice(0, 2), "x1", "x3"]]) {
                            await openLesson(id);
                            before.forEach(action => play.act(action));
                            for (let clicks = 0; clicks < 100 && !lesson.isDone; clicks++) {
                                lesson.showMe();
                            }
                            unsolved.push(...lesson.isDone ? [] : [`${id} after ${before}`]);
                        }
                    }
                    return unsolved.join();
                })()""")).isEmpty();
    }

    @Test
    void showMeKeepsTheReadersStepsIfTheyLeadToTheGoal() throws IOException {
        browser.open(PAGE + "#3p.t2.d2&first-election");
        browser.click("[data-key=show]");
        assertThat(run()).startsWith("#3p.t2.d2.d");
    }

    @Test
    void eachStoryHasAtMostTenScenesThatEndWithItsRun() throws IOException {
        assertThat(browser.evaluate("""
                (async () => {
                    const wrong = [];
                    for (const {id} of LESSONS.filter(({id, isRecorded}) => isRecorded || SCENES[id])) {
                        await openLesson(id);
                        const ends = lesson.story?.scenes.map(scene => scene.at) ?? [];
                        ends.forEach(() => [lesson.showMe(), player.isPlaying && lesson.showMe()]);
                        const isInOrder = ends.every((at, i) => at > (ends[i - 1] ?? 0));
                        wrong.push(...ends.length <= 10 && isInOrder && play.isAtEnd && lesson.isDone ? [] : [`${id}: ${ends}`]);
                    }
                    return wrong.join("; ");
                })()""")).isEmpty();
    }

    @Test
    void sceneStopsByItselfAndSingleStepsRemain() throws IOException {
        browser.open(PAGE + "?embedded#&problem-5");
        awaitRecording();
        browser.click("[data-key=show]");
        browser.await("play.at > 0 && !player.isPlaying");
        assertThat(browser.text(".caption:not(.other)")).startsWith("S1 leads term 1, and is cut off.");
        browser.click("[data-key=next]");
        assertThat(browser.text("#why h2")).isEqualTo("The timer of S3 runs out");
        browser.assertInView("single-step", "#why h2", ".caption:not(.other)");
    }

    /** The sizes are those of a chapter's frame on a laptop and on a phone, and of a laptop's window. */
    @ParameterizedTest
    @CsvSource({"?embedded, 1040, 620", "?embedded, 356, 1100", "'', 1366, 680"})
    void everySceneOfTheBookFitsAndNoCardCoversAnother(String mode, int width, int height) throws IOException {
        browser.resize(width, height);
        browser.open(PAGE + mode + "#3");
        assertThat(browser.evaluate("""
                (async () => {
                    const boxes = selector => [...document.querySelectorAll(selector)].map(each => each.getBoundingClientRect());
                    const overlap = (a, b) => a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
                    const wrong = [];
                    for (const id of Object.keys(SCENES)) {
                        await openLesson(id);
                        lesson.showMe();
                        for (const {at} of lesson.story.scenes) {
                            lesson.goToScene(at);
                            await new Promise(drawn => requestAnimationFrame(() => requestAnimationFrame(drawn)));
                            const [room] = boxes("#network");
                            const page = document.documentElement;
                            const faults = {
                                overlap: boxes(".server").some((a, i, all) => all.slice(0, i).some(b => overlap(a, b))),
                                outside: boxes(".server").some(card => card.top < room.top || card.bottom > room.bottom),
                                size: page.scrollHeight > innerHeight || page.scrollWidth > innerWidth,
                                text: boxes(".captions")[0].bottom > boxes("#task")[0].bottom,
                            };
                            wrong.push(...Object.keys(faults).filter(name => faults[name]).map(name => `${id}@${at}: ${name}`));
                        }
                    }
                    return wrong.join("; ");
                })()""")).isEmpty();
    }

    @Test
    void nextIndexAdvancesWithTheReplyAsTheBookSays() throws IOException {
        browser.open(PAGE + "#&normal-replication");
        browser.click("[data-key=propose2]");
        assertThat(browser.text(".progress")).isEqualTo("S1S3nextIndex22matchIndex11");
        browser.click(".token[data-to='1']");
        browser.click(".token[data-to='2']");
        assertThat(browser.text(".progress")).isEqualTo("S1S3nextIndex32matchIndex21");
    }

    @Test
    void firstPicturesShowNothingThatTheBookExplainsLater() throws IOException {
        for (String id : List.of("healthy-cluster", "problem-1")) {
            browser.open(PAGE + "?embedded#&" + id);
            awaitRecording();
            browser.evaluate("lesson.goToScene(play.actions.length); ''");
            assertThat(browser.evaluate("document.querySelector('main').innerText"))
                    .doesNotContainPattern("(?m)^term \\d|: term|commit \\d|write_ok|Index");
        }
    }

    @Test
    void hintForFigure8WorksIfFollowedLiterally() throws IOException {
        browser.open(PAGE + "#&figure-8");
        browser.click("[data-key=hint]");
        browser.assertInView("hint", ".hint li", "[data-key=show]");
        browser.click("[data-key=more1]");
        browser.click(".menu [role=menuitem]:nth-of-type(2)");
        browser.click("[data-key=timer5]");
        browser.click("[data-key=all]");
        assertThat(browser.text("#task")).contains("Done.");
    }

    @Test
    void firstLessonIsThePapersElectionAndItsAnswerLeavesTheCodeInView() throws IOException {
        browser.open(PAGE + "#&first-election");
        browser.click("[data-key=timer2]");
        browser.click(".token[data-to='1']");
        browser.click("[data-key=option0]");
        assertThat(browser.text("#task")).contains("Right. The answer is “Start a new term and request votes”");
        assertThat(browser.text(".server[data-role=CANDIDATE]")).contains("1 of 3 votes", "1 on the way");
        browser.assertInView("answered", "#task details", "#why h2", ".marked");
    }

    @Test
    void heartbeatResetsTheTimerAndTheLeaderShowsItsIndexes() throws IOException {
        browser.open(PAGE + "#&normal-replication");
        browser.click("[data-key=timer2]");
        browser.click(".token[data-to='1']");
        assertThat(browser.text(".source")).contains("RESET_ELECTION_TIMER");
        assertThat(browser.text(".progress")).isEqualTo("S1S3nextIndex22matchIndex11");
        browser.assertInView("heartbeat", ".progress", ".marked", ".legend");
    }

    @Test
    void columnsStayWhenRolesChangeAndTheLegendHasAllSigns() throws IOException {
        String column = "document.querySelector('#logs td').offsetLeft";
        String before = browser.evaluate(column);
        browser.click("[data-key=timer2]");
        assertThat(browser.evaluate(column)).isEqualTo(before);
        assertThat(browser.text(".legend")).contains("⚙", "–");
    }

    @Test
    void controlsCanBeTappedOnAPhone() throws IOException {
        browser.resize(375, 667);
        browser.assertInView("phone", "#beginning");
        browser.open(PAGE + "#5.t2");
        browser.click("[data-key=all]");
        browser.assertInView("phone-leader", ".progress", "[data-key=more2]");
    }

    @Test
    void tracesShowTheNamesOfServersAndWhereOneEnds() throws IOException {
        browser.evaluate(HELPERS + """
                embedded('snapshot-for-a-slow-follower').then(text => dropFiles([3, 1, 2].map(server => new File([
                    trace(text, server).replace("{", `{"name":"n${server}",`),
                    server > 1 ? `\\n{"server":${server},"now":1e12,"input":null,"rules":[],"effects":{},"after":{}}` : "",
                ], "trace"))))""");
        awaitRecording();
        browser.press("ArrowRight", 39);
        assertThat(browser.text("#why h2")).isEqualTo("The timer of n1 runs out");
        assertThat(browser.text("#network") + browser.text("#logs")).doesNotContainPattern("S\\d");
        browser.press("End", 35);
        assertThat(browser.text(".server[data-role=DOWN] h2")).startsWith("n1");
    }

    @Test
    void failureOpensAtTheFirstStepThatBreaksARule() throws IOException {
        String failing = "(await embedded('snapshot-for-a-slow-follower') + JSON.stringify({broken: 'later'}))";
        drop("correct.json", failing);
        assertThat(browser.text(".broken p")).isEqualTo("later");
        openPage();
        drop("wrong.json", failing + ".replace(/(.prevLog.:[^}]*.index.:1,.term.):1/g, '$1:7')");
        assertThat(browser.text(".suspect p")).contains("follows entry 1 of term 7, but its own entry 1 has term 1");
        assertThat(browser.text(".source")).contains("onAppendEntries");
    }

    @Test
    void failureShowsItsVerdictFirstOnAPhone() throws IOException {
        browser.resize(375, 667);
        drop("failed.json", "(await embedded('snapshot-for-a-slow-follower') + JSON.stringify({broken: 'later'}))");
        browser.assertInView("phone-failure", ".broken");
    }

    @Test
    void goalThatIsReachedWhileAllMessagesArriveCounts() throws IOException {
        browser.evaluate("openLesson('follower-ahead').then(() => '')");
        browser.click("[data-key=more2]");
        browser.click(".menu > [role=menuitem]:last-child");
        browser.click("[data-key=timer3]");
        browser.press("a", 65);
        assertThat(browser.text("#task")).contains("Done. Only a follower deletes entries");
        browser.click("[data-key=moment]");
        assertThat(browser.text("#why .changes")).contains("S2 deletes 2 a");
    }

    @Test
    void eachRecordedLessonIsDoneAtItsEnd() throws IOException {
        assertThat(browser.evaluate("""
                (async () => {
                    const unsolved = [];
                    for (const {id} of [...RECORDED_LESSONS, ...PROBLEMS]) {
                        await openLesson(id);
                        const wasDone = lesson.isDone;
                        while (play.next()) {}
                        if (wasDone || !lesson.isDone || play.actions.length < 8) {
                            unsolved.push(id);
                        }
                    }
                    return unsolved.join();
                })()""")).isEmpty();
    }

    @Test
    void recordingIsPlayedBackForwardsAndBackwards() throws IOException {
        browser.evaluate("openLesson('snapshot-for-a-slow-follower').then(() => '')");
        browser.press("ArrowRight", 39);
        browser.press("ArrowRight", 39);
        browser.press("ArrowRight", 39);
        assertThat(browser.text("#why")).contains("S3 receives from S1: AppendEntries", "Follower.java");
        browser.press("End", 35);
        assertThat(browser.text("#logs tbody tr:last-child .snapshot")).isEqualTo("snapshot");
        assertThat(browser.text("#why")).contains("What happened, and why");
        browser.press("Home", 36);
        assertThat(browser.text("#why")).contains("Predict: what does the leader's log look like");
    }

    @Test
    void recordedDiskLosesWhatWasNotForced() throws IOException {
        browser.evaluate("openLesson('torn-log-tail-against-a-damaged-middle').then(() => '')");
        browser.evaluate("play.goTo(play.actions.indexOf('x3') + 1) + ''");
        assertThat(browser.text("#why .changes")).contains("S3 loses an entry that was not durable");
    }

    /** A trace is what a node writes with a JsonTrace: the steps, without what only a recording has. */
    @Test
    void traceOfANodeIsOpenedByDroppingIt() throws IOException {
        drop("s2.json", "trace(await embedded('snapshot-for-a-slow-follower'), 2)");
        assertThat(browser.text("#why")).contains("What these servers did");
        assertThat(browser.text(".server:not([data-role=DOWN]) h2")).isEqualTo("S2follower");
        browser.press("ArrowRight", 39);
        assertThat(browser.text("#why h2")).isEqualTo("S2 receives from S1: PreVote");
    }

    @Test
    void tracesOfSeveralNodesAreMergedByTime() throws IOException {
        browser.evaluate(HELPERS + """
                (async () => {
                    const text = await embedded('snapshot-for-a-slow-follower');
                    dropFiles([3, 1, 2].map(server => new File([trace(text, server)], `${server}.json`)));
                })()""");
        awaitRecording();
        browser.press("ArrowRight", 39);
        assertThat(browser.text("#why h2")).isEqualTo("The timer of S1 runs out");
        browser.press("ArrowRight", 39);
        assertThat(browser.text("#why h2")).contains("receives from S1: PreVote");
    }

    @Test
    void fileThatCannotBeOpenedGetsOneLine() throws IOException {
        drop("notes.txt", "'Dear diary'");
        assertThat(browser.text("#unreadable p")).startsWith("notes.txt:1: 'Dear diary' is not a move");
        drop("list.json", "'[1]'");
        assertThat(browser.text("#unreadable p"))
                .isEqualTo("list.json:1: expected one JSON object on this line, but found [1]");
        drop("new.json", "'{\"recording\":2}'");
        assertThat(browser.text("#unreadable p"))
                .isEqualTo(
                        "new.json was written by a newer version of raft-kv. Open it with the explorer of that version.");
        drop("empty.json", "''");
        assertThat(browser.text("#unreadable p")).isEqualTo("empty.json contains no steps of servers.");
        drop("strange.json", "'{\"server\":1,\"now\":0,\"after\":{\"role\":\"LEADER\"}}'");
        assertThat(browser.text("#unreadable p")).isEqualTo("strange.json:1: \"after.firstIndex\" is missing");
        assertThat(run()).isEqualTo("#3");
    }

    /** Each text and each number of a recording is replaced by markup, one after the other. */
    @Test
    void nothingInARecordingIsTakenForMarkup() throws IOException {
        assertThat(browser.evaluate(HELPERS + """
                (async () => {
                    const lines = (await embedded('crash-in-the-middle-of-a-snapshot-install')).trim().split("\\n");
                    const markup = "<img src=x onerror=alert(1)>";
                    const names = new Set(lines.flatMap(line => [...line.matchAll(/"(\\w+)":(?=["\\d])/g)].map(match => match[1])));
                    let shown = 0;
                    for (const name of names) {
                        const changed = lines.map(line => line.replace(
                            new RegExp(`"${name}":("(?:[^"\\\\\\\\]|\\\\\\\\.)*"|\\\\d+)`, "g"), `"${name}":"${markup}"`));
                        try {
                            play.playBack(Recording.read([{name, text: changed.join("\\n")}]));
                        } catch {
                            continue; // refused
                        }
                        shown++;
                        while (play.next()) {}
                    }
                    return `${names.size > 30 && shown > 20} ${document.images.length}`;
                })()""")).isEqualTo("true 0");
    }

    @Test
    void pageOfAReportPlaysItsRecordingWithoutTheCore(@TempDir Path directory) throws IOException {
        String recording = browser.evaluate(HELPERS + "embedded('vote-survives-a-crash')");
        Path page = Files.writeString(directory.resolve("servers.html"), ExplorerPage.of(recording));
        browser.open(page.toUri().toString());
        awaitRecording();
        assertThat(browser.text(".broken h2")).isEqualTo("Election Safety is broken");
        browser.press("Home", 36);
        assertThat(browser.text("#why h2")).isEqualTo("Vote survives a crash");
    }

    @Test
    void figuresHaveTheLogsOfThePaper() throws IOException {
        String logs =
                ".map(panel => panel.servers.map(server => server.log.map(entry => entry.term).join('')).join(' ')).join(' | ')";
        assertThat(browser.evaluate("Staging.figure7()" + logs))
                .isEqualTo("1114455666 111445566 1114 11144556666 111445566677 1114444 11122233333");
        assertThat(browser.evaluate("Staging.figure8()" + logs))
                .isEqualTo("12 12 1 1 1 | 12 12 1 1 13 | 124 12 12 1 13 | 13 13 13 13 135 | 124 124 124 1 13");
    }

    @Test
    void pageBeginsWithThePapersElectionInMotion() throws IOException {
        browser.open(PAGE);
        browser.await("leaders(play.view).length > 0");

        assertThat(browser.evaluate("JSON.stringify(play.views)")).doesNotContain("PRE_CANDIDATE");
        browser.assertInView("welcome", "[data-key=first-lesson]");
        browser.click("[data-key=first-lesson]");
        assertThat(browser.evaluate("`${player.isPlaying} ${play.text}`")).isEqualTo("false 3p");
    }

    @Test
    void noLessonUsesPreVoteBeforeItIsExplained() throws IOException {
        assertThat(browser.evaluate("LESSONS.find(lesson => !/^\\dp/.test(lesson.start)).id"))
                .isEqualTo("pre-vote");
    }

    @Test
    void recordingOpensAtTheSuspectStepWithTheLinesThatRan(@TempDir Path directory) throws IOException {
        var recording = new Recording(new Recording.Heading("One server", "", "", ""));
        Raft raft = new Run(3, step -> {}).world().server(1).raft();
        for (int term = 1; term <= 3000; term++) {
            if (term % 1000 == 1) {
                recording.started(StepObserver.Start.of(raft, 0));
            }
            var input = new Input.MessageReceived(new RequestVoteResponse(2, 1, term, false));
            var before = ServerState.of(raft);
            var effects = new Effects();
            raft.step(0, input, effects);
            recording.stepped(new StepObserver.Step(1, 0, input, effects, before, ServerState.of(raft)));
            recording.ran(List.of(
                    new Recording.Ran("Mine", "vote", 2, 4, List.of(3)),
                    new Recording.Ran("Unknown", "run", 1, 2, List.of(1)),
                    new Recording.Ran("Mine", "other", 5, 5, List.of(5))));
            if (term == 1500) {
                recording.suspect("S1 should <b>not</b> do this.");
            }
        }
        recording.broken(0, "Election Safety is broken: two leaders");
        String line = "\tgrant(); // <!-- <script> </script> {{scripts}} $1 \\";
        String source = "class Mine {\r\n\tvoid vote() {\r\n\t" + line + "\r\n\t}\r\n\tvoid other() {}\r\n}";
        String page = ExplorerPage.of(recording.toString(), new ExplorerPage.Code("your code", Map.of("Mine", source)));
        browser.open(Files.writeString(directory.resolve("failure.html"), page)
                .toUri()
                .toString());
        awaitRecording();

        assertThat(browser.text("#why")).contains("S1 should <b>not</b> do this.", "term 1499 → 1500", "your code");
        assertThat(browser.text(".marked")).isEqualTo(line + "\n");
        browser.assertInView("suspect", ".suspect p", ".marked");
        browser.click("[data-key=method1]");
        assertThat(browser.text(".marked")).isEqualTo("void other() {}\n");
        browser.click("[data-key=failure]");
        assertThat(browser.text(".broken h2")).isEqualTo("Election Safety is broken");
    }

    /** What the tests of recordings need in the page. */
    private static final String HELPERS = """
            var embedded = async name => RecordingFiles.unzipped(new Blob([
                Uint8Array.from(atob(json("recordings")[name]), character => character.charCodeAt(0))]));
            var trace = (text, server) => text.split("\\n")
                .filter(line => line.includes('"after":') && line.startsWith(`{"server":${server},`)).join("\\n");
            var dropFiles = files => {
                const dataTransfer = new DataTransfer();
                files.forEach(file => dataTransfer.items.add(file));
                document.body.dispatchEvent(new DragEvent("drop", {dataTransfer, bubbles: true, cancelable: true}));
            };
            """;

    /** Drops a file on the page, and waits until it is shown or refused. {@code text} is an expression. */
    private static void drop(String name, String text) throws IOException {
        browser.evaluate("document.querySelector('#unreadable').close()");
        browser.evaluate(HELPERS + "(async () => dropFiles([new File([" + text + "], '" + name + "')]))()");
        awaitRecording();
    }

    private static void awaitRecording() throws IOException {
        browser.evaluate("""
                new Promise(done => {
                    const look = () => play.recording || document.querySelector("#unreadable").open ? done("") : setTimeout(look, 5);
                    look();
                })""");
    }

    /** Compares the text of all that there is to see after each action, by its hash. */
    @Test
    void coreOfThePageDoesWhatTheOneOfTheJvmDoes() throws IOException {
        for (int seed = 0; seed < RUNS; seed++) {
            List<String> actions = new RandomRuns().actions(3 + seed % 5, seed, ACTIONS);
            var explorer = new Explorer(3 + seed % 5);
            var seen = new StringBuilder();
            actions.forEach(action -> seen.append(explorer.act(action)));
            String hash = browser.evaluate("""
                    (() => {
                        const core = raftCores[""];
                        core.begin(%d, "WITH_PRE_VOTE", "");
                        let hash = 0;
                        for (const action of "%s".split(".")) {
                            for (const unit of core.act(action)) {
                                hash = Math.imul(hash, 31) + unit.charCodeAt(0) | 0;
                            }
                        }
                        return String(hash);
                    })()""".formatted(3 + seed % 5, String.join(".", actions)));
            assertThat(hash)
                    .as("run %d: %s", seed, actions)
                    .isEqualTo(String.valueOf(seen.toString().hashCode()));
        }
    }

    private static String run() throws IOException {
        return browser.evaluate("new Promise(written => setTimeout(() => written(location.hash), 300))");
    }
}
