/** Shows the life of the entry that the reader has clicked. Each step leads to its moment, its rule and its source. */
class LifePanel {
    constructor(root, live) {
        this.root = root;
        this.live = live;
        this.life = null;
        this.chosen = null;
    }

    /** Pauses the view at a step of a life. */
    open(step) {
        const isNew = this.life !== step.life;
        this.life = step.life;
        this.chosen = step;
        this.live.pauseAt(step);
        if (isNew) {
            this.root.querySelector("[aria-pressed=true]")?.focus({preventScroll: true});
        }
    }

    close() {
        this.life = null;
    }

    show() {
        const {life, live} = this;
        this.root.hidden = life === null;
        if (life === null) {
            return;
        }
        const {text, index, term} = life.entry;
        fill(this.root,
            el("h2", {}, text, el("small", {}, ` entry ${index}, term ${term}`)),
            el("p", {}, life.outcome(live.recording.committed.get(index)), life.hasGap && " Later steps may be missing because of heavy load."),
            el("table", {}, Object.entries(EntryLife.STEPS).filter(([rule]) => life.has(rule)).map(([rule, words]) => el("tr", {"data-key": rule},
                el("th", {scope: "row"}, words),
                el("td", {}, life.steps.filter(step => step.rule === rule).map(step => this.button(step, words))),
                el("td", {class: "place"}, why.placeOf(rule))))));
    }

    button(step, words) {
        const {forgotten, play} = this.live;
        const millis = (step.now - this.life.steps[0].now) / 1e6;
        const time = step.isLost ? "lost" : millis < 100 ? `${millis.toFixed(1)} ms` : `${(millis / 1000).toFixed(1)} s`;
        return el("button", {
            type: "button",
            "data-key": `life${this.life.steps.indexOf(step)}`,
            "aria-label": `${words} ${nameOf(step.who)}, ${time}`,
            "aria-pressed": String(step === this.chosen && step.moment === forgotten + play.at),
            disabled: step.moment <= forgotten,
            onclick: () => this.open(step),
        }, nameOf(step.who), el("small", {}, ` ${time}`));
    }
}
