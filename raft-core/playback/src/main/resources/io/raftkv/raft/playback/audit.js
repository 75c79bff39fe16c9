/**
 * Finds the first step of a recording that breaks a rule of the paper's Figure 2. A guarantee often breaks much later, and
 * on another server. Only what the recording proves is reported.
 */
class Audit {
    /** Gives the line of that step the fields {@code suspect} and {@code brokenRule}. {@code name} names a server. */
    static markFirstWrong(lines, name) {
        const servers = new Map();
        for (const line of lines) {
            if (line.servers?.length === 0) {
                servers.clear();
            } else if (isStart(line)) {
                servers.set(line.server, new Audit(line.after));
            } else if (line.after) {
                const [brokenRule, text] = servers.get(line.server)?.step(line) ?? [];
                if (text) {
                    Object.assign(line, {suspect: `${name(line.server)} ${text}`, brokenRule});
                    return;
                }
            }
        }
    }

    /** Follows one server from its start. */
    constructor(state) {
        this.state = state;
        this.terms = [...state.terms ?? []];
    }

    /** Undefined if the log does not have the entry. */
    termAt(index) {
        const {firstIndex, last} = this.state;
        return index >= firstIndex && index <= last.index ? this.terms.findLast(run => run.index <= index)?.term : undefined;
    }

    /** The rule that a step breaks, and how; nothing if it breaks none. */
    step({input, effects, after}) {
        const {messages = [], messagesWhenDurable = [], writes = []} = effects;
        const request = input?.message;
        const promise = [...messages, ...messagesWhenDurable].find(sent => sent.voteGranted || sent.kind === "AppendEntriesResponse.Accepted");
        const isEarly = messages.includes(promise) && writes.length > 0;
        const wrong = promise && (request?.kind === "RequestVote" ? this.vote(request, writes, isEarly)
            : request?.kind === "AppendEntries" && this.append(request, promise, after, writes, isEarly));
        writes.forEach(write => this.write(write));
        this.state = {...this.state, ...after};
        return wrong || this.commit(after.commitIndex);
    }

    write({kind, entries = [], fromIndex}) {
        if (kind.endsWith("Truncate") || kind.endsWith("Reset")) {
            this.terms = this.terms.filter(run => run.index < (fromIndex ?? 0));
        }
        for (const entry of entries) {
            if (entry.term !== this.terms.at(-1)?.term) {
                this.terms.push(entry);
            }
        }
    }

    vote({from, term, lastLog}, writes, isEarly) {
        const {currentTerm, votedFor, last} = this.state;
        const earlierVote = term === currentTerm ? votedFor : 0;
        if (earlierVote !== 0 && earlierVote !== from) {
            return ["DENY_SECOND_VOTE", `votes for a second candidate in term ${term}.`];
        } else if (lastLog.term < last.term || (lastLog.term === last.term && lastLog.index < last.index)) {
            return ["DENY_OLD_LOG", `votes for a candidate whose log is behind its own, which ends with entry ${last.index} of term ${last.term}.`];
        } else if (isEarly || (earlierVote === 0 && !writes.some(write => write.votedFor === from))) {
            return ["GRANT_VOTE", "sends a vote that is not on its disk."];
        }
    }

    append({prevLog, entries}, {matchIndex}, after, writes, isEarly) {
        const conflicts = ({index, term}) => (this.termAt(index) ?? term) !== term;
        const lastNew = prevLog.index + entries.length;
        if (conflicts(prevLog) || prevLog.index > this.state.last.index) {
            const own = conflicts(prevLog) ? `its own entry ${prevLog.index} has term ${this.termAt(prevLog.index)}` : "its log is shorter";
            return ["APPEND_ENTRIES_2", `accepts a request that follows entry ${prevLog.index} of term ${prevLog.term}, but ${own}.`];
        } else if (writes.some(write => write.kind.endsWith("Truncate")) && this.terms.length > 0 && !entries.some(conflicts)) {
            return ["APPEND_ENTRIES_3", "deletes entries that do not conflict with the leader's."];
        } else if (after.commitIndex > lastNew) {
            return ["APPEND_ENTRIES_5", `commits entry ${after.commitIndex}, but the request confirms its log only up to ${lastNew}.`];
        } else if (matchIndex > Math.max(lastNew, this.state.commitIndex)) {
            return ["APPEND_ENTRIES_2", `acknowledges entry ${matchIndex}, but the request confirms its log only up to ${lastNew}.`];
        } else if (isEarly) {
            return ["APPEND_ENTRIES_4", "acknowledges a request before its writes are on disk."];
        }
    }

    commit(index) {
        const {role, currentTerm} = this.state;
        if (role === "LEADER" && this.termAt(index) < currentTerm) {
            return ["COMMIT", `leads term ${currentTerm}, but commits entry ${index} of term ${this.termAt(index)} by counting its copies.`];
        }
    }
}
