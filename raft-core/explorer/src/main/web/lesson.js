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
        const text = this.isNews ? `Done. ${this.chosen.insight}` : "";
        this.isNews = false;
        return text;
    }

    /** Shows the task, and whether the goal is reached. */
    show() {
        this.root.hidden = this.chosen === null;
        byId("figure").hidden = !this.chosen?.panels;
        fill(byId("figure"), this.chosen?.panels && figureOf(this.chosen.panels, this.play));
        if (this.chosen === null) {
            return;
        }
        this.look();
        this.root.classList.toggle("done", this.isDone);
        const {title, source, task, insight, hint} = this.chosen;
        const next = LESSONS[LESSONS.indexOf(this.chosen) + 1];
        const button = (key, text, onclick) => el("button", {type: "button", "data-key": key, onclick}, text);
        fill(this.root,
            el("h2", {}, title, el("cite", {}, source)),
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
                this.isDone && this.doneAt < this.play.at && !this.chosen.isRecorded
                    && button("moment", "Show me the moment", () => this.play.goTo(this.doneAt)),
                button("again", "From the beginning", () => this.open(this.chosen.id)),
                this.isDone && next && !isEmbedded && button("next-lesson", `Next: ${next.title}`, () => this.open(next.id))),
            this.isDone && !next && !isEmbedded && el("p", {}, "This was the last lesson about Raft. Go on with ",
                theoryLink("Distributed data, step by step"), "."));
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

    /** Puts the rest of a solution on the time line, and takes its next step. */
    showMe() {
        const play = this.play;
        this.player.stop();
        if (this.chosen.isRecorded) {
            this.player.toggle();
            return;
        }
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
