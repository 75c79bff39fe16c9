/** What only the live page has: its buttons, the clients, the servers' keys, and the list of events. */
class LivePanel {
    static MOST_ANSWERS = 3;
    static MAX_EVENTS = 40;

    constructor(live) {
        this.live = live;
        this.answers = [];
        const button = (key, text, onclick) => el("button", {type: "button", "data-key": key, onclick}, text);
        this.pauseButton = button("present", "Pause the view", () => live.toggle());
        this.slowButton = button("slow-motion", "Slow motion", () => this.act("slow-motion", live.present.isSlowMotion ? "off" : "on"));
        this.slowButton.title = `The servers' clocks run ten times slower${live.isOwnRaft ? "" : ", and each message takes 0.4 s"}`;
        this.trouble = el("p", {class: "planted", role: "alert", hidden: true});
        this.events = el("div", {});
        this.server = el("select", {"aria-label": "The server that the client uses", "data-key": "server"});
        this.key = el("input", {value: "color", "aria-label": "Key", placeholder: "key", "data-key": "key"});
        this.value = el("input", {value: "red", "aria-label": "Value", placeholder: "value", "data-key": "value"});
        this.answerList = el("ol", {class: "answers", "aria-label": "What the clients were told", "aria-live": "polite"});
        this.keys = el("div", {class: "keys"});
        for (const input of [this.key, this.value]) {
            input.addEventListener("keydown", event => event.key === "Enter" && !event.isComposing && this.ask("put", this.key.value, this.value.value));
        }
        const experiments = el("select", {"aria-label": "Experiment", "data-key": "experiment"},
            el("option", {value: ""}, "Experiments…"), EXPERIMENTS.map(({id, title}) => el("option", {value: id}, title)));
        experiments.addEventListener("change", () => live.experiments.choose(experiments.value));

        document.querySelector(".setup").prepend(el("span", {class: "live-buttons"},
            experiments,
            this.slowButton,
            button("heal", "Heal the network", () => this.act("heal")),
            this.pauseButton,
            el("a", {href: "recording", download: "cluster.jsonl", title: "A file that the explorer can open"}, "Save")));
        byId("now").append(this.trouble, this.events);
        byId("clients").append(
            el("div", {class: "buttons"},
                el("label", {}, "A client of ", this.server),
                this.key,
                this.value,
                button("put", "put", () => this.ask("put", this.key.value, this.value.value)),
                button("get", "get", () => this.ask("get", this.key.value)),
                button("get-serializable", "serializable get", () => this.ask("get-serializable", this.key.value)),
                button("isolate-and-put", "isolate the leader and put there", () => this.isolateAndPut())),
            this.answerList,
            this.keys);
        byId("now").hidden = false;
        byId("clients").hidden = false;
    }

    /** Injects a fault or ends one, and shows why if that is refused. */
    act(verb, ...words) {
        if (verb === "isolate") {
            this.server.value = words[0]; // the reader will want to see what its clients are told
        }
        this.showRefusal(this.live.command(verb, ...words));
    }

    async showRefusal(command) {
        this.refusal = await command.then(() => "", problem => problem.message);
        this.live.drawSoon();
    }

    /** A second click is ignored until the first is done, because it would mistake the slow motion for the reader's choice. */
    isolateAndPut() {
        const leader = this.live.leader && nameOf(this.live.leader.id);
        this.isolating ??= this.showRefusal(leader
            ? this.live.putDuring(["isolate", leader], leader, this.key.value, this.value.value)
            : Promise.reject(new Error("No server leads. Wait for an election, or heal the network."))).then(() => this.isolating = null);
    }

    /** Sends a client's request to a server, and shows and returns the answer. */
    async request(verb, server, ...words) {
        const answer = {asked: `${server}: ${verb.replace("get-serializable", "serializable get")} ${words.map(word => shortText(word, 24)).join(" ")}`, text: "waiting…"};
        this.answers = [...this.answers, answer].slice(-LivePanel.MOST_ANSWERS);
        this.showAnswers();
        answer.text = await this.live.command(verb, server, ...words).catch(problem => problem.message);
        this.showAnswers();
        this.live.drawSoon();
        return answer.text;
    }

    ask(verb, ...words) {
        this.request(verb, this.server.value, ...words);
    }

    showAnswers() {
        fill(this.answerList, this.answers.map(({asked, text}) => el("li", {title: text}, el("b", {}, asked), ` → ${text}`)));
    }

    show() {
        const {live} = this;
        fill(this.pauseButton, live.isFollowing ? "Pause the view" : "Return to the present");
        this.slowButton.ariaPressed = String(live.present.isSlowMotion);
        fill(this.trouble, !live.isConnected
            ? `The connection to the cluster is lost. To get a new page, run: ${live.isOwnRaft ? "./exercise cluster" : "kv-server/bin/cluster watch"}`
            : this.refusal || live.brokenRule || (live.hasSkipped ? "This page had fallen behind, and has skipped ahead." : ""));
        this.trouble.hidden = this.trouble.textContent === "";
        const names = live.servers.map(server => nameOf(server.id));
        if (this.server.length !== names.length) {
            fill(this.server, names.map(name => el("option", {"data-key": name}, name)));
        }
        if (live.isOwnRaft && live.leader && live.leader.term !== this.chosenInTerm) {
            this.chosenInTerm = live.leader.term;
            this.server.value = nameOf(live.leader.id); // a student's followers need not forward requests
        }
        fill(this.keys, live.servers.map(server => this.keysOf(server)));
        if (live.isFollowing && !live.isAimedAt(this.events.querySelector("ol"))) {
            this.showEvents();
        }
    }

    keysOf(server) {
        const {pairs = [], count = 0, trouble = ""} = this.live.present.keys[nameOf(server.id)] ?? {};
        const note = !server.running ? "nothing to show: it is down" : trouble || (count === 0 ? "no keys" : count > 3 && `${count} keys: `);
        return el("p", {data: {server: nameOf(server.id)}},
            el("b", {}, `${nameOf(server.id)} has now `),
            note && el("span", {class: "quiet"}, note),
            server.running && pairs.map(([key, value]) => el("span", {class: "pair"}, `${key} = ${value}`)));
    }

    /** The latest first. Each leads to its step. */
    showEvents() {
        const {sentences, writes, present, forgotten} = this.live;
        const kept = [sentences, writes].flatMap(list => list.slice(-LivePanel.MAX_EVENTS))
            .filter(({step}) => step.moment > forgotten)
            .sort((a, b) => b.number - a.number);
        fill(this.events,
            el("h2", {}, "What has happened"),
            present.faults.length > 0 && el("p", {class: "planted faults"}, present.faults.join("; ")),
            this.advice(),
            el("p", {class: "quiet"}, this.live.isOwnRaft
                ? "Put a value at the leader, isolate it, and get the value from the next one. Click an event to see your code."
                : "Click an event to see its rule and its code, or a put to follow it."),
            el("ol", {class: "rules events"}, kept.map(event => this.event(event))));
    }

    /** For a reader whose put came after the leader had stepped down. */
    advice() {
        const isTooLate = this.live.present.faults.length > 0 && /^refused.*no leader/.test(this.answers.at(-1)?.text);
        return isTooLate && el("p", {class: "answer"}, "A leader that is cut off steps down after an election timeout. "
            + "To write there in time, heal the network, and switch on slow motion before you isolate it.");
    }

    event({number, text, now, step}) {
        const {live} = this;
        return el("li", {"data-key": `item${number}`}, el("button", {
            type: "button", "data-key": `event${number}`, onclick: () => step.life ? live.lifePanel.open(step) : live.pauseAt(step),
        }, el("b", {}, `${((now - live.recording.origin) / 1e9).toFixed(1)} s`), el("span", {}, text, " ", el("cite", {title: "P is the Raft paper, and D is Ongaro's dissertation"}, why.rules[step.rule]?.source))));
    }
}
