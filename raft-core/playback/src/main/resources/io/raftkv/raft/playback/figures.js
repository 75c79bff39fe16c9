/**
 * Leads the real core into the situations of the paper's Figures 7 and 8. A leader's empty entry is the first one of its term.
 * Actions are written as in Action.java: t is a timeout, p a proposal, l a lost message, x a crash, s a start, and z passing time.
 */
class Staging {
    constructor(size) {
        this.trial = new Play();
        this.trial.begin(`${size}p`); // elections as in the paper
    }

    server(id) {
        return this.trial.view.servers.find(server => server.id === id);
    }

    act(...actions) {
        actions.forEach(action => this.trial.follow(action));
        return this;
    }

    /** Delivers the messages that are wanted and loses the others, until there are none or the goal is reached. */
    settle(isWanted, isDone = () => false) {
        for (let count = 0; count < 300 && this.trial.view.messages.length > 0 && !isDone(); count++) {
            const [message] = this.trial.view.messages;
            this.act(isWanted(message) ? arrivalOfOldest(this.trial.view) : `l${message.number}`);
        }
        return this;
    }

    /** Delivers the messages that are wanted, the oldest first, and leaves the others on their way. */
    deliver(isWanted = () => true) {
        for (let count = 0; count < 300 && this.trial.view.messages.some(isWanted); count++) {
            this.act(arrivalOfOldest({...this.trial.view, messages: this.trial.view.messages.filter(isWanted)}));
        }
        return this;
    }

    /** Makes a server a candidate of this term. Voters protect a leader that they have heard lately, so time passes first. */
    campaign(id, term) {
        for (let count = 0; count < term && this.server(id).term < term; count++) {
            this.settle(() => false).act("z2000", `t${id}`);
        }
        return this;
    }

    elect(id, term, voters) {
        return this.campaign(id, term).settle(({to}) => to === id || voters.includes(to), () => this.server(id).role === "LEADER");
    }

    /** The leader appends commands up to its own last index. Each follower in {@code lastIndexes} gets its entries up to there. */
    replicate(id, lastIndexes) {
        this.act(...Array(Math.max(0, lastIndexes[id] - this.server(id).log.length)).fill(`p${id}`));
        const termBefore = (server, {index}) => this.server(server).log[index - 2]?.term; // log[0] has index 1
        const isRefused = (to, entry) => termBefore(to, entry) !== termBefore(id, entry);
        return this.settle(({to, entries = []}) =>
            to in lastIndexes && entries.every(entry => entry.index <= lastIndexes[to] || isRefused(to, entry)));
    }

    panel(label, text) {
        return {label, text, run: this.trial.text, servers: this.trial.view.servers};
    }

    /** Continues a run. */
    static after(start) {
        const {size, actions} = Play.parse(start);
        const run = new Staging(parseInt(size)).act(...actions);
        run.given = actions.length;
        return run;
    }

    /** The actions since {@link #after}. */
    get solution() {
        return this.trial.actions.slice(this.given).join(".");
    }

    static figure7() {
        const run = new Staging(7);
        const term = (number, leader, voters, lastIndexes) =>
            run.elect(leader, number, voters).replicate(leader, lastIndexes).act(`x${leader}`, `s${leader}`);
        term(1, 1, [2, 3, 4], {1: 3, 2: 3, 3: 3, 4: 3, 5: 3, 6: 3, 7: 3});
        term(2, 7, [2, 3, 4], {7: 6});
        term(3, 7, [2, 3, 4], {7: 11});
        term(4, 6, [2, 3, 4], {1: 5, 2: 5, 3: 4, 4: 5, 5: 5, 6: 7});
        term(5, 1, [2, 4, 5], {1: 7, 2: 7, 4: 7, 5: 7});
        term(6, 4, [1, 2, 5], {1: 10, 2: 9, 4: 11, 5: 10});
        term(7, 5, [1, 2, 3], {5: 12});
        return [run.campaign(1, 8).panel("Figure 7", "S1 is the top row, and S2 to S7 are (a) to (f)")];
    }

    static figure8() {
        const run = new Staging(5);
        run.elect(2, 1, [1, 3]).replicate(2, {1: 1, 2: 1, 3: 1, 4: 1, 5: 1}).act("x2", "s2");
        const a = run.elect(1, 2, [2, 3]).replicate(1, {1: 2, 2: 2}).panel("(a)", "S1 leads term 2, and its entry reaches only S2");
        const b = run.act("x1").elect(5, 3, [3, 4]).replicate(5, {5: 2}).panel("(b)", "S1 is down. S5 leads term 3, and its entry reaches nobody");
        const c = run.act("x5", "s5", "s1").elect(1, 4, [2, 3, 5]).replicate(1, {1: 3, 2: 2, 3: 2})
            .panel("(c)", "S1 leads term 4. The entry of term 2 is on a majority, though S2 has yet to confirm that");
        const atC = run.trial.at;
        const d = run.act("x1", "s1").elect(5, 5, [2, 3, 4]).replicate(5, {1: 2, 2: 2, 3: 2, 4: 2, 5: 3})
            .panel("(d)", "If S1 crashes, S5 can lead, and replaces that entry");
        run.trial.at = atC;
        const e = run.act("t1").replicate(1, {1: 3, 2: 3, 3: 3}).panel("(e)", "If the entry of term 4 reaches a majority first, S5 cannot win");
        return [a, b, c, d, e];
    }
}

/** The panels of a figure as in the paper: the term of each entry, and a frame around the leader. Each leads to its moment. */
function figureOf(panels, play) {
    const shown = panels.find(panel => panel.run === play.text);
    const row = server => el("span", {class: server.running && server.role === "LEADER" ? "row leads" : "row"},
        server.log.map(entry => el("i", {class: termClass(entry.term)}, String(entry.term))));
    const indexes = ({servers}) => el("span", {class: "row indexes"},
        Array.from({length: Math.max(...servers.map(({log}) => log.length))}, (_, i) => el("small", {}, String(i + 1))));
    return el("figure", {class: "panels"},
        el("span", {class: "names", "aria-hidden": "true"}, el("span", {class: "row"}), panels[0].servers.map(({id}) => el("span", {class: "row"}, nameOf(id)))),
        panels.map(panel => el("button", {
            type: "button", "data-key": `panel${panel.label}`, ...named(`${panel.label} ${panel.text}`), "aria-pressed": String(panel === shown),
            onclick: () => play.load({...Play.parse(panel.run), mistake: ""}, Infinity),
        }, indexes(panel), panel.servers.map(row), panel.label)),
        el("figcaption", {}, shown ? `${shown.text}.` : "Click a panel to go to its moment."));
}
