/**
 * The run that is shown: its actions, what there was to see after each of them, and the moment that is shown. The core
 * only knows the end of what it was last told, so that another future begins by telling it the beginning again. A
 * recording has no core, so it can only be played back.
 */
class Play {
    /**
     * Each moment that is shown is told to {@code onChange}, and each that is only passed to {@code onPassed}. {@code onLeaving} is
     * called before another run replaces this one.
     */
    constructor(onChange, onPassed, onLeaving) {
        this.onLeaving = onLeaving;
        this.onChange = onChange;
        this.onPassed = onPassed;
        this.former = null;
    }

    /** {@code size} is the number of servers as text, followed by "p" for the paper's election, without pre-vote. */
    begin(size, mistake = "", actions = []) {
        this.size = size;
        this.mistake = mistake;
        this.core = raftCores[""];
        this.recording = null;
        this.actions = [];
        this.views = [JSON.parse(this.restartCore())];
        this.told = 0;
        this.at = 0;
        this.former = null;
        this.comparison = null;
        for (const action of actions) {
            if (!this.follow(action)) {
                break;
            }
        }
    }

    restartCore() {
        Play.userOfCore = this;
        return this.core.begin(parseInt(this.size), this.size.endsWith("p") ? "WITHOUT_PRE_VOTE" : "WITH_PRE_VOTE", this.mistake);
    }

    /** Shows what servers did. */
    playBack(recording, at = recording.firstWrong) {
        Object.assign(this, {
            recording, size: "3", mistake: "", core: raftCores[""], former: null, comparison: null,
            actions: recording.actions, views: recording.views,
        });
        this.at = Math.max(0, Math.min(at, this.actions.length));
        this.onChange(-1);
    }

    get view() {
        return this.views[this.at];
    }

    get run() {
        return {size: this.size, mistake: this.mistake, actions: this.actions, at: this.at};
    }

    get isAtEnd() {
        return this.at === this.actions.length;
    }

    /** What happened on the way to a moment after the first. */
    titleOf(at) {
        const {title, said, broken} = this.views[at];
        return this.recording ? title || said || broken.what : describe(this.actions[at - 1], this.views[at - 1]);
    }

    /** Makes an action happen now. Later actions are given up, but {@link #restoreFormer} brings them back. */
    act(action) {
        if (this.actions[this.at] === action) {
            this.goTo(this.at + 1);
            return true;
        } else if (this.recording) {
            return false;
        }
        const former = this.isAtEnd ? this.former : this.run;
        if (!this.follow(action)) {
            return false;
        }
        this.former = former;
        this.onChange(this.at - 1);
        return true;
    }

    /** The action follows those up to the moment that is shown. Returns false if it is impossible. */
    follow(action) {
        if (this.view.broken) {
            return false;
        }
        if (this.told !== this.at || Play.userOfCore !== this) {
            this.restartCore();
            if (this.at > 0) {
                this.core.repeat(this.actions.slice(0, this.at).join("."));
            }
            this.told = this.at;
        }
        const view = JSON.parse(this.core.act(action));
        if (view.impossible) {
            return false;
        }
        this.actions = [...this.actions.slice(0, this.at), action];
        this.views = [...this.views.slice(0, this.at + 1), view];
        this.comparison = null;
        this.at++;
        this.told = this.at;
        return true;
    }

    goTo(at) {
        const from = this.at;
        this.at = Math.max(0, Math.min(at, this.actions.length));
        if (this.at !== from) {
            this.onChange(from);
        }
    }

    /** The event that followed here, or the one that happens if nobody interferes; undefined if there is none. */
    get upcoming() {
        // After time was skipped, several timers are overdue. Messages go first then, or no election could finish.
        const isOverdue = this.view.next && this.view.messages.length > 0 && this.view.servers.some(({running, timer}) => running && timer <= 0);
        return this.actions[this.at] ?? (isOverdue ? arrivalOfOldest(this.view) : this.view.next);
    }

    /** One event on. */
    next() {
        return this.upcoming !== undefined && this.act(this.upcoming);
    }

    /** All messages on their way arrive, and all that they cause, or are lost where nobody can receive them. */
    deliverAll() {
        const from = this.at;
        const onChange = this.onChange;
        this.onChange = this.onPassed;
        for (let count = 0; count < 300 && this.view.messages.length > 0 && !this.view.broken; count++) {
            this.act(arrivalOfOldest(this.view));
        }
        this.onChange = onChange;
        if (this.at !== from) {
            this.onChange(from, true);
        }
    }

    restoreFormer() {
        this.load(this.former, this.former.at);
    }

    /** The same run in the correct core, as far as it is possible there. Its messages can have other numbers and contents. */
    correct() {
        const {actions, views} = this;
        this.onLeaving();
        this.begin(this.size);
        const end = actions.findIndex((action, i) => !this.follow(this.counterpart(action, views[i])));
        this.comparison = {guarantee: views.at(-1).broken.guarantee, parting: end < 0 ? null : describe(actions[end], views[end])};
        this.onChange(-1);
    }

    /** The action that does here what {@code action} did in a view of another run; empty if its message was not sent here. */
    counterpart(action, view) {
        if (!/^[dlc]/.test(action)) {
            return action;
        }
        const wanted = view.messages.find(({number}) => number === Number(action.slice(1)));
        const alike = messages => messages.filter(({kind, from, to, yes}) =>
            kind === wanted.kind && from === wanted.from && to === wanted.to && (yes === undefined) === (wanted.yes === undefined));
        const same = alike(this.view.messages)[alike(view.messages).indexOf(wanted)];
        return same ? action[0] + same.number : "";
    }

    /** A shorter run that breaks the same guarantee. */
    shorten() {
        const actions = this.core.shorten(parseInt(this.size), this.actions.join(".")).split(".");
        this.onLeaving();
        this.load({size: this.size, mistake: this.mistake, actions}, actions.length, this.run);
    }

    /** The run as the text of a script. */
    get script() {
        this.restartCore();
        this.told = 0;
        const note = this.mistake === "" ? "" : `# Played with the mistake ${this.mistake}. The correct core may do something else.\n`;
        return note + this.core.script(parseInt(this.size), this.actions.join("."));
    }

    /** The {@code run} of a script in the correct core, as far as it goes, and what is {@code wrong} with it, beginning with the line. */
    static ofScript(text) {
        raftCores[""].begin(3, "WITH_PRE_VOTE", "");
        Play.userOfCore = null;
        const {size, hasPreVote, actions, wrong} = JSON.parse(raftCores[""].play(text));
        return {run: actions && {size: size + (hasPreVote ? "" : "p"), mistake: "", actions}, wrong};
    }

    load({size, mistake = this.mistake, actions}, at, former = null) {
        this.begin(size, mistake, actions);
        this.former = former;
        this.at = Math.max(0, Math.min(at, this.actions.length));
        this.onChange(-1);
    }

    /** The run as it stands in the address: servers, mistake, actions, and the moment if it is not the end. */
    get text() {
        if (this.recording) {
            return `recording@${this.at}`;
        }
        const start = this.mistake === "" ? `${this.size}` : `${this.size}~${this.mistake}`;
        return [start, ...this.actions].join(".") + (this.isAtEnd ? "" : `@${this.at}`);
    }

    static parse(text) {
        const [run, at] = text.split("@");
        const [start, ...actions] = run.split(".");
        const [size, mistake] = start.split("~");
        return {size, mistake, actions, at: /^\d+$/.test(at) ? Number(at) : actions.length};
    }
}

/** The action that delivers the oldest message, or loses it if its receiver cannot be reached. */
function arrivalOfOldest(view) {
    const {from, to, number} = view.messages[0];
    return (view.servers.find(server => server.id === to)?.running && !isCut(view, from, to) ? "d" : "l") + number;
}

function isCut(view, server, other) {
    return view.cuts.some(([a, b]) => (a === server && b === other) || (a === other && b === server));
}
