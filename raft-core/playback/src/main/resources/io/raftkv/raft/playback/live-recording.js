/** The servers of a local cluster are n1, n2 and so on. A rebuilt one has a new id, and keeps its name and its number. */
class LiveNames extends RecordedNames {
    constructor() {
        super([]);
    }

    learn(id, name) {
        this.numbers.set(String(id), Number(name.slice(1)));
        this.given.set(Number(name.slice(1)), name);
    }

    /** A server that has not written its name yet, or is not one of the cluster's, gets a number of its own. */
    of(id) {
        if (/^n\d+$/.test(id)) {
            this.learn(id, id);
        } else if (id !== 0 && !this.numbers.has(String(id))) {
            this.numbers.set(String(id), LiveNames.FIRST_OTHER + this.numbers.size);
            this.given.set(this.numbers.get(String(id)), RecordedNames.hex(String(id)).slice(0, 6));
        }
        return id === 0 ? 0 : this.numbers.get(String(id));
    }

    static FIRST_OTHER = 1000;
}

/** A recording that grows while it is shown. It cannot look ahead, and keeps only its latest moments. */
class LiveRecording extends Recording {
    static MOST_MOMENTS = 3000;
    static MOST_ENTRIES = 2000;
    static MOST_MESSAGES = 24;

    /** A message that has not arrived after so many milliseconds counts as lost. */
    static LONGEST_WAY = 5000;

    /** Begins with the line of one server's state. {@code known} has the names of servers by their ids, and times count from {@code origin}. */
    constructor(first, known, origin) {
        const names = new LiveNames();
        [...Object.entries(known), [first.server, first.name]].forEach(([id, name]) => names.learn(id, name));
        const heading = {title: "The earliest moment that this page has kept", order: "time"};
        super({lines: [first], heading, notes: [], isFlat: false, hasOneClock: true}, names);
        this.origin = origin;
        this.views[0] = {...this.views[0], now: (first.now - origin) / 1e6};
        this.forgotten = 0;
        this.lives = new Map();
    }

    /** The number of the latest moment, counted from the opening of the page. */
    get latest() {
        return this.forgotten + this.views.length - 1;
    }

    /** Undefined unless the entry is a command, and the page still has the moment in which its leader appended it. */
    lifeOf({index, term}) {
        return this.lives.get(`${index} ${term}`);
    }

    /** Reads an event of the cluster. Ids that would lose digits become texts. */
    static parse(text) {
        return JSON.parse(text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d{16,}/g, part => part.startsWith("\"") ? part : `"${part}"`));
    }

    /** Follows one more line, and returns the messages that it sends and the steps that it adds to lives. */
    add(line) {
        if (line.name) {
            this.names.learn(line.server, line.name);
            this.observed.add(this.names.of(line.server));
        }
        if ("skipped" in line) {
            this.lives.forEach(life => life.hasGap = true);
        }
        this.sent = [];
        this.lifeSteps = [];
        this.old = line.after && this.servers.get(this.names.of(line.server));
        this.arriving = line.input?.message && JSON.stringify(line.input.message);
        this.messages = this.messages
            .filter(message => line.now / 1e6 - message.sentAt < LiveRecording.LONGEST_WAY && !this.isLost(message))
            .slice(-LiveRecording.MOST_MESSAGES);
        const last = this.views.at(-1);
        this.follow(line);
        const {servers} = this.view({});
        const progress = all => JSON.stringify(all.map(server => server.peers));
        if (this.views.at(-1) === last && progress(servers) !== progress(last.servers)) {
            // That is no moment of its own, but the present must show it.
            this.views[this.views.length - 1] = {...last, servers};
        }
        this.lifeSteps.forEach(step => step.moment = this.latest);
        this.forget();
        return {sent: this.sent, lifeSteps: this.lifeSteps};
    }

    /** Each step in the life of an entry gets a moment, even an acknowledgement that changes nothing. */
    tellStep(line, id, message, received) {
        const server = this.servers.get(id);
        const old = this.old ?? server;
        if (server.role === "LEADER" && !line.isFlat) {
            const oldEnd = old.log.at(-1)?.index ?? old.snapshot;
            server.log.filter(entry => entry.index > oldEnd && entry.type === "COMMAND")
                .forEach(entry => this.lives.set(`${entry.index} ${entry.term}`, new EntryLife(entry)));
        }
        const sent = this.sent.map(other => ({...other, isLost: this.isLost(other)}));
        this.lifeSteps = [...new Set([...old.log, ...server.log].map(entry => this.lifeOf(entry)))]
            .filter(life => life && !life.hasGap)
            .flatMap(life => life.follow(line, {old, server, message, sent}));
        super.tellStep({...line, isNotable: this.lifeSteps.length > 0}, id, message, received);
    }

    /** Whether a message cannot arrive. */
    isLost({from, to}) {
        return from !== to && (!this.servers.get(to)?.running || this.cuts.some(([a, b]) => a === from && b === to));
    }

    unknownEntry(index, term) {
        return {...super.unknownEntry(index, term), text: "written before the steps that this page has", sign: UNKNOWN_SIGN};
    }

    /** Only servers that write a trace get a card. */
    addMembers() {
    }

    /** With a cut, a server may go on without a leader, so its state does not show whether it has restarted. */
    isStillRunning(server) {
        const known = this.servers.get(server.id);
        return known?.running === true && known.role === server.role && known.term === server.term && known.leader === server.leader;
    }

    send(line) {
        const {messages = [], messagesWhenDurable = [], snapshotsToSend = []} = line.effects;
        this.sent = [...messages, ...messagesWhenDurable, ...snapshotsToSend].map(record => {
            const message = this.message(record);
            return {
                ...message,
                number: ++this.lastNumber,
                sentAt: line.now / 1e6,
                key: JSON.stringify(record),
            };
        });
        // Heartbeats and their responses are not kept, so some of them would never be seen to arrive.
        this.messages = [...this.messages, ...this.sent.filter(message => !isRoutine(message) || (message.yes && line.effects.writes))];
    }

    arrives(message) {
        return message.key === this.arriving;
    }

    forget() {
        if (this.views.length > LiveRecording.MOST_MOMENTS) {
            const count = LiveRecording.MOST_MOMENTS / 10;
            this.views.splice(0, count);
            this.actions.splice(0, count);
            this.forgotten += count;
            this.lives = new Map([...this.lives].filter(([, life]) => life.steps[0].moment > this.forgotten));
        }
        for (const map of [this.entries, this.committed, this.lives]) {
            for (const key of map.keys()) {
                if (map.size <= LiveRecording.MOST_ENTRIES) {
                    break;
                }
                map.delete(key);
            }
        }
    }
}

/** The same for a student's own Raft, whose lines have the flat format, and come without sentences. */
class FlatLiveRecording extends LiveRecording {
    static SERVERS = ["n1", "n2", "n3"];

    constructor(now) {
        const steps = new Map(FlatLiveRecording.SERVERS.map(name => [name, new FlatSteps(name, FlatLiveRecording.SERVERS)]));
        const [first, ...others] = [...steps].map(([name, server]) => ({...server.start(now), name}));
        super(first, Object.fromEntries(FlatLiveRecording.SERVERS.map(name => [name, name])), 0);
        others.forEach(line => this.add(line));
        this.steps = steps;
        this.fields = new Fields();
        this.isFlat = true;
    }

    /** {@code about} has the fields of the line that follows a step. */
    translated(line, about) {
        return line.log ? this.steps.get(line.server).step({...FlatSteps.completed(this.fields.read(line, "step", ""), this.fields), ...about}) : line;
    }

    /** What a line has changed since the view before it. */
    sentences(line, before) {
        const view = this.views.at(-1);
        const isToldByTitle = line.event || line.stopped;
        return view === before ? [] : [newsOf(before, view), view.said, isToldByTitle && view.title, line.suspect].filter(text => text);
    }
}
