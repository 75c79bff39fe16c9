/**
 * Numbers for servers. Real ones have names, or ids of up to 64 bits that nobody can read, so they are numbered as they
 * appear.
 */
class RecordedNames {
    /** Servers that have a name are numbered first, in the order of their names. */
    constructor(lines) {
        this.numbers = new Map();
        this.given = new Map();
        this.count = 0;
        const named = lines.filter(line => line.after && (line.name !== undefined || RecordedNames.isName(line.server)));
        [...new Map(named.map(line => [line.server, line.name ?? line.server]))]
            .sort(([, a], [, b]) => a.localeCompare(b, "en", {numeric: true}))
            .forEach(([id, name]) => {
                // A rebuilt server has a new id, and keeps its name.
                const number = this.numberOf(name) ?? this.of(id);
                this.given.set(number, name);
                this.numbers.set(String(id), number).set(name, number);
            });
    }

    static isName(id) {
        return typeof id === "string" && !/^-?\d+$/.test(id);
    }

    of(id) {
        if (Number.isInteger(id) && id < 10_000) {
            return id;
        }
        const key = String(id);
        if (!this.numbers.has(key)) {
            const number = ++this.count;
            this.numbers.set(key, number);
            if (RecordedNames.isName(id)) {
                this.given.set(number, id);
            } else if (this.given.size > 0) {
                this.given.set(number, RecordedNames.hex(key).slice(0, 6)); // S2 could be mistaken for n2
            }
        }
        return this.numbers.get(key);
    }

    /** The number of the server with this name, if there is one. */
    numberOf(name) {
        return [...this.given].find(([, given]) => given === name)?.[0];
    }

    /** The ids of servers that the page had to number itself, as their logs print them. */
    get list() {
        return this.given.size > 0 ? [] : [...this.numbers].map(([id, number]) => `${nameOf(number)} is ${RecordedNames.hex(id)}`);
    }

    static hex(id) {
        return /^-?\d+$/.test(id) ? BigInt.asUintN(64, BigInt(id)).toString(16) : id;
    }
}

/** A message of a recording as the rest of the page knows it. */
function recordedMessage(record, names) {
    const [kind, answer] = String(record.kind).split(".");
    const message = {from: names.of(record.from), to: names.of(record.to), term: Number(record.term), fields: {}};
    const position = (name, value) => {
        message.fields[`${name}Index`] = Number(value?.index);
        message.fields[`${name}Term`] = Number(value?.term);
    };
    const tell = (name, yes) => Object.assign(message, {kind: name}, yes === undefined ? {} : {yes});
    switch (kind) {
        case "RequestVote":
        case "PreVote":
            position("lastLog", record.lastLog);
            return tell(kind);
        case "RequestVoteResponse":
        case "PreVoteResponse":
            return tell(kind.replace("Response", ""), record.voteGranted === true);
        case "AppendEntries":
            position("prevLog", record.prevLog);
            message.fields.leaderCommit = Number(record.leaderCommit);
            message.entries = record.entries.map(entry => recordedEntry(entry));
            return tell(kind);
        case "AppendEntriesResponse":
            if (answer === "Accepted") {
                message.fields.matchIndex = Number(record.matchIndex);
            } else if (answer === "Rejected") {
                position("hint", record.hint);
            }
            return tell("AppendEntries", answer === "Accepted");
        case "InstallSnapshot":
            position("lastIncluded", record.snapshot?.lastIncluded);
            return tell(kind);
        case "ForwardedProposals":
            message.fields.command = record.proposals.map(proposal => shortText(proposal.payload)).join(", ");
            return tell("Forwarded command");
        case "ProposalsRefused":
            message.fields.reason = String(record.refusal);
            return tell("Forwarded command", false);
        case "ForwardedRead":
            return tell("Forwarded read");
        case "ForwardedReadResponse":
            return tell("Forwarded read", answer === "Granted");
        default:
            return tell(kind === "ForwardedChange" ? "Forwarded change" : kind);
    }
}

function recordedEntry({index, term, type, payload, forced}, server) {
    const isBytes = /^\d+ bytes$/.test(payload);
    const members = server?.configuration;
    return {
        index: Number(index),
        term: Number(term),
        type: ["NO_OP", "CONFIGURATION"].includes(type) ? type : "COMMAND",
        text: type === "CONFIGURATION" ? members ? membersText(members) : "" : shortText(payload, 140),
        ...type === "COMMAND" && {sign: isBytes ? "•" : live ? bothEnds(signOf(payload), 14) : shortText(signOf(payload), 6)},
        ...type === "CONFIGURATION" && members && {members},
        forced: forced === true,
    };
}

function membersText({voters, oldVoters, others}) {
    if (voters.length === 0) {
        return "…";
    }
    const names = ids => `{${ids.map(nameOf).join(", ")}}`;
    return (oldVoters.length > 0 ? `${names(oldVoters)}+` : "") + names(voters) + (others.length > 0 ? ` without a vote ${names(others)}` : "");
}

/** Most commands of a key-value store are puts. Where there is little room, their keys say more. */
function signOf(payload) {
    return payload === "member attributes" ? MEMBER_SIGN : String(payload).replace(/^put /, "");
}

const GRAPHEMES = new Intl.Segmenter();

/** The characters of a text as a reader counts them, so that none is cut in half. */
function graphemesOf(text) {
    return Array.from(GRAPHEMES.segment(text), ({segment}) => segment);
}

function shortText(payload, longest = 48) {
    const text = String(payload);
    const all = text.length > longest ? graphemesOf(text.slice(0, 40 * longest)) : [];
    return all.length > longest ? `${all.slice(0, longest).join("")}…` : text;
}

/** Like {@link shortText} for a key and its value. A long key keeps its end, in which it usually differs from others. */
function bothEnds(text, longest) {
    const [key] = /^("[^"]*"|\S*)/.exec(text);
    const all = graphemesOf(key);
    return all.length > longest ? `${all.slice(0, 4).join("")}…${all.slice(5 - longest).join("")}` : shortText(text, longest);
}

/** The votes that a candidate has after a step. */
function votesAfter(old, server, line, message) {
    if (!["CANDIDATE", "PRE_CANDIDATE"].includes(server.role)) {
        return undefined;
    }
    const isNewElection = old.role !== server.role || old.term !== server.term
        || line.effects.messages?.some(sent => sent.kind === "PreVote");
    const own = line.isFlat ? [server.id] : []; // the core's own vote arrives as a message from its disk
    const votes = isNewElection ? own : server.votes ?? [];
    const isVote = !isNewElection && message && isVoteFor(server, message);
    return isVote && !votes.includes(message.from) ? [...votes, message.from] : votes;
}

/** Whether a message grants a vote in the current election of a server. */
function isVoteFor({id, role, term}, message) {
    return message.yes === true && message.to === id && message.term === term
        && message.kind === (role === "CANDIDATE" ? "RequestVote" : "PreVote");
}

/** Whether a message is a heartbeat, or may be the answer to one. */
function isRoutine(message) {
    return message.from === message.to
        || (message.kind === "AppendEntries" && (message.yes === true || message.entries?.length === 0));
}

/** Whether an input is a client's request, directly or through a follower. */
function isFromClient(input) {
    return ["Input.Proposed", "Input.ReadRequested", "ForwardedProposals", "ForwardedRead"].includes(input?.message?.kind ?? input?.kind);
}

/** What clients are told. */
function recordedAnswers(effects) {
    return [
        ...(effects.grantedReads ?? []).map(read => `The read is served as soon as entry ${read.readIndex} is applied.`),
        ...(effects.refusals ?? []).map(refused =>
            `The ${/Read/.test(refused.kind) ? "read" : "request"} is refused: ${refused.refusal}.`),
    ];
}

/** What a server was told to do in a step. */
function recordedTitle(input, id, message) {
    if (message) {
        return message.from === id
            ? `The disk of ${nameOf(id)} has finished its writes`
            : `${nameOf(id)} receives from ${nameOf(message.from)}: ${fullName(message)}`;
    }
    switch (input?.kind) {
        case "Input.LeaderUnreachable": return `${nameOf(id)} cannot connect to the leader`;
        case "Input.Tick": return `The timer of ${nameOf(id)} runs out`;
        case "Input.Proposed": return `A client sends ${nameOf(id)} ${input.proposals.map(proposal => shortText(proposal.payload)).join(", ")}`;
        case "Input.ReadRequested": return `A client of ${nameOf(id)} wants to read`;
        case "Input.EntriesRead": return `The disk of ${nameOf(id)} has read entries for ${nameOf(input.request?.peer)}`;
        case "Input.StatePersisted": return `The state machine of ${nameOf(id)} is on disk up to entry ${input.index}`;
        case "Input.SnapshotTaken": return `${nameOf(id)} has a snapshot up to entry ${input.lastIncludedIndex}`;
        case "Input.SnapshotTransferEnded": return `${nameOf(id)} has finished sending a snapshot`;
        case "Input.MembershipChangeRequested": return `${nameOf(id)} is asked to change the members`;
        case "Input.TransferRequested": return `${nameOf(id)} is asked to hand over the leadership`;
        case "Other": return `${nameOf(id)} takes a step`;
        default: return `${nameOf(id)} sends messages`;
    }
}
