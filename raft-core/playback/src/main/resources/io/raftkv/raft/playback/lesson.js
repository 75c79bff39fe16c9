/** The task that the reader has chosen: its text, a question to answer before trying, and whether the goal is reached. */
class Lesson {
    /** {@code announce} has a screen reader say a text. */
    constructor(root, play, player, mistakes, open, announce) {
        this.mistakes = mistakes;
        this.player = player;
        this.root = root;
        this.play = play;
        this.open = open;
        this.announce = announce;
        this.begin(null);
    }

    begin(id) {
        this.chosen = LESSONS.find(lesson => lesson.id === id) ?? null;
        this.answer = null;
        this.doneAt = null;
        this.isNews = false;
        this.showsHint = false;
        this.answeredAt = null;
        this.shown = null;
        this.knownStory = undefined;
        this.isWatching = false;
        this.sceneEnd = null;
    }

    /** The scenes of this lesson, or null. Those of a played lesson are worked out only when the reader asks for them. */
    get story() {
        return this.knownStory === undefined ? this.knownStory = Story.of(this.chosen, this.play) : this.knownStory;
    }

    /** Whether the run on the time line is the story's. */
    get isInStory() {
        return this.chosen.isRecorded ? this.play.recording !== null
            : this.isWatching && this.story.run.actions.join() === this.play.actions.join();
    }

    get isDone() {
        return this.doneAt !== null;
    }

    /** Checks whether the goal is reached at the current moment. A goal that was reached stays reached. */
    look() {
        if (!this.isDone && this.chosen?.isDone(this.play.view, this.play)) {
            this.doneAt = this.play.at;
            this.isNews = true;
        }
    }

    /** What a screen reader says when the goal is reached; empty after the first call. */
    takeNews() {
        const text = this.isNews ? `Done. ${this.chosen.insight ?? ""}` : "";
        this.isNews = false;
        return this.chosen && this.isInStory && this.story.scenes.find(({at}) => at === this.play.at)?.text || text;
    }

    /** Shows the task, and whether the goal is reached. */
    show() {
        this.root.hidden = this.chosen === null;
        byId("figure").hidden = !this.chosen?.panels;
        fill(byId("figure"), this.chosen?.panels && figureOf(this.chosen.panels, this.play));
        document.body.classList.toggle("figure", Boolean(this.chosen?.panels));
        if (this.chosen === null) {
            return;
        }
        const isUntouched = this.play.at === (this.chosen.isRecorded ? 0 : Play.parse(this.chosen.start).at);
        document.body.classList.toggle("narrated",
            isUntouched || (this.isInStory && (this.player.isPlaying || this.play.at === this.sceneEnd)));
        this.look();
        this.root.classList.toggle("done", this.isDone);
        const {title, source, task, insight, hint} = this.chosen;
        const next = LESSONS[LESSONS.indexOf(this.chosen) + 1];
        const button = (key, text, onclick) => el("button", {type: "button", "data-key": key, onclick}, text);
        const heading = el("h2", {}, title, el("cite", {}, source));
        this.root.classList.toggle("story", this.isInStory);
        if (this.isInStory) {
            fill(this.root, heading, this.scene(), this.chosen.isRecorded && this.question(),
                !this.chosen.isRecorded && this.isDone && this.play.isAtEnd && !isEmbedded && el("p", {}, el("b", {}, "Done. "), insight),
                this.play.isAtEnd && !isEmbedded && (next
                    ? el("p", {class: "buttons"}, button("next-lesson", `Next: ${next.title}`, () => this.open(next.id)))
                    : this.farewell()));
            return;
        }
        fill(this.root,
            heading,
            !this.isDone && el("p", {}, task),
            this.question(),
            this.showsHint && !this.isDone && !this.isShowing && (Array.isArray(hint)
                ? el("ol", {class: "quiet hint"}, hint.map(step => el("li", {}, step)))
                : el("p", {class: "quiet hint"}, hint)),
            this.isShowing && el("p", {class: "guide"}, this.guide),
            this.isDone && el("p", {}, el("b", {}, "Done. "), insight),
            el("p", {class: "buttons"},
                !this.isDone && !this.showsHint && !this.isShowing && button("hint", "A hint", () => {
                    this.showsHint = true;
                    this.show();
                    this.root.querySelector(".hint").scrollIntoView({block: "nearest"});
                }),
                !this.isDone && this.hasSolution && button("show", this.isShowing ? "Show me the next step" : "Show me", () => this.showMe()),
                this.isDone && this.doneAt < this.play.at
                    && button("moment", "Show me the moment", () => this.play.goTo(this.doneAt)),
                button("again", "From the beginning", () => this.open(this.chosen.id)),
                this.isDone && next && !isEmbedded && button("next-lesson", `Next: ${next.title}`, () => this.open(next.id))));
    }

    farewell() {
        return el("p", {}, "This was the last lesson about Raft. Go on with ", theoryLink("Distributed data, step by step"), ".");
    }

    /** All texts share one place and only one is visible, so the picture does not move from scene to scene. */
    scene() {
        const {play, story} = this;
        const number = story.numberAt(play.at);
        const texts = [this.chosen.task, ...story.scenes.map(({text}) => text)];
        const isOver = number === 0 || story.scenes[number - 1].at === play.at;
        return [
            el("p", {class: "scenes"},
                el("button", {
                    type: "button", "data-key": "previous-scene", ...named("Previous scene"), disabled: number === 0,
                    onclick: () => this.goToScene(story.endBefore(play.at)),
                }, "◀"),
                play.isAtEnd
                    ? el("button", {type: "button", "data-key": "show", onclick: () => this.open(this.chosen.id)}, "From the beginning")
                    : el("button", {type: "button", "data-key": "show", class: "primary", onclick: () => this.playScene()},
                        number === 0 ? "Play the first scene ▶" : "Next scene ▶"),
                !this.chosen.isRecorded && this.isDone && play.isAtEnd
                    ? el("b", {class: "reached"}, "Goal reached")
                    : el("span", {class: "quiet"}, `${number} of ${story.scenes.length}`)),
            el("div", {class: "captions"}, texts.map((text, i) =>
                el("p", {class: i !== number ? "caption other" : isOver ? "caption" : "caption quiet"}, text))),
        ];
    }

    /** Plays up to the end of the next scene. A second click skips the rest of it. */
    playScene() {
        const end = this.story.endAfter(this.play.at);
        if (this.player.isPlaying || stillness.matches) {
            this.goToScene(end);
        } else {
            this.sceneEnd = end;
            this.player.playTo(end);
        }
    }

    goToScene(end) {
        this.player.stop();
        this.sceneEnd = end;
        while (this.play.at < end - 1) {
            this.play.at++;
            this.look(); // the goal may lie on the way
        }
        this.play.goTo(end);
    }

    /** A page with a student's core has no planted mistakes. */
    get hasSolution() {
        return !this.chosen.mistake || Boolean(this.mistakes.find(this.chosen.mistake));
    }

    /** Whether the run on the time line is the solution, and has steps left. */
    get isShowing() {
        return !this.isDone && !this.play.isAtEnd && this.shown?.actions.join() === this.play.actions.join();
    }

    get guide() {
        const {at, actions} = this.play;
        const detour = this.shown.isTakenBack && at === this.shown.at
            ? "The solution continues from an earlier moment. “other future” brings your run back. " : "";
        return `${detour}Next (${actions.length - at} to go): ${this.play.titleOf(at + 1)}.`;
    }

    /** Puts the rest of a solution on the time line, and plays its next scene. If the reader has left the story, takes one step. */
    showMe() {
        const play = this.play;
        if (!this.isInStory && this.story?.continues(play) && this.story.endAfter(play.at)) {
            this.player.stop();
            this.isWatching = true;
            play.load(this.story.run, play.at, play.isAtEnd ? play.former : play.run);
        }
        if (this.isInStory) {
            this.playScene();
            return;
        }
        this.player.stop();
        if (!this.isShowing) {
            const run = new Solution(this.chosen).from(play);
            const isTakenBack = run.at < play.at;
            this.shown = {...run, isTakenBack};
            play.load(run, run.at, isTakenBack || !play.isAtEnd ? play.run : play.former);
            if (isTakenBack) {
                return;
            }
        }
        play.next();
    }

    get verdict() {
        return this.answer === this.chosen.question.right ? "Right." : "No.";
    }

    /** The reader has just answered the question. */
    answered() {
        this.announce(`${this.verdict} ${this.chosen.question.because}`);
    }

    question() {
        const question = this.chosen.question;
        if (!question || (this.isDone && this.answer === null)) {
            return null;
        }
        if (this.answer !== null) {
            return el("details", {open: this.answeredAt === this.play.at && !this.showsHint},
                el("summary", {"data-key": `option${this.answer}`}, el("b", {}, this.verdict), ` The answer is “${question.options[question.right]}”.`),
                `${question.ask} ${question.because}`);
        }
        return !this.isShowing && el("fieldset", {},
            el("legend", {}, question.ask),
            question.options.map((option, i) => el("button", {
                type: "button",
                "data-key": `option${i}`,
                onclick: () => {
                    this.answer = i;
                    this.answeredAt = this.play.at;
                    this.show();
                    this.answered();
                },
            }, option)));
    }
}
