/** Lets the cluster run by itself: one event after another, with a pause between them. */
class Player {
    constructor(play) {
        this.play = play;
        this.pause = isEmbedded ? 900 : 350;
        this.timer = null;
    }

    get isPlaying() {
        return this.timer !== null;
    }

    setPause(pause) {
        this.pause = pause;
        if (this.isPlaying) {
            this.stop();
            this.toggle();
        }
    }

    toggle() {
        if (this.isPlaying) {
            this.stop();
        } else {
            this.timer = setInterval(() => isPressing() || this.play.next() || this.stop(), this.pause);
        }
        showAll(this.play.at);
    }

    /** Plays up to a later moment, in a few seconds however far away it is. */
    playTo(end) {
        this.stop();
        const step = () => {
            if (this.play.at + 1 >= end) {
                this.stop();
            }
            this.play.next() || this.stop();
        };
        this.timer = setInterval(step, Math.max(250, Math.min(800, 5000 / (end - this.play.at))));
        step();
    }

    stop() {
        clearInterval(this.timer);
        this.timer = null;
    }
}

const json = id => JSON.parse(document.getElementById(id).textContent);
const byId = id => document.getElementById(id);

/** In a chapter of the book, the page shows one lesson, and no code that would give the solution away. */
const isEmbedded = window.parent !== window || location.search === "?embedded";
document.body.classList.toggle("embedded", isEmbedded);
if (isEmbedded) {
    // The chapter gives the frame this height, so nothing is cut off at any width.
    new ResizeObserver(() => parent.postMessage({lessonHeight: document.body.offsetHeight + 1}, "*")).observe(document.body);
}

const play = new Play(showAll, () => lesson.look(), keepInHistory);
const player = new Player(play);
const mistakes = new Mistakes(json("mistakes"));
const network = new Network(byId("network"), play);
const logs = new Logs(byId("logs"));
const why = new Why(
    byId("why"), play, {...JSON.parse(raftCores[""].rules()), ...STAGES}, new Source(json("code")), mistakes, openLesson);
const lesson = new Lesson(byId("task"), play, player, mistakes, openLesson, announce);
const runDiagram = new RunDiagram(byId("diagram"), play, player);
const timeline = new Timeline(byId("timeline"), play, player, runDiagram);
const hasCore = "begin" in raftCores[""];
const recordings = new RecordingFiles(json("recordings"), {
    button: byId("open"),
    dialog: byId("unreadable"),
    onRead: recording => {
        leaveLesson();
        play.playBack(recording);
    },
    onScript: !hasCore ? null : text => {
        const {run, wrong} = Play.ofScript(text);
        if (run) {
            leaveLesson();
            open(run, run.actions.length);
        }
        return wrong;
    },
});
const stillness = matchMedia("(prefers-reduced-motion: reduce)");

/** Only on the page that a local cluster serves. */
const live = location.protocol === "http:" && location.pathname.endsWith("/live") ? new Live(play, player, network) : null;

const INTRODUCTION_STEPS = 60;

let addressTimer = 0;

/** Not after each step of a fast run, because browsers limit how often a page may do this. */
function writeAddress() {
    if (why.isWelcoming || isEmbedded) {
        return;
    }
    history.replaceState(null, "", `#${play.text}${lesson.chosen ? `&${lesson.chosen.id}` : ""}`);
}

/** Before another run replaces one that the reader has played: lets the browser's Back return to it. */
function keepInHistory() {
    if (!play.recording && play.actions?.length > 0 && !why.isWelcoming && !isEmbedded) {
        writeAddress();
        history.pushState(null, "", location.href);
    }
}

function leaveLesson() {
    player.stop();
    keepInHistory();
    why.isWelcoming = false;
    lesson.begin(null);
}

/** Has a screen reader say a text. */
function announce(text) {
    byId("announcement").textContent = text;
}

/** What has just happened, in words. */
function news(from, isPassage) {
    const {at, views, view} = play;
    const happened = play.at === 0
        ? ["The beginning"]
        : isPassage
            ? views.slice(from + 1, at + 1).map((after, i) => newsOf(views[from + i], after)).filter(text => text !== "")
            : [play.titleOf(at), ...view.isNewRun ? [] : changes(views[at - 1], view).map(({server, text}) => `${nameOf(server)} ${text}`),
                ...view.steps.flatMap(step => step.answers.map(plain))];
    const count = view.messages.length;
    const underWay = `${count === 0 ? "No message" : count === 1 ? "1 message" : `${count} messages`} on the way`;
    return `${[...happened, underWay].join(". ").replaceAll(" → ", " to ")}. ${lesson.takeNews()}`;
}

/**
 * Shows the moment that the play is at now; {@code from} is the one that was shown before. A passage is many steps that
 * were taken at once.
 */
function showAll(from, isPassage = false) {
    serverNames = play.recording?.names.given ?? new Map();
    unexplained = lesson.chosen?.unexplained ?? [];
    document.body.dataset.unexplained = unexplained.join(" ");
    const isNext = play.at === from + 1;
    const duration = isNext && !stillness.matches ? Math.min(280, player.isPlaying ? player.pause * 0.6 : 280) : 0;
    const isPresent = live?.isFollowing && play.isAtEnd;
    if (!isPresent) {
        live?.leavePresent();
    }
    network.show(play.view, isNext ? play.actions[from] : "", duration);
    if (!isPresent || !live.isAimedAt(logs.root.querySelector("tbody"))) {
        logs.show(play.view, play.recording?.isFlat);
    }
    lesson.show();
    if (!isPresent) {
        why.show(isPassage ? from : null);
    }
    if (why.isWelcoming && play.at >= INTRODUCTION_STEPS) {
        player.stop();
    } else if (!isPresent && !why.isWelcoming) {
        byId("side").scrollTop = 0;
    }
    timeline.show();
    if (live) {
        live.show();
        return;
    }
    clearTimeout(addressTimer);
    addressTimer = setTimeout(writeAddress, 200);
    byId("lesson").value = lesson.chosen?.id ?? "";
    byId("size").value = play.recording ? "" : play.size;
    byId("mistake").value = play.mistake;
    byId("save-script").disabled = play.recording !== null || play.actions.length === 0;
    byId("beginning").hidden = (play.at > 0 && !why.isWelcoming) || lesson.chosen !== null || play.recording !== null;
    if (!player.isPlaying) {
        announce(news(from, isPassage));
    }
}

/** The recording that this page was made for. Code is shown only beside steps of the core. */
async function recordingOfPage() {
    const recording = await recordings.of("");
    if (!recording.isFlat) {
        byId("motto").textContent = `A recording, with ${why.source.whose}.`;
    }
    return recording;
}

/** Opens the run in the address, or a new one. A page that was made for one recording has no core, and opens that. */
async function openAddress() {
    if (live) {
        return;
    }
    why.isWelcoming = false;
    clearTimeout(addressTimer);
    // A link in a text often takes the sign after it along.
    const [run, lessonId] = location.hash.slice(1).replace(/(%[0-9A-F]{2}|[^\w])+$/i, "").split("&");
    if (!hasCore) {
        play.playBack(await recordingOfPage(), run.includes("@") ? Play.parse(run).at : undefined);
        return;
    }
    lesson.begin(lessonId);
    if (lesson.chosen?.isRecorded) {
        player.stop();
        play.playBack(await recordings.of(lesson.chosen.id), run.startsWith("recording") ? Play.parse(run).at : 0);
        return;
    }
    const link = Play.parse(run || lesson.chosen?.start || "3p");
    const size = /^[1-7]p?$/.test(link.size) ? link.size : "3p";
    open({...link, size, mistake: link.mistake ?? ""}, link.at);
    if (!run && !lesson.chosen && !stillness.matches) {
        introduce();
    }
}

/** The cluster elects a leader by itself beside the welcome, until the reader does something. */
function introduce() {
    why.isWelcoming = true;
    player.toggle();
    const end = new AbortController();
    for (const type of ["click", "keydown"]) {
        addEventListener(type, event => {
            end.abort();
            why.isWelcoming = false;
            if (event.key !== " " && event.target !== timeline.playButton) {
                player.stop();
                timeline.show();
            }
        }, {capture: true, signal: end.signal});
    }
}

function open(run, at) {
    player.stop();
    const isThere = run.mistake === "" || mistakes.find(run.mistake);
    play.load({...run, mistake: isThere ? run.mistake : ""}, at);
    if (!isThere) {
        byId("missing").showModal();
    }
}

async function openLesson(id) {
    keepInHistory();
    lesson.begin(id);
    if (lesson.chosen?.isRecorded) {
        player.stop();
        play.playBack(await recordings.of(id), 0);
    } else {
        const start = Play.parse(lesson.chosen?.start ?? "3p");
        open({...start, mistake: ""}, start.at);
    }
    scrollTo(0, 0);
    if (document.activeElement === document.body) {
        byId("task").focus(); // the button that opened the lesson is gone
    }
}

/** Leads to the other lessons: published beside this page, or written by the build of jepsen-lite. */
function theoryLink(text) {
    return pageLink(text, ["lessons.html", "../../../../jepsen-lite/target/lessons.html"], byId("no-theory"));
}

byId("timeline").querySelector("[data-key=diagram]").hidden = live !== null;
document.body.classList.toggle("player", !hasCore || live !== null);
if (live) {
    byId("motto").textContent = why.source.whose.startsWith("your") ? `Real servers, live, with ${why.source.whose}.` : "Real servers, live.";
} else if (!hasCore) {
    byId("motto").textContent = "A recording.";
} else if (why.source.whose.startsWith("your")) {
    byId("motto").textContent = `Runs ${why.source.whose}.`;
}

byId("lesson").append(
    el("option", {value: ""}, "free play"),
    ...[
        ["You are the network", LESSONS.filter(({isRecorded}) => !isRecorded)],
        ["Disks and snapshots, recorded", RECORDED_LESSONS],
        ["From the book, recorded", PROBLEMS],
    ].map(([label, lessons]) =>
        el("optgroup", {label}, lessons
            .map(({id, title}) => el("option", {value: id}, `${LESSONS.findIndex(lesson => lesson.id === id) + 1}. ${title}`)))));
byId("lesson").addEventListener("change", () => openLesson(byId("lesson").value));
byId("size").append(...[["As in the paper", "p"], ["With pre-vote", ""]].map(([label, paper]) =>
    el("optgroup", {label}, [3, 4, 5, 6, 7].map(size => el("option", {value: size + paper}, `${size} servers${paper ? "" : ", pre-vote"}`)))));
byId("mistake").append(
    el("option", {value: ""}, "all rules kept"),
    ...mistakes.list.map(({id, title}) => el("option", {value: id}, `Break: ${sentence(title)}`)));
function beginAnew() {
    keepInHistory();
    open({size: byId("size").value || play.size, mistake: byId("mistake").value, actions: []}, 0);
}

byId("size").addEventListener("change", () => {
    const run = {size: byId("size").value, mistake: byId("mistake").value, actions: []};
    leaveLesson();
    open(run, 0);
});
byId("mistake").addEventListener("change", beginAnew);
byId("restart").addEventListener("click", () => lesson.chosen ? openLesson(lesson.chosen.id) : beginAnew());
byId("save-script").addEventListener("click", () => {
    const address = URL.createObjectURL(new Blob([play.script], {type: "text/plain"}));
    el("a", {href: address, download: "run.txt"}).click();
    URL.revokeObjectURL(address);
});
byId("beginning").addEventListener("click", () => byId("why").scrollIntoView());
byId("theory").append("Lessons about distributed data, with replication lag, clocks and transactions: ",
    theoryLink("Distributed data, step by step"), ".");
byId("help").addEventListener("click", () => byId("manual").showModal());

const isDark = () => (document.documentElement.style.colorScheme
    || (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light")) === "dark";
byId("theme").addEventListener("click", () => {
    document.documentElement.style.colorScheme = isDark() ? "light" : "dark";
});

addEventListener("hashchange", openAddress);

addEventListener("keydown", event => {
    // On a closed list, the browser would choose another item at once, and so begin another run.
    const isOnList = event.target.matches?.("#lesson, #size, #mistake") && /^(Arrow.*|Page.*|Home|End|\S)$/.test(event.key);
    if (isOnList && !event.ctrlKey && !event.metaKey && !event.altKey) {
        event.preventDefault();
        if (/Up|Down/.test(event.key)) {
            event.target.showPicker?.();
        }
    }
    const isTyping = !isOnList && event.target.matches?.("select, input:not([type=range])");
    if (event.ctrlKey || event.metaKey || event.altKey || isTyping || document.querySelector("dialog[open]") || !play.views) {
        return;
    }
    const onButton = event.target.matches?.("button, summary");
    const keys = {
        ArrowRight: () => play.next(),
        ArrowLeft: () => play.goTo(play.at - 1),
        Home: () => play.goTo(0),
        End: () => live ? live.resume() : play.goTo(play.actions.length),
        " ": onButton ? null : () => live ? live.toggle() : player.toggle(),
        Escape: live && (() => live.resume()),
        a: () => play.deliverAll(),
        d: () => isEmbedded || live || runDiagram.open(),
        m: () => network.messages.focus(),
        "?": () => byId("manual").showModal(),
    };
    const isServer = /^[1-7]$/.test(event.key);
    const action = isServer ? () => network.cards.get(Number(event.key))?.querySelector("button")?.focus() : keys[event.key.length === 1 ? event.key.toLowerCase() : event.key];
    if (action) {
        event.preventDefault();
        action();
    }
});

openAddress();
