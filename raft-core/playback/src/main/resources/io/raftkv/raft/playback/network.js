/** What is true of a server although its state does not say so: "paused", "unknown", or undefined. */
function conditionOf(server) {
    const isPaused = live?.isFollowing ? live.isPaused(server) : server.running && server.isPaused;
    return live?.isFollowing && live.lost ? "unknown" : isPaused ? "paused" : undefined;
}

/** The role by which a server is drawn. A paused one has none, whatever it was before. */
function shownRole(server) {
    return conditionOf(server)?.toUpperCase() ?? (server.running ? server.role : "DOWN");
}

/** What a server is, in a word or two. */
function stateText(server) {
    const role = server.isLearner ? "learner" : server.isMember || server.role === "LEADER" ? ROLES[server.role] : "no member";
    return conditionOf(server) ?? (server.isObserved === false ? "not recorded" : server.running ? role : "down");
}

/** The servers, with the messages on their way between them. */
class Network {
    constructor(root, play) {
        this.root = root;
        this.play = play;
        this.ring = new Ring(root);
        this.messages = new Messages(root, this.ring, play);
        this.menu = new ServerMenu(root, this.ring, play);
        this.cards = new Map();
        new ResizeObserver(() => this.play.views && this.show(this.play.view)).observe(root);
    }

    /** Shows a moment. Messages are seen to move, in so many milliseconds, if {@code action} has just led to it. */
    show(view, action = "", duration = 0) {
        this.menu.close();
        this.ring.layOut(view.servers);
        if (duration > 0 && /^[dc]/.test(action)) {
            this.messages.fly(Number(action.slice(1)), duration);
        }
        view.servers.forEach(server => this.showServer(server, view));
        for (const [id, card] of this.cards) {
            if (!view.servers.some(server => server.id === id)) {
                card.remove();
                this.cards.delete(id);
            }
        }
        this.messages.show(view, duration);
        this.showNext();
        if (this.messages.hasLostFocus) {
            this.messages.focus(); // for those who deliver one message after another with the keyboard
        }
        if (duration > 0) {
            new Set(view.steps.map(step => step.server)).forEach(id => this.cards.get(id)?.animate(
                [{boxShadow: "0 0 0 0 var(--accent)"}, {boxShadow: "0 0 0 9px transparent"}],
                {duration: duration * 2, easing: "ease-out"}));
        }
    }

    /** Marks what the button "next" will do. */
    showNext() {
        const former = this.root.querySelector(".upcoming");
        former?.classList.remove("upcoming");
        former?.removeAttribute("aria-current");
        const next = this.play.upcoming;
        if (next) {
            const key = /^[dlc]/.test(next) ? `message${next.slice(1)}` : /^t/.test(next) ? `timer${next.slice(1)}` : null;
            const button = this.root.querySelector(`[data-key="${key}"]`);
            button?.classList.add("upcoming");
            button?.setAttribute("aria-current", "step");
        }
    }

    showServer(server, view) {
        let card = this.cards.get(server.id);
        if (!card) {
            card = el("article", {class: "server"});
            this.cards.set(server.id, card);
            this.root.append(card);
        }
        const {x, y, height} = this.ring.centreOf(server.id);
        card.style.left = `${x - this.ring.cardWidth / 2}px`;
        card.style.top = `${y - height / 2}px`;
        card.dataset.role = shownRole(server);
        card.setAttribute("aria-label", `Server ${serverNames.get(server.id) ?? server.id}`);
        const name = nameOf(server.id);
        const act = action => () => this.play.act(action);
        if (view.isRecorded) {
            this.fillRecorded(card, server, view);
            return;
        }
        if (!server.running) {
            fill(card,
                el("h2", {}, name, el("small", {}, "down")),
                el("p", {class: "facts"}, el("span", {class: `chip ${termClass(server.term)}`}, `term ${server.term}`)),
                el("div", {class: "buttons"}, el("button", {
                    type: "button", "data-key": `timer${server.id}`, onclick: act(`s${server.id}`),
                }, "Restart")));
            return;
        }
        const seconds = `${Math.max(0, server.timer / 1000).toFixed(1)} s`;
        const timerFor = server.role === "LEADER" ? "next heartbeat" : "election timeout";
        fill(card,
            el("h2", {}, name, el("small", {}, stateText(server))),
            el("p", {class: "facts"},
                el("span", {class: `chip ${termClass(server.term)}`}, `term ${server.term}`),
                " ",
                this.relation(server),
                this.cutsOf(server, view)),
            this.details(server, view),
            el("div", {class: "buttons"},
                el("button", {
                    type: "button",
                    class: "timer",
                    "data-key": `timer${server.id}`,
                    ...named(`${server.timer > 0 ? seconds : "due"}: let the ${timerFor} of ${name} run out`),
                    onclick: act(`t${server.id}`),
                },
                el("i", {style: {"--left": `${Math.max(0, Math.min(1, server.timer / 2000))}`}}),
                server.timer > 0 ? seconds : "due"),
                el("button", {
                    type: "button",
                    "data-key": `propose${server.id}`,
                    ...named(`A client sends ${name} a command`),
                    onclick: act(`p${server.id}`),
                }, "+"),
                el("button", {
                    type: "button",
                    class: "more",
                    "data-key": `more${server.id}`,
                    ...named(`More for ${name}`),
                    "aria-haspopup": "menu",
                    onclick: () => this.menu.open(server, view),
                }, "⋯")),
            server.slow && el("button", {
                type: "button",
                class: "disk",
                "data-key": `force${server.id}`,
                title: "The disk finishes all writes",
                onclick: act(`f${server.id}`),
            }, `slow disk: fsync${server.waiting.length > 0 ? `, then send ${server.waiting.length}` : ""}`));
    }

    /** A recorded server has no buttons, unless it runs now. */
    fillRecorded(card, server, view) {
        const acts = server.running && !conditionOf(server);
        fill(card,
            el("h2", {}, el("span", {class: "name", title: nameOf(server.id)}, nameOf(server.id)), el("small", {}, stateText(server))),
            server.isObserved && (server.running || server.term > 0) && el("p", {class: server.commitIndex > 999 && server.role === "LEADER" ? "facts long" : "facts"},
                el("span", {class: `chip ${termClass(server.term)}`}, `term ${server.term}`),
                " ",
                acts && this.relation(server),
                this.cutsOf(server, view)),
            acts && this.details(server, view),
            live?.buttonsOf(server));
    }

    /** For a candidate, the votes that have not arrived yet. For a leader, nextIndex and matchIndex of each follower. */
    details(server, view) {
        if (server.votes) {
            const coming = new Set(view.messages.filter(sent => isVoteFor(server, sent) && !server.votes.includes(sent.from))
                .map(sent => sent.from));
            return el("p", {class: "facts coming"}, `+ ${coming.size} on the way`);
        }
        // The core sends further entries, or a snapshot, before it has a reply. The paper's nextIndex moves only with the reply.
        const asInPaper = peer => peer.state !== "PROBE" && this.play.size.endsWith("p") ? {...peer, nextIndex: peer.matchIndex + 1} : peer;
        const row = name => el("tr", {},
            el("th", {scope: "row"}, name, el("span", {class: server.peers.length > 2 ? "unseen" : null}, "Index")),
            server.peers.map(peer => el("td", {}, String(asInPaper(peer)[`${name}Index`]))));
        return showsIndexes(server) && el("table", {class: "progress", ...named("nextIndex and matchIndex of each follower")},
            el("tr", {}, el("td"), server.peers.map(peer => el("th", {scope: "col"}, server.peers.length > 4 ? String(peer.id) : nameOf(peer.id)))),
            row("next"),
            row("match"));
    }

    /** The picture shows them as lines. */
    cutsOf(server, view) {
        const others = view.servers.filter(other => isCut(view, server.id, other.id)).map(other => nameOf(other.id));
        return others.length > 0 && unseen(`, cut off from ${others.join(" and ")}`);
    }

    relation(server) {
        if (server.votes) {
            return `${server.votes.length} of ${server.voters} ${server.role === "CANDIDATE" ? "votes" : "agree"}`;
        }
        if (server.role === "LEADER") {
            return server.isHandingOver ? "hands over" : unexplained.includes("indexes") ? "" : `commit ${server.commitIndex}`;
        }
        return server.leader !== 0 ? `follows ${nameOf(server.leader)}` : server.votedFor !== 0 ? `voted ${nameOf(server.votedFor)}` : "";
    }
}
