/** What has happened to one log entry on all servers, as their traces report it. */
class EntryLife {
    /** By the rule or stage that causes a step, the words before the servers' names. In the order in which they are shown. */
    static STEPS = {
        APPEND_COMMAND: "appended by",
        SEND_ENTRIES: "sent to",
        APPEND_ENTRIES_4: "also appended by",
        FSYNCED: "fsynced by",
        FOLLOWER_MATCHES: "acknowledged by",
        COMMIT: "committed by",
        APPEND_ENTRIES_5: "commit learned by",
        APPLIED: "applied by",
        ANSWERED: "answered by",
        APPEND_ENTRIES_3: "discarded by",
        INSTALL_SNAPSHOT: "replaced by a snapshot at",
    };

    constructor(entry) {
        this.entry = entry;
        this.steps = [];
        this.hasGap = false;
    }

    has(rule) {
        return this.steps.some(step => step.rule === rule);
    }

    isIn(entries) {
        return entries.some(({index, term}) => index === this.entry.index && term === this.entry.term);
    }

    /**
     * Adds and returns the steps in a line of a trace. They follow from its effects, because a student's core names no rules.
     * {@code old} and {@code server} are the states before and after it. A step is taken by its {@code server}, and is about
     * the server {@code who}.
     */
    follow(line, {old, server, message, sent}) {
        const {index, term} = this.entry;
        const leads = server.role === "LEADER";
        const found = [];
        const add = (rule, who = server.id, isLost = false) => {
            if (![...this.steps, ...found].some(step => step.rule === rule && step.who === who && step.isLost === isLost)) {
                found.push({life: this, rule, who, isLost, server: server.id, term: server.term, now: line.now});
            }
        };
        const writes = kind => (line.effects.writes ?? []).filter(write => write.kind.endsWith(kind));
        if (writes("Append").some(write => this.isIn(write.entries))) {
            add(leads ? "APPEND_COMMAND" : "APPEND_ENTRIES_4");
        } else if (writes("Truncate").some(write => write.fromIndex <= index)) {
            add("APPEND_ENTRIES_3");
        } else if (writes("Reset").length > 0 && old.commitIndex < index) {
            add("INSTALL_SNAPSHOT");
        }
        if (this.isIn(server.log)) {
            sent.filter(({entries}) => entries && this.isIn(entries)).forEach(({to, isLost}) => add("SEND_ENTRIES", to, isLost));
            if (leads && message?.term === server.term && message.from !== server.id && message.fields.matchIndex >= index) {
                add("FOLLOWER_MATCHES", message.from);
            }
            if (old.commitIndex < index && index <= server.commitIndex) {
                add(leads ? "COMMIT" : "APPEND_ENTRIES_5");
            }
            const {reached} = line;
            if (reached?.term >= term && (reached.stage === "ANSWERED" ? reached.index === index : reached.index >= index)) {
                add(reached.stage);
            }
        }
        this.steps.push(...found);
        return found;
    }

    /** The outcome so far, in a sentence. {@code committed} is the entry that is committed at the same index, if one is known. */
    outcome(committed) {
        const commit = this.steps.find(step => step.rule === "COMMIT");
        if (commit) {
            return commit.term === this.entry.term
                ? "Committed: a majority has acknowledged it to the leader of its own term."
                : `Committed only with a later entry of term ${commit.term}: a leader counts replicas only for its own term (P Figure 8).`;
        } else if (committed && committed.term !== this.entry.term) {
            return `Never committed: an entry of term ${committed.term} is committed at its index.`;
        }
        return this.hasGap ? "" : "Not committed so far. A leader may still commit it, or replace it.";
    }
}
