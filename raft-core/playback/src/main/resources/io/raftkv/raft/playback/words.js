/** Applied so often that another rule of the same step tells more. */
const COMMON_RULES = new Set(["HIGHER_TERM", "SEND_ENTRIES", "FOLLOWER_MATCHES", "HEARTBEAT", "RESET_ELECTION_TIMER"]);

/** What a node does with entries outside its core (StepObserver.Stage), in the form of rules. */
const STAGES = {
    FSYNCED: {
        source: "P Figure 2, persistent state", method: "LogWriter.acknowledge", title: "has fsynced its log up to entry",
        text: "the entries are on disk: only now acknowledge them",
    },
    APPLIED: {
        source: "P Figure 2, all servers", method: "Applier.applyAsOne", title: "has applied its log up to entry",
        text: "commitIndex > lastApplied: apply the entries to the state machine",
        linesBefore: 2, // the work is done before the line that reports it
    },
    ANSWERED: {
        source: "P Figure 2, leaders", method: "Applier.applyAsOne", title: "answers the client of entry",
        text: "the entry is applied: respond to the client",
    },
};

/** The sign of an entry with which a member of kv-server announces itself. */
const MEMBER_SIGN = "@";

/** The names of the servers that are shown, by their numbers, if they have any. */
let serverNames = new Map();

/** What the chosen lesson does not show, because the book explains it later. */
let unexplained = [];

function nameOf(id) {
    return serverNames.get(id) ?? `S${id}`;
}

/** How the page says things. */
const ROLES = {
    FOLLOWER: "follower",
    PRE_CANDIDATE: "pre-candidate",
    CANDIDATE: "candidate",
    LEADER: "leader",
};

const REASONS = {
    NOT_LEADER: "this server knows no leader",
    TOO_MANY_UNCOMMITTED: "too many entries are not committed yet",
    LEADERSHIP_TRANSFER: "the leader is transferring its leadership",
    CHANGE_IN_PROGRESS: "another membership change is not complete yet",
    LEADER_NOT_READY: "the leader has not committed an entry of its term, or has not heard from the others yet",
    QUORUM_WOULD_BE_LOST: "too few of the remaining servers are alive",
    LEARNER_NOT_READY: "the server has not caught up yet",
    IMPOSSIBLE_CHANGE: "the change does not fit the members",
};

function entryText(entry) {
    return entry.type === "COMMAND" ? entry.text : entry.type === "NO_OP" ? "no-op" : `members ${entry.text}`;
}

/** Consecutive entries: a few by name, more as a range. */
function entriesText(entries) {
    return entries.length > 3
        ? `${entries[0].index} to ${entries.at(-1).index} (${entries.length} entries)`
        : entries.map(entry => `${entry.index} ${entryText(entry)}`).join(", ");
}

/** The title of a mistake, without the name of the known bug, as a sentence begins. */
function sentence(title) {
    return title[0].toUpperCase() + title.slice(1).replace(/ \(.*\)$/, "");
}

/** An entry as one sign, where there is little room. */
function entrySign(entry) {
    return entry.sign ?? {COMMAND: entry.text, NO_OP: "–", CONFIGURATION: "⚙"}[entry.type];
}

/** A configuration in a few signs: the old voters if it is joint, the voters, and the others in brackets. */
function membersSign({voters, oldVoters, others}) {
    return (oldVoters.length > 0 ? `${oldVoters.join("")}+` : "") + voters.join("") + (others.length > 0 ? `(${others.join("")})` : "");
}

/** A message in one or two words, for the picture. */
function shortName(message) {
    const answer = message.yes === undefined ? "" : message.yes ? " ✓" : " ✗";
    switch (message.kind) {
        case "PreVote": return message.yes === undefined ? "PreVote?" : `PreVote${answer}`;
        case "RequestVote": return message.yes === undefined ? "Vote?" : `Vote${answer}`;
        case "AppendEntries":
            if (message.yes !== undefined) {
                return message.yes ? `✓ ${unexplained.includes("logs") ? "" : message.fields.matchIndex ?? ""}`.trim() : "✗";
            }
            return message.entries.every(entry => unexplained.includes("logs") && entry.type !== "COMMAND")
                ? "Heartbeat"
                : `Append ${shortText(message.entries.map(entrySign).join(" "), 9)}`;
        case "InstallSnapshot": return "Snapshot";
        case "TimeoutNow": return "Take over";
        default: return message.kind.replace("Forwarded ", "") + answer;
    }
}

/** A message by its name in the paper. */
function fullName(message) {
    if (message.yes !== undefined) {
        const votes = {PreVote: "pre-vote", RequestVote: "vote"}[message.kind];
        return votes
            ? `${votes} ${message.yes ? "granted" : "denied"}`
            : `${message.kind}, ${message.yes ? "success" : "failure"}`;
    }
    return message.kind === "AppendEntries" && message.entries.length === 0 ? "AppendEntries (heartbeat)" : message.kind;
}

/** A message for those who hear it: the words of the picture first, then what they stand for. */
function spokenName(message) {
    const full = fullName(message);
    const short = shortName(message).replace("?", "");
    return `${full.startsWith(short) ? "" : `${short}: `}${full}, from ${nameOf(message.from)} to ${nameOf(message.to)}, term ${message.term}`;
}

/** What an action does, told before it happens. */
function describe(action, view) {
    const [, letter, first, second] = /^(.)(\d+)(?:-(\d+))?$/.exec(action);
    const server = nameOf(first);
    const message = view.messages.find(sent => sent.number === Number(first));
    const what = message ? `from ${nameOf(message.from)}: ${fullName(message)}` : "a message";
    switch (letter) {
        case "d": return `${nameOf(message?.to)} receives ${what}`;
        case "c": return `${nameOf(message?.to)} receives a copy ${what}`;
        case "l": return `Lost on the way to ${nameOf(message?.to)}, ${what}`;
        case "t": return `The timer of ${server} runs out`;
        case "p": return `A client sends ${server} a command`;
        case "r": return `A client of ${server} wants to read`;
        case "x": return `${server} crashes`;
        case "s": return `${server} starts again`;
        case "u": return `The connection between ${server} and ${nameOf(second)} is cut`;
        case "j": return `${server} and ${nameOf(second)} are connected again`;
        case "z": return "Time passes";
        case "w": return `The disk of ${server} becomes slow`;
        case "f": return `The disk of ${server} finishes all writes`;
        case "k": return `${server} takes a snapshot and compacts its log`;
        case "a": return `${server} is asked to add ${nameOf(second)}`;
        case "e": return `${server} is asked to remove ${nameOf(second)}`;
        case "h": return `${server} is asked to hand over to ${second === "0" ? "any other server" : nameOf(second)}`;
        default: return action;
    }
}

/** Explains a step that applies none of the named rules. */
function withoutRule(before, after) {
    const [{server, message}] = after.steps;
    const votes = view => view.servers.find(({id}) => id === server)?.votes?.length;
    if (votes(after) > votes(before)) {
        return `${nameOf(server)} counts this answer, but has no majority yet.`;
    } else if (message?.yes && message.kind === "AppendEntries") {
        return "The answer shows that the follower is alive. It reports no new entries.";
    } else if (message?.yes && message.kind.endsWith("Vote")) {
        return `${nameOf(server)} is no longer waiting for this answer, and ignores it.`;
    }
    const isLeader = after.servers.some(({id, role}) => id === server && role === "LEADER");
    return isLeader && !message ? "The leader has nothing to send yet." : "None of the paper's rules applies to this step.";
}

/** What is different on the servers, one sentence each. */
function changes(before, after) {
    const told = [];
    for (const server of after.servers) {
        const old = before.servers.find(other => other.id === server.id);
        const tell = text => told.push({server: server.id, text});
        if (!old) {
            tell("starts, and waits to be added");
            continue;
        }
        if (!server.running || !old.running) {
            if (old.running) {
                const lost = old.log.filter(entry => entry.index > server.snapshot
                    && !server.log.some(other => other.index === entry.index && other.term === entry.term)).length;
                tell(lost > 0 ? `loses ${lost === 1 ? "an entry that was" : `${lost} entries that were`} not durable` : "keeps what is on its disk");
            }
            continue;
        }
        if (server.term !== old.term) {
            tell(`term ${old.term} → ${server.term}`);
        }
        if (server.role !== old.role) {
            tell(`${ROLES[old.role]} → ${ROLES[server.role]}`);
        }
        if (server.votedFor !== old.votedFor && server.votedFor !== 0) {
            tell(`votes for ${server.votedFor === server.id ? "itself" : nameOf(server.votedFor)}`);
        }
        const isNew = entry => !old.log.some(other => other.index === entry.index && other.term === entry.term);
        const isGone = entry => entry.index > server.snapshot
            && !server.log.some(other => other.index === entry.index && other.term === entry.term);
        const gone = old.log.filter(isGone);
        const added = server.log.filter(isNew);
        if (gone.length > 0) {
            tell(`deletes ${entriesText(gone)}`);
        }
        if (added.length > 0) {
            tell(`appends ${entriesText(added)}`);
        }
        if (server.snapshot !== old.snapshot) {
            tell(`a snapshot replaces the log up to ${server.snapshot}`);
        }
        if (server.commitIndex !== old.commitIndex) {
            tell(`commit index ${old.commitIndex} → ${server.commitIndex}`);
        }
    }
    return told;
}

/**
 * What a reader looks for in a run, in a few words: a new leader, an entry that is committed or deleted, an answer to a
 * client. Empty for all other moments.
 */
function newsOf(before, after) {
    const leader = newLeader(before, after);
    const deletion = changes(before, after).find(({text}) => text.startsWith("deletes"));
    const answer = after.steps.find(step => step.answers.length > 0);
    if (after.broken) {
        return after.broken.guarantee ? `${after.broken.guarantee} is broken` : after.broken.what;
    } else if (leader) {
        return `${nameOf(leader.id)} leads term ${leader.term}`;
    } else if (deletion) {
        return `${nameOf(deletion.server)} ${deletion.text}`;
    } else if (after.committed > before.committed) {
        return `The log is committed up to entry ${after.committed}`;
    }
    return answer ? `${nameOf(answer.server)} answers its client: ${plain(answer.answers[0])}` : "";
}

/** The server that leads since the step between two moments. */
function newLeader(before, after) {
    const isLeader = server => server.running && server.role === "LEADER";
    return after.servers.find(server =>
        isLeader(server) && !before.servers.some(other => other.id === server.id && isLeader(other)));
}

/** An answer to a client, with the reason in words. */
function plain(answer) {
    return answer.replace(/[A-Z]+_[A-Z_]+/, reason => REASONS[reason] ?? reason);
}

/** The time of a recorded moment. */
function seconds(view) {
    return `${(view.now / 1000).toFixed(3)} s`;
}
