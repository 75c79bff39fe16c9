/** What only the live page has: its buttons, the clients, the servers' keys, and the list of events. */
class LivePanel {
    static MOST_ANSWERS = 3;

    constructor(live) {
        this.live = live;
        this.answers = [];
        const button = (key, text, onclick) => el("button", {type: "button", "data-key": key, onclick}, text);
        this.pauseButton = button("present", "Pause the view", () => live.toggle());
        this.trouble = el("p", {class: "planted", role: "alert", hidden: true});
        this.events = el("div", {});
        this.server = el("select", {"aria-label": "The server that the client uses", "data-key": "server"});
        this.key = el("input", {value: "color", "aria-label": "Key", placeholder: "key", "data-key": "key"});
        this.value = el("input", {value: "red", "aria-label": "Value", placeholder: "value", "data-key": "value"});
        this.answerList = el("ol", {class: "answers", "aria-label": "What the clients were told", "aria-live": "polite"});
        this.keys = el("div", {class: "keys"});
        const experiments = el("select", {"aria-label": "Experiment", "data-key": "experiment"},
            el("option", {value: ""}, "Experiments…"), EXPERIMENTS.map(({id, title}) => el("option", {value: id}, title)));
        experiments.addEventListener("change", () => live.experiments.choose(experiments.value));

        document.querySelector(".setup").prepend(el("span", {class: "live-buttons"},
            experiments,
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
                button("get-serializable", "serializable get", () => this.ask("get-serializable", this.key.value))),
            this.answerList,
            this.keys);
        byId("now").hidden = false;
        byId("clients").hidden = false;
    }

    /** Injects a fault or ends one, and shows why if that is refused. */
    async act(...words) {
        this.refusal = await this.live.command(...words).then(() => "", problem => problem.message);
        this.show();
    }

    /** Sends a client's request to a server, and shows and returns the answer. */
    async request(verb, server, ...words) {
        const answer = {asked: `${server}: ${verb.replace("get-serializable", "serializable get")} ${words.map(word => shortText(word, 24)).join(" ")}`, text: "waiting…"};
        this.answers = [...this.answers, answer].slice(-LivePanel.MOST_ANSWERS);
        this.showAnswers();
        answer.text = await this.live.command(verb, server, ...words).catch(problem => problem.message);
        this.showAnswers();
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
        this.pauseButton.textContent = live.isFollowing ? "Pause the view" : "Return to the present";
        this.trouble.textContent = !live.isConnected
            ? "The connection to the cluster is lost. If it was restarted, open its new page with: kv-server/bin/cluster watch"
            : this.refusal || (live.hasSkipped ? "This page had fallen behind, and has skipped ahead." : "");
        this.trouble.hidden = this.trouble.textContent === "";
        const names = live.servers.map(server => nameOf(server.id));
        if (this.server.length !== names.length) {
            fill(this.server, names.map(name => el("option", {}, name)));
        }
        fill(this.keys, live.servers.map(server => this.keysOf(server)));
        if (live.isFollowing) {
            this.showEvents();
        }
    }

    keysOf(server) {
        const {pairs = [], count = 0, trouble = ""} = this.live.present.keys[nameOf(server.id)] ?? {};
        const note = !server.running ? "down" : trouble || (count === 0 ? "no keys" : count > pairs.length && `and ${count - pairs.length} more`);
        return el("p", {data: {server: nameOf(server.id)}},
            el("b", {}, `${nameOf(server.id)} has now `),
            server.running && pairs.map(([key, value]) => el("span", {class: "pair"}, `${key} = ${value}`)),
            note && el("span", {class: "quiet"}, note));
    }

    /** The latest first. Each leads to its step. */
    showEvents() {
        const {sentences, present, recording, forgotten} = this.live;
        const kept = sentences.filter(({moment}) => moment > forgotten).slice(-40).reverse();
        fill(this.events,
            el("h2", {}, "What has happened"),
            present.faults.length > 0 && el("p", {class: "planted faults"}, present.faults.join("; ")),
            el("p", {class: "quiet"}, "Click an event to see its step, with the rule and the code."),
            el("ol", {class: "rules events"}, kept.map(({text, moment, now}) => el("li", {}, el("button", {
                type: "button", "data-key": `event${moment}`, onclick: () => this.live.pauseAt(moment),
            }, el("b", {}, `${((now - recording.origin) / 1e9).toFixed(1)} s`), el("span", {}, text))))));
    }
}
