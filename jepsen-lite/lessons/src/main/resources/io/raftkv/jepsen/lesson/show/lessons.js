const json = id => JSON.parse(document.getElementById(id).textContent);
const byId = id => document.getElementById(id);
const LESSONS = json("lessons");
const SOURCES = json("sources");

/**
 * The places at which a lesson can stop: the introduction, the steps of each scene, and the conclusion. A request appears
 * together with its answer if nothing else happens between them.
 */
function stopsOf(lesson) {
    const stops = [{kind: "Introduction", count: 0}];
    lesson.scenes.forEach((scene, number) => scene.steps.forEach((step, i) => {
        if (!isAnswer(step, scene.steps[i + 1])) {
            stops.push({kind: step.kind, scene, number, count: i + 1, step});
        }
    }));
    return [...stops, {kind: "Conclusion", scene: lesson.scenes.at(-1), count: lesson.scenes.at(-1).steps.length}];
}

/** Whether the second step is the answer to the first one. */
function isAnswer(step, next) {
    return next?.kind === "Message" && !next.isLost && !step.isLost && next.from === step.to && next.to === step.from;
}

/** One lesson at one moment, and what the reader has predicted so far. */
class Reading {
    constructor(name, at) {
        this.lesson = LESSONS.find(lesson => lesson.name === name) ?? LESSONS[0];
        this.stops = stopsOf(this.lesson);
        this.at = Math.max(0, Math.min(at || 0, this.stops.length - 1));
        this.guesses = new Map();
    }

    get stop() {
        return this.stops[this.at];
    }
}

const diagram = new Diagram(byId("picture"));
let reading = new Reading("", 0);

/** Paragraphs, which are separated by an empty line. */
function paragraphs(text) {
    return text.trim().split(/\n\s*\n/).map(paragraph => el("p", {}, paragraph));
}

function goTo(at) {
    reading.at = Math.max(0, Math.min(at, reading.stops.length - 1));
    show();
}

function open(name, at = 0) {
    reading = new Reading(name, at);
    show();
}

function show() {
    const {lesson, stop, stops, at} = reading;
    const scene = stop.scene ?? lesson.scenes[0];
    const before = stops[at - 1];
    diagram.show(scene, stop.count, before?.scene === scene ? before.count : 0);
    fill(byId("story"), story());
    if (stop.step) {
        byId("story").lastElementChild.scrollIntoView({block: "nearest"});
    } else {
        byId("story").scrollTop = 0;
    }
    slider.max = String(stops.length - 1);
    slider.value = String(at);
    slider.setAttribute("aria-valuetext", stop.step ? `scene ${stop.number + 1}, step ${at}` : stop.kind);
    count.textContent = `${at} / ${stops.length - 1}`;
    backButton.disabled = at === 0;
    nextButton.disabled = at === stops.length - 1;
    marks.replaceChildren(...lesson.scenes.map((one, number) =>
        el("i", {style: {left: `${stops.findIndex(other => other.number === number) / (stops.length - 1) * 100}%`}}, String(number + 1))));
    byId("lesson").value = lesson.name;
    announce(stop.step && Diagram.isEvent(stop.step)
        ? diagram.latest.map(Diagram.words).join(". ")
        : stop.step ? byId("story").lastElementChild.innerText : "");
    history.replaceState(null, "", `#${lesson.name}@${at}`);
}

/** Everything that has been told in this scene so far. */
function story() {
    const {lesson, stop, stops, at} = reading;
    const head = el("h2", {}, lesson.title, el("small", {}, lesson.chapters));
    if (stop.kind === "Introduction") {
        return [head, paragraphs(lesson.introduction), sources(lesson), explorer()];
    } else if (stop.kind === "Conclusion") {
        const next = LESSONS[LESSONS.indexOf(lesson) + 1];
        return [head, el("h3", {}, "To remember"), paragraphs(lesson.conclusion), sources(lesson),
            next && el("p", {}, el("button", {type: "button", "data-key": "next-lesson", onclick: () => open(next.name)}, `Next: ${next.title}`)), explorer()];
    }
    const told = stops.slice(0, at + 1).filter(other => other.scene === stop.scene && !Diagram.isEvent(other.step));
    return [head, el("h3", {}, `${stop.number + 1}. ${stop.scene.title}`), told.map(other => tell(other))];
}

/** Leads to the page about consensus: published beside this one, or built by raft-core/bin/explorer. */
function explorer() {
    return el("p", {class: "quiet"}, "How the servers agree on one log, and what their code does: ",
        pageLink("Raft, step by step", ["explorer.html", "../../raft-core/explorer/target/page/explorer.html"], byId("no-explorer")), ".");
}

function sources(lesson) {
    return el("p", {class: "sources"}, "The code that runs here: ", lesson.sources.map(name =>
        el("button", {type: "button", "data-key": `source-${name}`, onclick: () => showSource(name)}, name)));
}

function tell(stop) {
    const {step} = stop;
    switch (step.kind) {
        case "Said":
            return el("p", {}, step.text);
        case "Asked":
            return question(stop);
        case "TurnedOut": {
            const asked = askedBefore(stop);
            const guess = reading.guesses.get(asked.step);
            const verdict = guess === undefined ? "The answer: " : guess === step.option ? "Right: " : "No: ";
            return el("p", {class: "answer"}, el("b", {}, `${verdict}${asked.step.options[step.option]}.`), step.because);
        }
        case "Measured":
            return el("table", {class: "figures"},
                el("thead", {}, el("tr", {}, step.head.map(cell => cell === "" ? el("td") : el("th", {scope: "col"}, cell)))),
                el("tbody", {}, step.rows.map(([first, ...others]) =>
                    el("tr", {}, el("th", {scope: "row"}, first), others.map(cell => el("td", {}, cell))))));
        case "Judged":
            return el("div", {class: `verdict ${step.conclusion === "GOOD" ? "" : "violation"}`},
                el("p", {}, `${step.conclusion === "GOOD" ? "✓" : "✗"} checker ${step.check}: ${step.conclusion.toLowerCase()}`),
                step.conclusion !== "GOOD" && el("pre", {}, step.explanation));
        case "Mistaken":
            return search(step);
    }
}

function askedBefore(stop) {
    return reading.stops.slice(0, reading.stops.indexOf(stop)).findLast(other => other.kind === "Asked");
}

/** The options stay open until the answer is shown. */
function question(stop) {
    const {step} = stop;
    const outcome = reading.stops.slice(reading.stops.indexOf(stop)).find(other => other.kind === "TurnedOut");
    const isOver = reading.at >= reading.stops.indexOf(outcome);
    const guess = reading.guesses.get(step);
    return el("fieldset", {}, el("legend", {}, step.question), step.options.map((option, i) => el("button", {
        type: "button",
        "data-key": `option${i}`,
        "aria-pressed": String(guess === i),
        disabled: isOver,
        class: !isOver ? null : i === outcome.step.option ? "right" : i === guess ? "mistaken" : null,
        onclick: () => {
            reading.guesses.set(step, i);
            show();
        },
    }, option)), !isOver && guess !== undefined && el("small", {class: "quiet"}, "Now see what happens."));
}

/** Code with a mistake. The reader clicks a line. */
function search(step) {
    const guess = reading.guesses.get(step);
    const isOver = guess !== undefined;
    return el("div", {class: "search-code"},
        el("p", {}, el("b", {}, "One line of this code is wrong. Click it.")),
        el("figure", {}, el("figcaption", {}, step.code.file), el("pre", {}, step.code.lines.map((line, i) => el("button", {
            type: "button",
            "data-key": `line${i}`,
            "data-number": String(step.code.firstLine + i),
            disabled: isOver,
            class: `line ${isOver && i === step.line ? "right" : isOver && i === guess ? "mistaken" : ""}`,
            onclick: () => {
                reading.guesses.set(step, i);
                show();
            },
        }, Source.highlight(line))))),
        isOver && el("p", {class: "answer"}, el("b", {}, guess === step.line ? "Right." : `No, it is line ${step.code.firstLine + step.line}.`), step.because));
}

/** Tells something to those who cannot see it. */
function announce(text) {
    byId("announcement").textContent = text;
}

function showSource(name) {
    const dialog = byId("source");
    dialog.querySelector("h2").textContent = `${name}.java`;
    fill(dialog.querySelector("code"), SOURCES[name].split("\n").map((line, i) =>
        el("span", {class: "line", "data-number": String(i + 1)}, Source.highlight(line))));
    dialog.showModal();
}

const button = (key, label, text, onclick) =>
    el("button", {type: "button", "data-key": key, "aria-label": label, title: label, onclick}, text);
const backButton = button("back", "One step back (←)", "◀ back", () => goTo(reading.at - 1));
const nextButton = button("next", "Next step (→)", "next ▶", () => goTo(reading.at + 1));
const marks = el("div", {class: "marks", "aria-hidden": "true"});
const slider = el("input", {type: "range", min: "0", "aria-label": "Step of the lesson", "data-key": "slider"});
const count = el("output", {});
slider.addEventListener("input", () => goTo(Number(slider.value)));
byId("timeline").append(el("div", {class: "buttons"}, backButton, nextButton), el("div", {class: "track"}, marks, slider), count);

byId("lesson").append(...LESSONS.map(({name, title}, i) => el("option", {value: name}, `${i + 1}. ${title}`)));
byId("lesson").addEventListener("change", () => open(byId("lesson").value));

const isDark = () => (document.documentElement.style.colorScheme
    || (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light")) === "dark";
byId("theme").addEventListener("click", () => {
    document.documentElement.style.colorScheme = isDark() ? "light" : "dark";
});

addEventListener("keydown", event => {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target.matches?.("select") || document.querySelector("dialog[open]")) {
        return;
    }
    const action = {
        ArrowRight: () => goTo(reading.at + 1),
        ArrowLeft: () => goTo(reading.at - 1),
        Home: () => goTo(0),
        End: () => goTo(reading.stops.length - 1),
    }[event.key];
    if (action) {
        event.preventDefault();
        action();
    }
});

function openAddress() {
    const [name, at] = location.hash.slice(1).split("@");
    open(name, Number(at));
}
addEventListener("hashchange", openAddress);
addEventListener("resize", show);
openAddress();
