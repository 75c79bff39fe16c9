/** Turns the steps that anybody's Raft writes, each with the whole state of its server, into those that the core writes. */
class FlatSteps {
    static ROUTINE = /^(appendentries|heartbeat)/;

    /** How the page calls a server: by its name, or by its number after an S. */
    static name(id) {
        return /^-?\d+$/.test(id) ? `S${id}` : id;
    }

    /** Checks what the table of fields cannot express, and gives each entry its index and each message both its ends. */
    static completed(step, fields) {
        const server = FlatSteps.name(step.server);
        const first = (step.snapshot?.index ?? 0) + 1;
        const log = step.log.map((entry, i) => {
            fields.require((entry.index ?? first + i) === first + i, entry.index, `log[${i}].index`,
                `${first + i} (the log begins at index 1, or after "snapshot")`);
            return {...entry, index: first + i};
        });
        const message = (written, own, path) => {
            const ends = {from: FlatSteps.name(written.from ?? server), to: FlatSteps.name(written.to ?? server)};
            fields.require(ends[own] === server, written[own], `${path}.${own}`, "the server of this line");
            return JSON.parse(canonical({...written, ...ends}));
        };
        return {
            ...step,
            isFlat: true,
            server,
            log,
            received: step.received && message(step.received, "to", "received"),
            sent: (step.sent ?? []).map((sent, i) => message(sent, "from", `sent[${i}]`)),
        };
    }

    /** The lines of one run, in their order. All servers start at its beginning. */
    static translated(lines) {
        const steps = lines.filter(line => line.isFlat);
        if (steps.length === 0) {
            return lines;
        }
        const voters = [...new Set([
            ...lines.flatMap(line => line.servers ?? []).map(FlatSteps.name),
            ...steps.flatMap(step => [step.server, ...step.sent.filter(sent => /^(requestvote|appendentries)/.test(Fields.folded(sent.type)))
                .map(sent => sent.to)]),
        ])];
        const servers = new Map([...new Set(steps.map(step => step.server))].map(server => [server, new FlatSteps(server, voters)]));
        return lines.flatMap(line => [
            ...line === steps[0] ? [...servers.values()].map(server => server.start(line.now)) : [],
            ...line.isFlat ? [servers.get(line.server).step(line)]
                : line.servers?.length > 0 ? []
                    : [{...line, server: line.server === undefined ? undefined : FlatSteps.name(line.server)}],
        ]);
    }

    constructor(server, voters) {
        this.server = server;
        this.voters = voters;
        this.state = {role: "FOLLOWER", currentTerm: 0, votedFor: 0, leader: 0, commitIndex: 0};
        this.snapshot = 0;
        this.log = [];
    }

    start(now) {
        const configuration = {voters: this.voters, oldVoters: [], learners: [], joining: []};
        const after = {...this.state, firstIndex: 1, last: {index: 0, term: 0}, configuration};
        return {server: this.server, now, before: {}, after, isFlat: true};
    }

    step(line) {
        const before = this.state;
        this.state = {
            role: line.role,
            currentTerm: line.term,
            votedFor: this.member(line.votedFor),
            leader: this.member(line.leader),
            commitIndex: line.commitIndex ?? before.commitIndex,
        };
        const after = Object.fromEntries(Object.entries(this.state).filter(([name, value]) => value !== before[name]));
        const writes = this.writes(line);
        const record = message => ({flat: message});
        const isTimer = line.role.endsWith("CANDIDATE") ? "role" in after || "currentTerm" in after
            : Object.keys(after).length + writes.length === 0
                && line.sent.every(sent => FlatSteps.ROUTINE.test(Fields.folded(sent.type)) && !sent.entries);
        const {server, now, place, suspect, isBeforeFailure, event, ran, printed, clients} = line;
        return {
            server, now, place, suspect, isBeforeFailure, event, ran, printed, clients, before, after,
            isFlat: true,
            input: line.received ? {kind: "Input.MessageReceived", message: record(line.received)} : {kind: isTimer ? "Input.Tick" : "Other"},
            rules: [],
            effects: {messages: line.sent.map(record), ...writes.length > 0 && {writes}},
        };
    }

    /** Programs write "nobody" as null, "", -1 or 0. */
    member(id) {
        const name = FlatSteps.name(id ?? "");
        return name === "" || (Number(id) <= 0 && !this.voters.includes(name)) ? 0 : name;
    }

    /** The writes that lead from the server's last log to this one. */
    writes({log, snapshot = {index: 0, term: 0}}) {
        const writes = [];
        const dropped = snapshot.index - this.snapshot;
        const old = dropped < 0 ? [] : this.log.slice(dropped);
        if (dropped !== 0) {
            writes.push({kind: old.length > 0 ? "Compact" : "Reset", snapshot: {lastIncluded: snapshot}});
        }
        const isSame = (a, b) => a.term === b?.term && (a.command === b.command || canonical(a.command) === canonical(b.command));
        const differs = old.findIndex((entry, i) => !isSame(entry, log[i]));
        const kept = differs < 0 ? old.length : differs;
        if (kept < old.length) {
            writes.push({kind: "Truncate", fromIndex: old[kept].index});
        }
        if (kept < log.length) {
            writes.push({kind: "Append", entries: log.slice(kept).map(FlatSteps.entry)});
        }
        this.snapshot = snapshot.index;
        this.log = log;
        return writes;
    }

    /** These steps say nothing about disks, so no entry is shown as waiting for one. */
    static entry({index, term, command = ""}) {
        return {index, term, type: "COMMAND", payload: typeof command === "string" ? command : JSON.stringify(command), forced: true};
    }

    /** A message as the rest of the page knows it. {@code termOf} gives the term of its sender, if it names none. */
    static message({type, from, to, term, entries, ...others}, names, termOf) {
        const fields = Object.fromEntries(Object.entries(others)
            .map(([name, value]) => [name, shortText(value instanceof Object ? JSON.stringify(value) : value)]));
        const message = {from: names.of(from), to: names.of(to), term: term ?? termOf(names.of(from)), fields, kind: shortText(type, 32)};
        const [, request, answer] = /^(.*?)(response|reply|result|res|resp)?$/s.exec(Fields.folded(type).replace(/(args|request)$/, ""));
        const kind = ["RequestVote", "PreVote", "AppendEntries", "InstallSnapshot"].find(known => Fields.folded(known) === request);
        const yes = others.voteGranted ?? others.success;
        const listed = (entries ?? []).map((entry, i) => {
            const index = entry.index ?? others.prevLogIndex + 1 + i;
            return {...recordedEntry(FlatSteps.entry(entry)), index: Number.isNaN(index) ? "?" : index};
        });
        if (kind && answer && yes !== undefined) {
            return {...message, kind, yes};
        }
        return {...message, ...kind && !answer && {kind}, entries: listed};
    }
}
