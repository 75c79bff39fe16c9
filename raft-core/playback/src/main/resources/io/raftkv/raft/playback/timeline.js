/** The run from its beginning to its end: where it stands now, and the buttons that move it. */
class Timeline {
    constructor(root, play, player, diagram) {
        this.play = play;
        this.player = player;
        this.kinds = new WeakMap();
        const button = (key, label, text, onclick) =>
            el("button", {type: "button", "data-key": key, "aria-label": label, title: label, onclick}, text);
        this.playButton = button("play", "Let the cluster run by itself (Space)", "▶", () => player.toggle());
        this.speed = el("select", {"aria-label": "Speed"},
            [["slow", 900], ["normal", 350], ["fast", 80]].map(([name, pause]) =>
                el("option", {value: String(pause), selected: pause === player.pause}, name)));
        this.speed.addEventListener("change", () => player.setPause(Number(this.speed.value)));
        this.marks = el("div", {class: "marks", "aria-hidden": "true"});
        this.slider = el("input", {type: "range", min: "0", "aria-label": "Moment of the run", "data-key": "slider"});
        this.slider.addEventListener("input", () => play.goTo(Number(this.slider.value)));
        this.count = el("output", {});
        this.formerButton = button("former", "Return to the future that you left", "other future", () => play.restoreFormer());
        root.append(
            el("div", {class: "buttons"},
                this.backButton = button("back", "One event back (←)", isEmbedded ? "◀ step" : "◀ back", () => play.goTo(play.at - 1)),
                this.nextButton = button("next", "Next event (→)", isEmbedded ? "step ▶" : "next ▶", () => play.next()),
                this.allButton = button("all", "Deliver all messages, and all answers to them (A)", "deliver all", () => play.deliverAll()),
                this.playButton,
                this.speed),
            el("div", {class: "track"}, this.marks, this.slider),
            this.count,
            button("diagram", "The whole run as a diagram of messages (D)", "diagram", () => diagram.open()),
            this.formerButton);
    }

    show() {
        const {actions, at, former} = this.play;
        this.slider.max = String(Math.max(1, actions.length));
        this.slider.value = String(at);
        this.slider.disabled = actions.length === 0;
        this.slider.setAttribute("aria-valuetext", at === 0 ? "the beginning" : this.play.titleOf(at));
        this.backButton.disabled = at === 0;
        this.nextButton.disabled = this.play.recording ? this.play.isAtEnd : this.play.view.broken !== undefined;
        this.allButton.hidden = this.play.recording !== null;
        this.allButton.disabled = this.play.view.messages.length === 0 || this.play.view.broken !== undefined;
        fill(this.count, (isEmbedded ? null : this.play.view.judgedStep) ?? `${at} / ${actions.length}`);
        this.formerButton.hidden = former === null;
        fill(this.playButton, this.player.isPlaying ? "❚❚" : "▶▶");
        this.marks.replaceChildren(...actions.map((_, i) => this.mark(i)).filter(mark => mark));
    }

    mark(i) {
        const {views, actions} = this.play;
        if (!this.kinds.has(views[i + 1])) {
            this.kinds.set(views[i + 1], Timeline.kindOf(actions[i], views[i], views[i + 1]));
        }
        const {kind, text} = this.kinds.get(views[i + 1]);
        return kind && el("i", {class: kind, style: {left: `${((i + 1) / actions.length) * 100}%`}}, text);
    }

    /** Marks only what a reader looks for: new leaders, commits, crashes, and the end of a broken run. */
    static kindOf(action, before, after) {
        const leader = newLeader(before, after);
        if (after.steps.some(step => step.suspect)) {
            return {kind: "broken", text: "!"};
        } else if (after.broken) {
            return {kind: "broken", text: "✗"};
        } else if (leader) {
            return {kind: `leader ${termClass(leader.term)}`, text: nameOf(leader.id)};
        } else if (action.startsWith("x")) {
            return {kind: "crash", text: "✕"};
        }
        return {kind: after.committed > before.committed ? "commit" : null, text: ""};
    }
}
