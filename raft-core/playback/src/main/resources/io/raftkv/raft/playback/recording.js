/**
 * What servers did, as a file tells it: the lines that raft-core/docs/recordings.md describes. Reading it gives the same
 * views as a run of the core, one for each moment that is worth a look. Heartbeats and the like happen between them.
 */
class Recording {
    /** Longer logs would not fit on the page. */
    static LONGEST_LOG = 120;

    /** Of longer files, only the end is shown. */
    static MOST_EVENTS = 20_000;

    /**
     * Reads files, such as one for each server.
     *
     * @throws {UnreadableRecording} with one line for the reader
     */
    static read(files) {
        return new Recording(new Reading(files));
    }

    constructor({lines, heading, notes, isFlat, hasOneClock}, names = new RecordedNames(lines)) {
        this.heading = heading ?? {};
        this.notes = notes;
        this.isFlat = isFlat;
        this.hasOneClock = hasOneClock;
        const countsFromZero = heading && !isFlat && !("order" in heading); // a node counts from any moment
        this.origin = countsFromZero ? 0 : lines.find(line => line.after)?.now;
        this.names = names;
        serverNames = this.names.given;
        if (!isFlat && lines.some(line => "broken" in line) && !lines.some(line => "suspect" in line || "ran" in line)) {
            Audit.markFirstWrong(lines, id => nameOf(this.names.of(id)));
        }
        this.observed = new Set(lines.filter(line => line.after).map(line => this.names.of(line.server)));
        this.journeys = this.findJourneys(lines);
        this.nextStarts = this.findNextStarts(lines);
        this.entries = new Map();
        this.actions = [];
        this.views = [];
        this.lastNumber = 0;
        this.depth = 0;
        this.beginAnew();
        const suspect = lines.findIndex(line => "suspect" in line);
        const leftOut = Math.min(lines.length - Recording.MOST_EVENTS, suspect < 0 ? Infinity : suspect - 100);
        lines.forEach((line, at) => {
            if (leftOut > 0 && at === 0) {
                this.follow({now: line.now, summary: `The first ${leftOut} events of this file are left out.`});
            } else if (leftOut > 0 && at === leftOut) {
                this.follow({now: line.now, summary: ""});
            }
            this.follow(line, at);
        });
        this.showBeginning();
    }

    /** The moment to open at: the suspect step, otherwise the broken guarantee, otherwise the beginning. */
    get firstWrong() {
        const suspect = this.views.findIndex(view => view.steps.some(step => step.suspect));
        const failure = this.views.findIndex(view => view.broken?.endsRun);
        return [suspect, failure, this.views.findIndex(view => view.broken), 0].find(at => at >= 0);
    }

    /** For each line, the messages that it sends, with the last line in which each of them arrives or is lost. */
    findJourneys(lines) {
        const journeys = new Map();
        let underWay = new Map();
        let cuts = [];
        lines.forEach((line, at) => {
            cuts = line.cuts ?? cuts;
            if (line.servers?.length === 0) {
                underWay = new Map();
            }
            const arrived = line.lost ?? line.input?.message;
            if (arrived) {
                const same = underWay.get(JSON.stringify(arrived)) ?? [];
                const journey = same.find(sent => sent.end === undefined) ?? same.at(-1);
                if (journey) {
                    journey.end = at;
                }
            }
            const {messages = [], messagesWhenDurable = [], snapshotsToSend = []} = line.effects ?? {};
            const sent = [...messages, ...messagesWhenDurable, ...snapshotsToSend]
                .map((record, i) => ({record, isPromise: i >= messages.length && i < messages.length + messagesWhenDurable.length}));
            // A message on a cut link is lost. An equal one that arrives later must not be taken for it.
            for (const journey of sent.filter(({record: {flat}}) => !cuts.some(([from, to]) => from === flat?.from && to === flat?.to))) {
                const key = JSON.stringify(journey.record);
                underWay.set(key, [...(underWay.get(key) ?? []).filter(other => other.end === undefined), journey]);
            }
            journeys.set(at, sent);
        });
        return journeys;
    }

    /** For each line in which a server stops, the state with which it starts again: what was on its disk. */
    findNextStarts(lines) {
        const starts = new Map();
        const next = new Map();
        for (let at = lines.length - 1; at >= 0; at--) {
            const line = lines[at];
            if (isStart(line)) {
                next.set(line.server, line);
            } else if (line.stopped !== undefined) {
                starts.set(at, next.get(line.server));
            } else if (line.servers?.length === 0) {
                next.clear();
            }
        }
        return starts;
    }

    beginAnew() {
        this.servers = new Map();
        this.removed = new Set();
        this.messages = [];
        this.cuts = [];
        this.committed = new Map();
        this.isBeginning = true;
        this.opening = "";
        this.lastServer = 0;
    }

    // Moments.

    view(more) {
        const servers = [...this.servers.values()].sort((a, b) => a.id - b.id);
        return {
            isRecorded: true,
            now: this.hasOneClock ? (this.now - this.origin) / 1e6 : 0,
            committed: Math.max(0, ...servers.map(server => server.commitIndex ?? 0)),
            servers,
            messages: this.messages.filter(message => message.from !== message.to && !message.isWaiting),
            cuts: this.cuts,
            clients: this.clients,
            judgedStep: this.judgedStep,
            steps: [],
            ...more,
        };
    }

    /** The servers that start before anything else happens are one moment, with what is said about it. */
    showBeginning() {
        if (!this.isBeginning) {
            return;
        }
        this.isBeginning = false;
        if (this.views.length > 0) {
            this.actions.push("");
        }
        this.views.push(this.view({title: "Another run begins", said: this.opening, isNewRun: true}));
    }

    moment(title, more = {}, action = "") {
        this.lastServer = 0;
        if (this.depth === 0 || more.broken || more.steps?.[0].suspect) {
            this.actions.push(action);
            this.views.push(this.view({title, ...more, isInSummary: this.depth > 0}));
        }
    }

    follow(line, at) {
        this.now = line.now;
        this.clients = line.clients ?? this.clients;
        this.judgedStep = /^step \d+$/.test(line.place) ? line.place : this.judgedStep; // the judge's text counts heartbeats, too
        const isOpening = this.isBeginning && !line.suspect && (isStart(line) || line.said !== undefined);
        if (!isOpening && !line.servers && !("recording" in line)) {
            this.showBeginning();
        }
        this.messages = this.messages.filter(message => !message.isFleeting);
        if (line.cuts) {
            this.cuts = line.cuts.map(link => link.map(name => this.names.numberOf(name) ?? Number(name))).filter(([from, to]) => from && to);
        }
        if (line.cuts && line.said === "") {
            this.showCuts();
            return;
        }
        if (line.paused !== undefined && this.servers.has(this.names.of(line.server))) {
            const id = this.names.of(line.server);
            this.servers.set(id, {...this.servers.get(id), isPaused: line.paused});
        }
        if (line.servers) {
            this.castServers(line.servers);
        } else if (isStart(line)) {
            this.start(line, isOpening);
        } else if (line.after) {
            this.step(line, at);
        } else if (line.stopped !== undefined) {
            this.stop(line, at);
        } else if (line.happened !== undefined) {
            this.moment(`${nameOf(this.names.of(line.server))}: ${line.happened}`);
        } else if (line.lost) {
            this.lose(line, at);
        } else if (isOpening) {
            this.opening += `\n\n${line.said}`;
        } else if (line.said !== undefined) {
            this.moment("", {said: String(line.said)});
        } else if (line.confirmed !== undefined && this.depth === 0) {
            const last = this.views.length - 1;
            this.views[last] = {...this.views[last], confirmed: [...this.views[last].confirmed ?? [], String(line.confirmed)]};
        } else if (line.broken !== undefined) {
            const [, guarantee, what] = /^([\w '-]+) (?:\(P Figure 3\) is violated|is broken): ([^]*)$/.exec(line.broken) ?? [null, "", String(line.broken)];
            this.moment("", {broken: {guarantee, what, endsRun: line.failed}}, "broken");
        } else if (line.summary) {
            this.depth++;
            this.summary = line.summary;
        } else if (line.summary === "") {
            this.depth--;
            this.moment("", {said: String(this.summary)});
        }
    }

    /** A comment that announces a partition shows it at once. */
    showCuts() {
        if (!this.isBeginning && this.depth === 0 && this.views.at(-1).title === "" && this.views.at(-1).said) {
            this.views.push({...this.views.pop(), cuts: this.cuts});
        }
    }

    castServers(ids) {
        if (ids.length === 0) {
            this.beginAnew();
        }
        for (const id of ids.map(server => this.names.of(server))) {
            if (!this.servers.has(id)) {
                this.servers.set(id, {...UNKNOWN_SERVER, id, isObserved: true});
            }
        }
    }

    // Servers.

    start(line, isQuiet) {
        const id = this.names.of(line.server);
        const server = this.stateOf(id, line);
        if (this.isStillRunning(server)) {
            this.catchUp(server);
            return;
        }
        this.servers.set(id, server);
        this.addMembers(server.configuration);
        if (!isQuiet) {
            const step = {server: id, rules: [], answers: [], place: line.place, ran: line.ran, suspect: line.suspect && String(line.suspect)};
            this.moment(`${nameOf(id)} starts`, line.ran || line.suspect ? {steps: [step]} : {}, `s${id}`);
        }
    }

    /** Whether a server has only begun another file. One that starts knows no leader. */
    isStillRunning({id, role, term, leader}) {
        const known = this.servers.get(id);
        return leader !== 0 && known !== undefined && known.running
            && known.role === role && known.term === term && known.leader === leader;
    }

    /** Steps were left out if a running server's state is not the one that they lead to. */
    catchUp(server) {
        const known = this.servers.get(server.id);
        if (known.commitIndex !== server.commitIndex || known.log.at(-1)?.index !== server.log.at(-1)?.index) {
            this.servers.set(server.id, server);
            this.moment(`${nameOf(server.id)} has committed up to entry ${server.commitIndex} meanwhile`);
        }
    }

    /** The state that a server has when it starts. */
    stateOf(id, {after}) {
        const first = Number(after.firstIndex);
        const last = Number(after.last.index);
        const log = [];
        let run = -1;
        const terms = after.terms ?? [];
        for (let index = Math.max(first, last - Recording.LONGEST_LOG + 1); index <= last; index++) {
            while (run + 1 < terms.length && Number(terms[run + 1].index) <= index) {
                run++;
            }
            const term = Number(terms[run]?.term ?? after.last.term);
            log.push(this.entries.get(`${index} ${term}`) ?? this.unknownEntry(index, term));
        }
        return this.shortened({
            ...UNKNOWN_SERVER,
            ...this.changedState(after),
            id,
            isObserved: true,
            running: true,
            snapshot: first - 1,
            log: log.map(entry => ({...entry, forced: true})),
        });
    }

    /** An entry that was in a log before the recording began. */
    unknownEntry(index, term) {
        return {index, term, type: "COMMAND", text: "", sign: "", forced: true};
    }

    changedState(after) {
        const changed = {};
        const take = (name, from, value) => {
            if (from in after) {
                changed[name] = value(after[from]);
            }
        };
        take("role", "role", String);
        take("term", "currentTerm", Number);
        take("votedFor", "votedFor", id => this.names.of(id));
        take("leader", "leader", id => this.names.of(id));
        take("commitIndex", "commitIndex", Number);
        take("configuration", "configuration", configuration => ({
            voters: configuration.voters.map(id => this.names.of(id)),
            oldVoters: configuration.oldVoters.map(id => this.names.of(id)),
            others: [...configuration.learners, ...configuration.joining].map(id => this.names.of(id)),
        }));
        return changed;
    }

    /** The members that wrote nothing into this recording are shown, too, because messages are sent to them. */
    addMembers({voters, oldVoters, others}) {
        for (const id of [...voters, ...oldVoters, ...others]) {
            if (!this.servers.has(id) && !this.removed.has(id)) {
                this.servers.set(id, {...UNKNOWN_SERVER, id, isObserved: this.observed.has(id)});
            }
        }
    }

    shortened(server) {
        const tooMany = server.log.length - Recording.LONGEST_LOG;
        const log = tooMany > 0 ? server.log.slice(tooMany) : server.log;
        const {voters, oldVoters, others} = server.configuration;
        log.filter(entry => entry.index <= server.commitIndex).forEach(entry => this.committed.set(entry.index, entry));
        return {
            ...server,
            state: this.commandsUpTo(server.commitIndex, this.isFlat && !live ? server.snapshot : 0),
            log,
            snapshot: log.length > 0 ? log[0].index - 1 : server.snapshot,
            voters: voters.length,
            isMember: [...voters, ...oldVoters, ...others].includes(server.id),
            isVoter: voters.includes(server.id),
            isLearner: others.includes(server.id),
        };
    }

    /** The last commands that are committed, as far as they can be read. Nothing tells what a server has kept of those up to {@code discarded}. */
    commandsUpTo(commitIndex, discarded) {
        const last = Array.from({length: 12}, (_, i) => this.committed.get(commitIndex - 11 + i)).filter(entry => entry?.index > discarded);
        const commands = last.filter(entry => entry.type === "COMMAND" && entry.sign && !["•", UNKNOWN_SIGN].includes(entry.sign));
        return commands.length > 0 || commitIndex === 0 ? commands.map(entry => entry.sign) : [`up to ${commitIndex}`];
    }

    stop(line, at) {
        const id = this.names.of(line.server);
        const server = this.servers.get(id) ?? {...UNKNOWN_SERVER, id, isObserved: true};
        const restart = this.nextStarts.get(at);
        const disk = restart ? this.stateOf(id, restart) : server;
        this.servers.set(id, {...server, log: disk.log, snapshot: disk.snapshot, term: disk.term, votedFor: disk.votedFor, running: false});
        if (line.removed) {
            this.servers.delete(id);
            this.removed.add(id);
        }
        this.messages = this.messages.filter(message => message.from !== message.to || message.from !== id);
        this.moment(`${nameOf(id)} ${line.stopped}`, {}, `x${id}`);
    }

    step(line, at) {
        const id = this.names.of(line.server);
        const received = line.input?.message && this.take(at);
        const message = line.input?.message && this.message(line.input.message);
        const old = this.servers.get(id) ?? {...UNKNOWN_SERVER, id, isObserved: true};
        let server = {...old, ...this.changedState(line.after), running: true, isPaused: false};
        server.votes = votesAfter(old, server, line, message);
        server.peers = line.reached ? old.peers : (line.progress ?? line.followers)?.map(peer => ({...peer, id: this.names.of(peer.server)}))
            .sort((a, b) => a.id - b.id);
        for (const write of line.effects.writes ?? []) {
            server = {...server, ...this.written(server, write)};
        }
        this.servers.set(id, this.shortened(server));
        this.addMembers(server.configuration);
        this.send(line, at);
        if (line.reached?.stage === "FSYNCED") {
            this.force(id, line.reached.index);
        }
        this.tellStep(line, id, message, received);
    }

    /** What a write does to a log. */
    written(server, write) {
        const kind = write.kind.replace(/.*\./, "");
        if (kind === "Truncate") {
            return {log: server.log.filter(entry => entry.index < Number(write.fromIndex))};
        } else if (kind === "Append") {
            return {log: [...server.log, ...write.entries.map(entry => this.remember(recordedEntry(entry, server)))]};
        } else if (kind === "Compact" || kind === "Reset") {
            const snapshot = Number(write.snapshot.lastIncluded.index);
            if (server.log.some(({index, term}) => index === snapshot && term === Number(write.snapshot.lastIncluded.term))) {
                // They may have been committed in this very step.
                server.log.filter(({index}) => index <= snapshot).forEach(entry => this.committed.set(entry.index, entry));
            }
            const log = kind === "Reset" ? [] : server.log.filter(entry => entry.index > snapshot);
            return {snapshot, snapshotTerm: Number(write.snapshot.lastIncluded.term), log};
        }
        return {};
    }

    remember(entry) {
        this.entries.set(`${entry.index} ${entry.term}`, entry);
        return entry;
    }

    /**
     * Adds a moment, unless nothing new has happened. What a server sends at once belongs to what it did before,
     * and consecutive requests from clients are one moment.
     */
    tellStep(line, id, message, received) {
        if (Object.hasOwn(STAGES, line.reached?.stage)) {
            const {stage, index} = line.reached;
            this.moment(`${nameOf(id)} ${STAGES[stage].title} ${index}`, {steps: [{server: id, rules: [stage], answers: [], place: line.place}]});
            return;
        }
        const step = {
            server: id,
            ...message && {message},
            rules: line.rules.filter(rule => typeof rule === "string"),
            answers: recordedAnswers(line.effects),
            ran: line.ran,
            printed: line.printed,
            place: line.place,
            brokenRule: line.brokenRule,
            isFromClient: isFromClient(line.input) && !line.ran && !line.suspect,
            suspect: line.suspect && String(line.suspect),
        };
        const isQuiet = !step.suspect && !step.printed && (!line.ran || line.isFlat) && !line.isBeforeFailure && !line.isNotable && !line.event && Object.keys(line.after).length === 0
            && !line.effects.writes && step.answers.length === 0
            && (message ? isRoutine(message) : [null, "Input.Tick"].includes(line.input?.kind ?? null))
            && step.rules.every(rule => COMMON_RULES.has(rule));
        if (this.depth > 0 && !step.suspect) {
            return;
        }
        if (line.input === null && this.lastServer === id && this.depth === 0) {
            const last = this.views.length - 1;
            const {title, steps} = this.views[last];
            this.views[last] = this.view({title, steps: [...steps, step]});
        } else if (step.isFromClient && !line.isNotable && this.views.at(-1).steps[0]?.isFromClient && !this.views.at(-1).confirmed) {
            const steps = [...this.views.pop().steps, step];
            this.views.push(this.view({title: `${steps.filter(other => other.isFromClient).length} requests from clients arrive`, steps}));
            this.lastServer = id;
        } else if (!isQuiet) {
            const action = received ? `d${received.number}` : line.input?.kind === "Input.Tick" ? `t${id}` : "";
            const title = line.event ? `${nameOf(id)}: ${line.event}` : recordedTitle(line.input, id, message);
            this.moment(title, {steps: [step]}, action);
            this.lastServer = id;
        } else {
            this.lastServer = 0;
        }
    }

    // Messages.

    message(record) {
        return record.flat
            ? FlatSteps.message(record.flat, this.names, id => this.servers.get(id)?.term ?? 0)
            : recordedMessage(record, this.names);
    }

    send(line, at) {
        const sent = this.journeys.get(at).map(({record, isPromise, end}) => {
            const message = this.message(record);
            return {
                ...message,
                number: ++this.lastNumber,
                sentAt: line.now / 1e6,
                end,
                isFleeting: end === undefined,
                isWaiting: end === undefined && isPromise && this.observed.has(message.to), // it never left its sender
                lastOnDisk: isPromise ? this.servers.get(message.from)?.log.at(-1)?.index : undefined,
            };
        });
        this.messages = [...this.messages, ...sent];
    }

    /** Returns the message that arrives or is lost in a line, and takes it off its way. */
    take(at) {
        const message = this.messages.find(sent => this.arrives(sent, at));
        this.messages = this.messages.filter(sent => sent !== message);
        if (message?.lastOnDisk) {
            this.force(message.from, message.lastOnDisk);
        }
        return message;
    }

    arrives(message, at) {
        return message.end === at;
    }

    /** A message that a server sends only when its writes are durable has arrived, so they are. */
    force(id, last) {
        const server = this.servers.get(id);
        if (server?.running && server.log.some(entry => !entry.forced && entry.index <= last)) {
            const log = server.log.map(entry => entry.index <= last ? {...entry, forced: true} : entry);
            this.servers.set(id, {...server, log});
        }
    }

    lose(line, at) {
        const message = this.take(at) ?? recordedMessage(line.lost, this.names);
        const isAmongClients = this.views.at(-1).steps.filter(step => step.isFromClient).length > 1;
        if (!isRoutine(message) && !isAmongClients) {
            this.moment(`Lost on the way to ${nameOf(message.to)}, from ${nameOf(message.from)}: ${fullName(message)} (${line.why})`, {lost: message});
        }
    }
}

const UNKNOWN_SIGN = "?";

const UNKNOWN_SERVER = {
    running: false, isObserved: false, role: "FOLLOWER", term: 0, votedFor: 0, leader: 0, commitIndex: 0, snapshot: 0, snapshotTerm: 0,
    log: [], state: [], waiting: [], voters: 0, configuration: {voters: [], oldVoters: [], others: []},
};

function isStart({before, after}) {
    return after !== undefined && "role" in after && Object.keys(before ?? {}).length === 0;
}
