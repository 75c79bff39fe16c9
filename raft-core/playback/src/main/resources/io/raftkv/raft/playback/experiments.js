/**
 * Things to try on a live cluster. Each step has a text, and a function that does it and says what really happened. It gets
 * the {@link Experiments}, with the names of the servers that led and followed at the start, and throws if the run takes another
 * course. The conclusion says only what these steps have checked, or what it finds among the run's events.
 */
const EXPERIMENTS = [
    {
        id: "leader-dies",
        title: "The leader dies",
        source: "P 5.2, 5.4.1",
        question: {
            ask: "A write is acknowledged, and then the leader is killed. Does the next leader have the write?",
            options: ["Always", "Only if it was lucky", "Only after the old leader is back"],
            right: 0,
            because: "A majority has the entry, and none of these servers votes for a candidate that lacks it.",
        },
        steps: [
            ["Write at the leader", run => run.put(run.leader, "survivor", run.unique)],
            ["Kill the leader", run => run.fault("kill", run.stillLeading()).then(() => run.newLeader())],
            ["Read at the new leader", run => run.get(run.successor, "survivor", run.unique)],
            ["Restart the old leader", run => run.fault("restart", run.leader).then(() => run.told(`${run.leader} follows`))],
        ],
        insight: run => `${run.saw("SUSPECT_LEADER")
            ? "The dead leader refused connections, so the others did not have to wait for a whole election timeout."
            : run.saw("ASK_BEFORE_ELECTION") ? "The others heard nothing from the leader for an election timeout." : "The others began an election."
        } They elected ${run.successor}, which had the write. The old leader returned as a follower.`,
    },
    {
        id: "leader-in-minority",
        title: "The leader is in a minority",
        source: "P 5.3",
        question: {
            ask: "The leader is cut off, and appends a client's write to its log. What becomes of this entry when the cut ends?",
            options: ["It is committed then", "It is discarded", "It is merged with the other writes"],
            right: 1,
            because: "The majority has elected another leader meanwhile, and its log wins.",
        },
        steps: [
            ["Isolate the leader, and write there at once", async run => {
                const answer = await run.putInVain(["isolate", run.leader], "side", "minority");
                return `${answer}; ${await run.newLeader()}`;
            }],
            ["Write at the new leader", run => run.put(run.successor, "side", "majority")],
            ["Heal the network", run => run.fault("heal").then(() => run.told(`${run.leader} discards`))],
            ["Read at the old leader", run => run.get(run.leader, "side", "majority")],
        ],
        insight: () => "The entry was never committed, and its client never got an OK. So discarding it broke no promise.",
    },
    {
        id: "stale-read",
        title: "A stale read",
        source: "P 8, D 6.4",
        question: {
            ask: "A follower is cut off, and a key changes from old to new. What does a serializable get at that follower return?",
            options: ["new", "old", "An error"],
            right: 1,
            because: "A serializable get reads the server's own state, and asks nobody.",
        },
        steps: [
            ["Write “old” through a follower", run => run.put(run.follower, "news", "old")],
            ["Isolate it, and write “new” at the leader", run => run.fault("isolate", run.follower).then(() => run.put(run.leader, "news", "new"))],
            ["A serializable get at the follower", run => run.get(run.follower, "news", "old", "get-serializable")],
            ["A linearizable get there", run => run.getInVain(run.follower, "news")],
            ["Heal the network, and read there again", run => run.fault("heal").then(() => run.caughtUp(run.follower)).then(() => run.get(run.follower, "news", "new"))],
        ],
        insight: () => "A linearizable get needs a leader that a majority confirms. It fails rather than return an old value.",
    },
    {
        id: "unknown-outcome",
        title: "A write with an unknown outcome",
        source: "P 8, D 6.3",
        question: {
            ask: "The leader can send, but hears nothing. A client's write there ends with an error. Was it written?",
            options: ["No, because there was an error", "It may have been"],
            right: 1,
            because: "The followers have received the entry, so the next leader can commit it.",
        },
        steps: [
            ["Lose all messages to the leader, and write there", async run => {
                const fault = ["partition-one-way", run.others.join(","), run.leader];
                return `${await run.putInVain(fault, "payment", run.unique)}; ${await run.newLeader()}`;
            }],
            ["Read at the new leader", run => run.get(run.successor, "payment", run.unique)],
            ["Heal the network", run => run.fault("heal")],
        ],
        insight: () => "The client got an error, and the write took effect. A client that simply repeats it may pay twice.",
    },
    {
        id: "snapshot",
        title: "A follower catches up by snapshot",
        source: "P 7",
        question: {
            ask: "A follower is down while the others write, and compact their logs. How does it catch up?",
            options: ["It receives the missing entries", "It receives the whole state", "It must be replaced"],
            right: 1,
            because: "The entries do not exist any more, so the leader sends a snapshot.",
        },
        steps: [
            ["Kill a follower", run => run.fault("kill", run.follower)],
            ["Write until the leader has compacted its log", run => run.live.command("fill", run.leader)],
            ["Restart the follower", async run => {
                await run.fault("restart", run.follower);
                const event = await run.told(`${run.follower} installs a snapshot`);
                run.snapshot = Number(/entry (\d+)/.exec(event)[1]);
                run.reached = await run.caughtUp(run.follower);
                return event;
            }],
        ],
        insight: ({snapshot, reached}) => `The snapshot replaced the follower's log and its state. ${reached > snapshot
            ? `What came after it, up to entry ${reached}, arrived as usual.`
            : "Nothing had been written after it, so the follower needed no further entries."}`,
    },
];

/** The experiment that the reader has chosen. Its first step is offered when they have made a prediction. */
class Experiments extends Lesson {
    static LONGEST_WAIT = 120_000;

    constructor(root, play, live) {
        super(root, play, null, null, null, announce);
        this.live = live;
    }

    begin(id) {
        super.begin(null);
        this.chosen = EXPERIMENTS.find(experiment => experiment.id === id) ?? null;
        this.results = [];
        this.problem = "";
        this.isBusy = false;
        this.rules = new Set();
        this.events = [];
    }

    /** Must be called for each event of the cluster. */
    notice(text, {rule, life}) {
        if (this.chosen && !life && !this.isDone && (this.isBusy || this.results.length > 0)) {
            this.rules.add(rule);
            this.events.push(text);
        }
    }

    /** Whether a rule has caused an event of this run. */
    saw(rule) {
        return this.rules.has(rule);
    }

    choose(id) {
        this.begin(id);
        this.live.resume();
    }

    get isDone() {
        return this.results.length === this.chosen.steps.length;
    }

    /** The answer would give away what the experiment shows. */
    question() {
        return this.answer === null || this.isDone ? super.question()
            : el("p", {}, `${this.chosen.question.ask} You predict: `, el("b", {}, this.chosen.question.options[this.answer]));
    }

    answered() {
        this.root.querySelector("[data-key=step]").focus();
    }

    get isShowing() {
        return false;
    }

    show() {
        this.root.hidden = this.chosen === null;
        if (this.chosen === null) {
            return;
        }
        const {title, source, steps, insight} = this.chosen;
        const next = this.results.length;
        this.root.classList.toggle("done", this.isDone);
        this.answeredAt = this.play.at; // keeps the explanation open
        const shown = this.root.textContent;
        fill(this.root,
            el("h2", {}, title, el("cite", {}, source)),
            this.question(),
            this.answer !== null && el("ol", {}, steps.slice(0, next + 1).map(([text], i) => el("li", {},
                i < next ? [text, ": ", el("b", {}, this.results[i])]
                    : el("button", {type: "button", "data-key": "step", "aria-disabled": String(this.isBusy), onclick: () => this.isBusy || this.step()}, this.isBusy ? `${text}…` : text)))),
            this.isBusy && this.awaited && el("p", {class: "quiet", role: "status"}, `Waiting for ${this.awaited}.`),
            this.problem && el("p", {class: "planted"}, `That did not go as planned: ${this.problem}`),
            this.isDone && el("p", {}, el("b", {}, "Done. "), insight(this)),
            el("p", {class: "buttons"}, (this.isDone || this.problem)
                && el("button", {type: "button", "data-key": "again", onclick: () => this.choose(this.chosen.id)}, "From the beginning")));
        if (this.root.textContent !== shown) {
            this.root.querySelector("[data-key=step], [data-key=again]")?.scrollIntoView({block: "nearest"});
        }
    }

    async step() {
        const {results, chosen} = this;
        this.isBusy = true;
        this.awaited = "";
        this.problem = "";
        this.live.resume();
        let problem = "";
        try {
            if (results.length === 0) {
                await this.prepare();
            }
            this.events = [];
            results.push(await chosen.steps[results.length][1](this));
        } catch (thrown) {
            problem = thrown.message;
        }
        if (this.results === results) { // otherwise the reader has chosen another experiment meanwhile
            this.problem = problem;
            this.isBusy = false;
            this.show();
        }
    }

    /** Every experiment begins with a healthy cluster. */
    async prepare() {
        const {live} = this;
        if (live.servers.filter(server => !server.isLearner).length < 3) {
            throw new Error("the experiments need at least three voters");
        }
        const repairs = [
            ...live.present.paused.map(name => ["resume", name]),
            ...live.servers.filter(server => !server.running).map(server => ["restart", nameOf(server.id)]),
            ...live.present.faults.length > 0 ? [["heal"]] : [],
        ];
        for (const words of repairs) {
            await live.command(...words);
        }
        const leader = await this.until("a leader that all servers follow", () =>
            live.servers.find(({id, role}) => role === "LEADER" && live.servers.every(other => other.running && other.leader === id)));
        this.leader = nameOf(leader.id);
        this.others = live.servers.map(server => nameOf(server.id)).filter(name => name !== this.leader);
        this.follower = this.others[0];
        this.unique = String(leader.commitIndex);
    }

    // What the steps are made of.

    async until(what, find) {
        const end = Date.now() + Experiments.LONGEST_WAIT;
        this.setAwaited(what + (this.live.present.isSlowMotion ? "; in slow motion, all timeouts are ten times as long" : ""));
        while (!find()) {
            if (Date.now() > end || this.live.lost) {
                throw new Error(`waited in vain for ${what}`);
            }
            await new Promise(wake => setTimeout(wake, 50));
        }
        return find();
    }

    fault(...words) {
        return this.live.command(...words).then(text => text.split(";")[0]);
    }

    setAwaited(what) {
        this.awaited = what;
        this.show();
    }

    /** Returns what a client is told. A core with a bug, another client or a busy machine can give an unexpected answer. */
    async expect(server, request, expected, isExpected) {
        this.setAwaited(`the answer of ${server}${this.live.panel.patience}`);
        const answer = await request;
        if (!isExpected(answer)) {
            throw new Error(`expected ${expected}, but ${server} says: ${answer.text}`);
        }
        return answer.text;
    }

    put(server, key, value) {
        return this.expect(server, this.live.panel.request("put", server, key, value), "OK", ({text}) => text.startsWith("OK"));
    }

    /** Writes at the leader during a fault that keeps it from committing. */
    putInVain(fault, key, value) {
        return this.expect(this.leader, this.live.putDuring(fault, this.stillLeading(), key, value), "an unknown outcome",
            ({text}) => text.startsWith("outcome unknown"));
    }

    async get(server, key, expected, verb = "get") {
        const request = this.live.panel.request(verb, server, key);
        return `${key} is ${await this.expect(server, request, expected, ({text, isValue}) => isValue && text === expected)}`;
    }

    getInVain(server, key) {
        return this.expect(server, this.live.panel.request("get", server, key), "no answer", ({text, isRefused}) => isRefused && text.startsWith("no answer"));
    }

    /** The name of the first leader, which a fault is about to depose. What has happened until now is not the fault's doing. */
    stillLeading() {
        const {leader} = this.live;
        if (!leader || nameOf(leader.id) !== this.leader) {
            throw new Error(`${this.leader} does not lead any more`);
        }
        this.term = leader.term;
        this.rules.clear();
        return this.leader;
    }

    async newLeader() {
        const leader = await this.until("a new leader", () =>
            this.live.servers.find(({id, role, running, term}) => running && role === "LEADER" && term > this.term && nameOf(id) !== this.leader));
        this.successor = nameOf(leader.id);
        return `${this.successor} leads term ${leader.term}`;
    }

    /** Waits until a server has committed as much as the leader, and returns that index. */
    async caughtUp(name) {
        const {live} = this;
        const server = await this.until(`${name} to catch up`, () =>
            live.servers.find(({id, leader, commitIndex}) => nameOf(id) === name && leader !== 0 && commitIndex >= live.leader?.commitIndex));
        return server.commitIndex;
    }

    /** Waits for an event of this step that begins with these words. */
    told(words) {
        return this.until(`“${words} …”`, () => this.events.findLast(text => text.startsWith(words)));
    }
}
