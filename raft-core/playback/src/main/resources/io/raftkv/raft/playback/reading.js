/** Reads the files of a recording, as raft-core/docs/recordings.md describes them, into one list of lines. */
class Reading {
    static VERSION = 1;

    /** More notes about unknown fields would hide the rest. */
    static MOST_NOTES = 10;

    /**
     * Reads files, such as one for each server. Each has a {@code name} and a {@code text}.
     *
     * @throws {UnreadableRecording} with one line for the reader
     */
    constructor(files) {
        this.fields = new Fields();
        this.notes = [];
        this.servers = new Map();
        const read = files.map((file, i) => this.file(file, i));
        this.refuseSeveralRuns(files);
        if (this.isFlat === undefined) {
            throw new UnreadableRecording(`${files.map(file => file.name).join(", ")} contains no steps of servers.`);
        }
        this.heading = read.flat().flatMap(run => run.lines).find(line => "recording" in line);
        this.hasOneClock = this.heading?.order !== "messages";
        const isInOrder = files.length === 1 && this.heading !== undefined && (!this.isFlat || "order" in this.heading);
        const runs = Array.from({length: Math.max(...read.map(file => file.length))}, (_, run) => read.flatMap(file => file[run] ?? []));
        this.lines = runs.flatMap(parts => FlatSteps.translated(isInOrder ? parts[0].lines : this.ordered(parts)));
        if (files.length > 1 && !this.heading && !this.isFlat && this.hasOneClock) {
            this.lines = [...this.lines, ...Reading.endsOfTraces(this.lines)].sort((a, b) => a.now - b.now);
        }
        this.notes.push(...[...this.fields.ignored].slice(0, Reading.MOST_NOTES)
            .map(([field, place]) => `${place}: the unknown field "${shortText(field, 40)}" is ignored`));
    }

    /** A killed server cannot record its end. Its trace stops long before its next start, or before the other traces do. */
    static endsOfTraces(lines) {
        const ends = [];
        const last = new Map();
        const steps = lines.filter(line => line.after);
        for (const line of steps) {
            if (isStart(line) && line.after.leader === 0 && line.now - last.get(line.server)?.now > 0.2e9) {
                ends.push(last.get(line.server));
            }
            last.set(line.server, line);
        }
        ends.push(...[...last.values()].filter(line => steps.at(-1).now - line.now > 2e9));
        return ends.map(({server, now}) => ({server, now, stopped: "falls silent: its trace ends here"}));
    }

    /** The runs in a file, each with its lines. */
    file({name, text, isEmbedded}, number) {
        const runs = [{lines: []}];
        const rows = text.split(/\r\n|\r|\n/);
        let now = 0;
        let lastStep = {};
        rows.forEach((row, i) => {
            const place = `${name}:${i + 1}`;
            const line = row.trim() === "" ? undefined : this.line(row.trim(), place, i === rows.length - 1 && i > 0);
            if (line === undefined) {
                return;
            }
            if (line.recording > Reading.VERSION) {
                throw new UnreadableRecording(`${name} was written by a newer version of raft-kv. Open it with the explorer of that version.`);
            }
            now = Number(line.now ?? now);
            if (["ran", "suspect", "progress", "place"].some(field => field in line)) {
                Object.assign(lastStep, line);
                return;
            }
            if (line.servers?.length === 0) {
                runs.push({lines: []});
            }
            line.now = now;
            runs.at(-1).lines.push(line);
            if (line.after || line.isFlat) {
                lastStep = Object.assign(line, !isEmbedded && {place});
                this.admit(FlatSteps.name(line.server)).add(number);
            } else if ("broken" in line) {
                lastStep.isBeforeFailure = true;
            } else if ("server" in line) {
                this.admit(FlatSteps.name(line.server));
            }
        });
        return runs;
    }

    /** Undefined for a last line that the writer could not finish. */
    line(row, place, isLast) {
        this.fields.place = place;
        const written = this.parse(row);
        if (written === null && isLast && Reading.isCutOff(row)) {
            this.notes.push(`${place}: the last line is incomplete and is ignored`);
            return undefined;
        } else if (written === null) {
            this.fields.refuse(Reading.problem(row));
        }
        const shape = written.recording > Reading.VERSION ? "heading" : Fields.shapeOf(written);
        const line = this.fields.read(written, shape, place);
        if (shape === "step" || shape.startsWith("core") || "lost" in line) {
            this.isFlat ??= shape === "step";
            if (this.isFlat !== (shape === "step")) {
                this.fields.refuse(`steps with "log" cannot be mixed with lines that have "after" or "lost"`);
            }
        }
        return shape === "step" ? FlatSteps.completed(line, this.fields)
            : shape.startsWith("core") ? {input: null, rules: [], effects: {}, ...line} : line;
    }

    /** Whether the line opens an object and ends before that is closed, as if its writer was killed. */
    static isCutOff(row) {
        let depth = 0;
        let isInText = false;
        for (let i = 0; i < row.length && (i === 0 || depth > 0); i++) {
            if (row[i] === "\\") {
                i++;
            } else if (row[i] === '"') {
                isInText = !isInText;
            } else if (!isInText) {
                depth += {"{": 1, "}": -1}[row[i]] ?? 0;
            }
        }
        return depth > 0 && !(isInText && row.endsWith("}")); // that would rather be a missing quotation mark
    }

    /** Why a line is not an object. */
    static problem(row) {
        if (!row.startsWith("{")) {
            return `expected one JSON object on this line, but found ${shortText(row, 40)}`;
        }
        const [, field, word] = /("\w{1,40}"): ?(NaN|-?Infinity|None|True|False|nil)\b/.exec(row) ?? [];
        return field ? `${field} is ${word}, which JSON does not allow`
            : "expected one JSON object on this line, but it is incomplete, malformed, or followed by other text";
    }

    /** An object, or null. Numbers that would lose digits become texts. */
    parse(row) {
        const open = [];
        let twice;
        const exact = row.replace(/("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?|-?\d[\d.eE+-]*|[{}]/g, (part, text, colon) => {
            if (part === "{") {
                open.push(new Set());
            } else if (part === "}") {
                open.pop();
            } else if (colon) {
                twice ??= open.at(-1)?.has(text) ? text : undefined;
                open.at(-1)?.add(text);
            }
            return !text && /^-?\d{16,}$/.test(part) ? `"${part}"` : part;
        });
        let line;
        try {
            line = JSON.parse(exact);
        } catch {
            return null;
        }
        if (twice) {
            this.fields.refuse(`${shortText(twice, 40)} appears twice`);
        }
        return line instanceof Object && !Array.isArray(line) ? line : null;
    }

    /** Counts the server of a line, and returns the files with its steps. One with two spellings would be shown as two. */
    admit(server) {
        const plain = name => name.normalize("NFKC").toLowerCase().replace(/\s|\.$/g, "");
        const known = !this.servers.has(server) && [...this.servers.keys()].find(other => plain(other) === plain(server));
        if (known) {
            this.fields.refuse(`"server" is "${server}", but an earlier line has "${known}": spell a name in one way, and give`
                + " different servers different names");
        }
        this.servers.set(server, this.servers.get(server) ?? new Set());
        if (this.servers.size > Fields.TABLE.limits.servers) {
            this.fields.refuse(`a recording can have at most ${Fields.TABLE.limits.servers} servers`);
        }
        return this.servers.get(server);
    }

    /** One server can have several files. Files of whole clusters with the same servers are different runs. */
    refuseSeveralRuns(files) {
        const all = [...this.servers.values()];
        const isCluster = file => all.filter(own => own.has(file)).length > 1;
        const [first, second] = all.find(own => own.size > 1 && [...own].some(isCluster)) ?? [];
        if (first !== undefined) {
            throw new UnreadableRecording(`${files[first].name} and ${files[second].name} have the same servers, so they seem to be`
                + " different runs: open one run at a time");
        }
    }

    /** The lines of one run, from the parts that the files have of it. */
    ordered(parts) {
        const turns = parts.map(part => Reading.turns(part.lines));
        const opening = turns.flatMap(file => file.shift().lines);
        let merged = Order.byTime(turns);
        if (Order.isImpossible(merged)) {
            this.hasOneClock = false;
            merged = Order.byMessages(merged);
        }
        return [...opening, ...merged.flatMap(turn => turn.lines)];
    }

    /** See Order. The first turn has only the lines before any server's. */
    static turns(lines) {
        const turns = [{lines: []}];
        const terms = new Map();
        for (const line of lines) {
            if (line.server === undefined) {
                turns.at(-1).lines.push(line);
                continue;
            }
            const server = FlatSteps.name(line.server);
            const {messages = [], messagesWhenDurable = [], snapshotsToSend = []} = line.effects ?? {};
            const received = line.isFlat ? line.received : line.input?.message;
            terms.set(server, (line.isFlat ? line.term : line.after?.currentTerm) ?? terms.get(server) ?? 0);
            turns.push({
                server,
                now: line.now,
                term: terms.get(server),
                received: received ? canonical(received) : "",
                sent: (line.isFlat ? line.sent : [...messages, ...messagesWhenDurable, ...snapshotsToSend]).map(canonical),
                mayBeRepeated: !line.isFlat && /^(AppendEntries|PreVote)/.test(received?.kind),
                lines: [line],
            });
        }
        return turns;
    }
}
