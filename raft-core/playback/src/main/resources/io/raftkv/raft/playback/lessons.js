/**
 * Tasks for the reader, from nothing to what is hard to believe. Each begins with a run, and knows when its goal is reached.
 * The actions of the solution lead there, in a core with the mistake if one is named; the tests play them. Some answer
 * what is often asked, in the words of {@code asked}. No goal depends on the rules of a step, because a student's core need
 * not name them. The page hides what is {@code unexplained} at a lesson's place in the book: "terms", "logs", "snapshots",
 * or a leader's "indexes".
 */
const leaders = view => view.servers.filter(server => server.role === "LEADER");
const serverIn = (view, id) => view.servers.find(server => server.id === id);
const majority = view => Math.floor(view.servers.length / 2) + 1;
const hasEntry = (server, entry) => server.log.some(other => other.index === entry.index && other.term === entry.term);

const involves = id => ({from, to}) => from === id || to === id;

/** The steps in which a server has received a request of this kind. */
const receipts = (view, kind) => view.steps.filter(({message}) => message?.kind === kind && message.yes === undefined);

/** The entries that a follower has just deleted at its leader's request. */
const deletedEntries = (view, play) => receipts(view, "AppendEntries").flatMap(({server}) =>
    serverIn(play.views[play.at - 1], server).log.filter(entry => !hasEntry(serverIn(view, server), entry)));

/** Three servers, which S2 leads. All messages have arrived. */
const ELECTED = "3.t2.d1.d2.d4.d5.d6.d7.d9.d10.d11.d12.d14.d15.d16.d17.d18.d19";

/** The same after the paper's election. The lessons use it until pre-vote has been introduced. */
const ELECTED_AS_IN_PAPER = "3p.t2.d1.d2.d4.d5.d6.d7.d9.d10.d11.d12.d13.d14";

const LESSONS = [
    {
        id: "first-election",
        title: "Elect a leader",
        source: "P 5.2",
        start: "3p",
        unexplained: ["logs", "indexes"],
        task: "Three servers have just started, and none of them leads. Make one of them the leader.",
        question: {
            ask: "The timer of S2 runs out first. What will S2 do?",
            options: ["Start a new term and request votes", "Wait for another timeout", "Send heartbeats"],
            right: 0,
            because: "S2 becomes a candidate: it increments its term, votes for itself and asks the others for their votes.",
        },
        isDone: view => leaders(view).length > 0,
        insight: "Two votes of three are a majority, and one of them was the leader's own.",
        hint: "Click the timer of S2, and then each message. Or press → a few times.",
        solution: "t2.d1.d4.d2.d5.d6",
    },
    {
        id: "split-vote",
        title: "Split the votes",
        source: "P 5.2",
        start: "4p",
        task: "Let two of four servers become candidates in the same term, and let every server vote, so that neither candidate wins.",
        question: {
            ask: "What does Raft do about a split vote?",
            options: ["The server with the lower id wins", "The candidates negotiate", "Nothing: the next timer decides"],
            right: 2,
            because: "Each candidate draws a new random timeout. The first to run out begins the next term, in which all can vote again.",
        },
        isDone: view => {
            const candidates = view.servers.filter(server => server.role === "CANDIDATE");
            const votes = id => view.servers.filter(server => server.votedFor === id).length;
            return candidates.length === 2
                && view.servers.every(server => server.term === candidates[0].term && server.votedFor !== 0)
                && candidates.every(candidate => votes(candidate.id) < majority(view));
        },
        insight: "A server votes once per term, for the first candidate that asks. With two votes each, nobody has three.",
        hint: "Let the timers of S1 and S4 run out. Then deliver the request from S1 to S2, and the one from S4 to S3.",
        solution: "t1.t4.d1.d7",
    },
    {
        id: "two-leaders",
        asked: "Can two servers lead at once?",
        title: "Two leaders at once",
        source: "P 5.2",
        start: ELECTED_AS_IN_PAPER,
        unexplained: ["logs", "indexes"],
        task: "S2 leads. Make another server the leader while S2 still believes that it leads.",
        question: {
            ask: "Is that allowed at all?",
            options: ["No, never", "Yes, if they lead different terms"],
            right: 1,
            because: "Raft promises only this: at most one leader per term. The old leader simply has not heard of the new term.",
        },
        isDone: view => leaders(view).length > 1,
        insight: "The old leader reaches no majority, so it can finish no write. The first reply with the new term makes it step down.",
        hint: "Cut S2 off from all (⋯). Then let the timer of another server run out, and the messages arrive.",
        get solution() {
            return Staging.after(this.start).act("u1-2", "u2-3", "t3").deliver().act("j1-2", "p2").deliver().solution;
        },
    },
    {
        id: "normal-replication",
        title: "Commit a command",
        source: "P 5.3",
        start: ELECTED_AS_IN_PAPER,
        task: "S2 leads. Let a client send it a command (+), and make sure that S2 applies the command. You need only two messages.",
        question: {
            ask: "How many of the three servers must have the entry on disk before it is committed?",
            options: ["One", "Two", "All three"],
            right: 1,
            because: "A majority is enough. Any other majority shares a server with it, so the entry cannot be overlooked.",
        },
        isDone: view => leaders(view).some(leader => leader.state.length > 0),
        insight: "The leader counts its own copy and one other. The followers learn from the next message that the entry is committed.",
        hint: "Let one Append arrive, and the answer to it. Leave the other message where it is.",
        get solution() {
            return Staging.after(this.start).act("p2").deliver(involves(1)).deliver().solution;
        },
    },
    {
        id: "why-not-at-once",
        asked: "Why not commit at once?",
        title: "Why not commit at once?",
        source: "P 5.3",
        start: `${ELECTED_AS_IN_PAPER}.p2.l15.l16`,
        task: "S2 leads and has written a command to its disk, but the network has lost both messages with it. "
            + "Crash S2, and let the other servers elect a leader.",
        question: {
            ask: "Should S2 have told the client already that the command is done?",
            options: ["Yes, it is on a disk", "No"],
            right: 1,
            because: "Nobody else has the command. The client would rely on something that can still disappear.",
        },
        isDone: view => leaders(view).some(leader => !leader.log.some(entry => entry.type === "COMMAND")),
        insight: "The new leader has never heard of the command, and its log decides. Had a majority had the command, one of "
            + "the two servers would have it, and only that one could lead.",
        hint: "⋯ at S2: crash. Then click the timer of S3, and each message between S1 and S3.",
        solution: "x2.t3.d18.d21",
    },
    {
        id: "how-many-may-fail",
        asked: "How many servers may fail?",
        title: "How many may fail?",
        source: "P 5.3",
        start: ELECTED_AS_IN_PAPER,
        task: "S2 leads. Crash another server, and let a client send S2 a command. Go on until S2 has a command that cannot be committed.",
        question: {
            ask: "How many of three servers may fail?",
            options: ["None", "One", "Two"],
            right: 1,
            because: "Two of three are a majority, and one is not. For the same reason, five servers survive two failures, and four only one.",
        },
        isDone: view => view.servers.filter(server => server.running).length < majority(view)
            && leaders(view).some(leader => leader.running && leader.log.at(-1).type === "COMMAND" && leader.log.at(-1).index > leader.commitIndex),
        insight: "S2 has the command on its disk and waits. Nothing is lost: as soon as one of the others is back, there is a majority again.",
        hint: "⋯ at S1: crash. Press + at S2 and deliver all messages: the command is committed. Now do the same with S3.",
        solution: "x1.p2.d16.d18.x3.p2",
    },
    {
        id: "message-twice",
        asked: "What if a message arrives twice?",
        title: "The same message, twice",
        source: "P 5.5",
        start: `${ELECTED_AS_IN_PAPER}.p2`,
        task: "S2 sends the other servers a new entry. Let the message to S1 arrive twice.",
        question: {
            ask: "Will S1 have the entry twice?",
            options: ["Yes", "No"],
            right: 1,
            because: "The message says where the entry belongs. S1 finds the same entry there, and has nothing to do.",
        },
        isDone: (view, play) => {
            const [, number] = /^[cd](\d+)$/.exec(play.actions[play.at - 1]) ?? [];
            return view.steps[0]?.message?.entries?.length > 0 && play.actions.slice(0, play.at - 1).includes(`c${number}`);
        },
        insight: "S1 answered twice, and its log stayed the same. So a leader that hears nothing can simply send everything again.",
        hint: "Point at the message, and choose “Copy arrives”; with the keyboard, press C. Then let the message itself arrive.",
        solution: "c15.d15",
    },
    {
        id: "follower-ahead",
        asked: "What does a deposed leader do with its entries?",
        title: "An entry that nobody else has",
        source: "P 5.3, Figure 7",
        start: `${ELECTED_AS_IN_PAPER}.u1-2.u2-3.p2.t3.d18.d21.d22.d25.d26.d27`,
        task: "S2 was the leader, and took a command that it could send to nobody. S3 leads now. Connect S2 with the others, and follow its entry.",
        question: {
            ask: "What becomes of the entry that only S2 has?",
            options: ["S2 sends it to the new leader", "The new leader's entries replace it", "Both entries are kept"],
            right: 1,
            because: "It was never committed, and no client was told that it was. The leader's log decides.",
        },
        isDone: (view, play) => deletedEntries(view, play).length > 0,
        insight: "Only a follower deletes entries, and only those that conflict with the leader's. A leader never deletes anything.",
        hint: "Open ⋯ at S2 and connect it with all. Then let the next heartbeat of S3 run out, and all messages arrive.",
        solution: "j1-2.j2-3.t3.d28.d29.d30.d31.d32.d33",
    },
    {
        id: "figure-7",
        title: "Figure 7: six logs to repair",
        source: "P 5.3, Figure 7",
        get panels() {
            return this.staged ??= Staging.figure7();
        },
        get start() {
            return this.panels[0].run;
        },
        task: "Many crashes have left these logs. S1 is a candidate in term 8. Let it win, and make all logs equal.",
        question: {
            ask: "S5 has two entries of term 7 that S1 lacks. What becomes of them?",
            options: ["S1 copies them", "They are deleted"],
            right: 1,
            because: "Only S5 has them, so they were never committed. Entries flow only from the leader to its followers.",
        },
        isDone: view => leaders(view).some(leader => view.servers.every(server => hasEntry(server, leader.log.at(-1)))),
        insight: "S1 went back to the last entry that each follower shares with it, and replaced the rest. S4 and S5 had refused to vote for it.",
        hint: "Press “deliver all”. Then go back, and look for the refusals (✗).",
        get solution() {
            const run = Staging.after(this.start).deliver(({kind}) => kind === "RequestVote");
            [2, 3, 4, 5, 6, 7].forEach(id => run.deliver(involves(id)));
            return run.solution;
        },
    },
    {
        id: "the-log-restricts-votes",
        asked: "Who may become the leader?",
        title: "Who may lead?",
        source: "P 5.4.1",
        start: `${ELECTED_AS_IN_PAPER}.u2-3.u1-3.p2.d15.d18.d19.d20.x2.j1-3.j2-3`,
        task: "S3 was cut off while S1 and S2 committed a command. Now S2 is down, and S3 is connected again. Try to make S3 the leader.",
        question: {
            ask: "S1 is the only other server. Will it vote for S3?",
            options: ["Yes, because there is no leader", "No"],
            right: 1,
            because: "S1 compares the logs. S3's log is behind, so S3 might lack a committed entry.",
        },
        isDone: view => receipts(view, "RequestVote").some(({server, message}) => {
            const voter = serverIn(view, server);
            return message.from === 3 && message.term === voter.term && voter.votedFor === 0;
        }),
        insight: "A committed entry is on a majority, and a leader needs votes from a majority. At least one server is in both, and it refuses.",
        hint: "Let the timer of S3 run out, and its message arrive at S1.",
        solution: "t3.d21",
    },
    {
        id: "figure-8",
        title: "Figure 8: on a majority, and lost",
        source: "P 5.4.2, Figure 8",
        get panels() {
            return this.staged ??= Staging.figure8();
        },
        get start() {
            return this.panels[2].run;
        },
        task: "This is panel (c). Crash S1, make S5 the leader, and watch index 2.",
        question: {
            ask: "The entry of term 2 is on three of five servers. Is it committed?",
            options: ["Yes", "No"],
            right: 1,
            because: "A leader counts copies only of entries of its own term. Earlier entries are committed together with them.",
        },
        isDone: (view, play) => {
            const earlier = play.views.slice(0, play.at);
            return deletedEntries(view, play).some(entry =>
                earlier.some(past => past.servers.filter(other => hasEntry(other, entry)).length >= majority(past)));
        },
        insight: "Had the leader committed the entry by counting its copies, a committed entry would be lost now.",
        hint: ["⋯ at S1: crash.", "Click the timer of S5.", "Press “deliver all”."],
        get solution() {
            return Staging.after(this.start).act("x1", "z2000", "t5").deliver().solution;
        },
    },
    {
        id: "what-a-crash-erases",
        asked: "What does a server forget in a crash?",
        title: "What a crash erases",
        source: "P Figure 2, state",
        start: `${ELECTED_AS_IN_PAPER}.p2.d15.d16.d18.d19.d20.d21.d22.d23`,
        task: "All servers have applied a command. Crash S1, start it again, and help it to apply the command once more.",
        question: {
            ask: "What will S1 still know when it starts again?",
            options: ["Everything", "Its term, its vote and its log", "Nothing"],
            right: 1,
            because: "Only these are on its disk. It has forgotten who leads, and how far the log is committed.",
        },
        isDone: (view, play) => play.actions.slice(0, play.at).includes("s1") && serverIn(view, 1).state?.length > 0,
        insight: "The next message of the leader told S1 that the entry is committed, and S1 could apply it to its empty state.",
        hint: "⋯ at S1: crash. Then press Restart, let the next heartbeat of S2 run out, and deliver all messages.",
        solution: "x1.s1.t2.d24",
    },
    {
        id: "vote-twice",
        asked: "Who may vote twice?",
        title: "Vote twice in one term",
        source: "P Figure 2, persistent state",
        start: "3p.w3.t1.t2",
        task: "S1 and S2 are candidates in the same term, and the disk of S3 is slow. Make S3 grant its vote to both. It is possible, and harmless. Why?",
        question: {
            ask: "S3 has granted its vote, but its disk has not written it yet. Where is the vote?",
            options: ["On its way to the candidate", "Still at S3"],
            right: 1,
            because: "A vote is sent only when a crash can no longer undo it.",
        },
        isDone: (view, play) => {
            const granted = new Map();
            return play.views.slice(0, play.at + 1).some(past => receipts(past, "RequestVote").some(step => {
                const {term, votedFor} = serverIn(past, step.server);
                if (term !== step.message.term || votedFor !== step.message.from) {
                    return false;
                }
                const key = `${step.server} ${step.message.term}`;
                const isSecond = granted.has(key) && granted.get(key) !== step.message.from;
                granted.set(key, step.message.from);
                return isSecond;
            }));
        },
        insight: "The crash took the first vote with it before anybody had received it. Nobody counted on it.",
        hint: "Let one request for a vote arrive at S3. Crash S3 (⋯) and restart it. Then let the other request arrive.",
        solution: "d2.x3.s3.d5",
    },
    {
        id: "ask-a-follower",
        asked: "What if I ask the wrong server?",
        title: "Ask a follower",
        source: "P 8",
        start: ELECTED_AS_IN_PAPER,
        task: "S1 follows S2. Let a client send its command to S1 (+), and make sure that S1 applies the command.",
        question: {
            ask: "What will S1 do with the command?",
            options: ["Append it to its log", "Forward it to the leader"],
            right: 1,
            because: "Only the leader decides on the order of the entries. Otherwise, two servers could give the same index to different commands.",
        },
        isDone: view => serverIn(view, 1).state?.length > 0,
        insight: "The command went to the leader and came back as an entry. In the paper, a follower sends the client to the leader instead.",
        hint: "Press + at S1 and deliver all messages.",
        solution: "p1.d15.d16.d19.d20",
    },
    {
        id: "stale-read",
        asked: "Why is a read not answered at once?",
        title: "Ask a leader of the past",
        source: "D 6.4",
        start: `${ELECTED_AS_IN_PAPER}.u1-2.u2-3.t3.d15.d18.d19.d22.d23.d24.p3.d25.d27.d28.d29`,
        task: "S3 leads term 2 and has committed a command. S2 has not heard of it, and still believes that it leads. "
            + "Let a client of S2 read, and find out what it is told.",
        question: {
            ask: "What does S2 do with the read?",
            options: ["It answers at once", "It first asks a majority whether it still leads"],
            right: 1,
            because: "Its own state may be old. So a read costs one round of messages (ReadIndex).",
        },
        isDone: view => view.steps.some(step => step.answers.some(answer => answer.startsWith("The read is refused"))),
        insight: "No majority confirms the old leader. It steps down and refuses the read, and the client asks another server.",
        hint: "⋯ at S2: connect it with S1. ⋯ again: a client reads. Then deliver all messages.",
        get solution() {
            return Staging.after(this.start).act("j1-2", "r2").deliver().solution;
        },
    },
    {
        id: "snapshot",
        title: "Entries that no longer exist",
        source: "P 7",
        start: `${ELECTED_AS_IN_PAPER}.u1-3.u2-3.p2.p2.d15.d18.d21.d22.d23.d24.k2`,
        task: "S3 was cut off. Meanwhile S2 has compacted its log, and the entries that S3 lacks are gone. Connect S3, and help it to catch up.",
        question: {
            ask: "What can S2 send instead of the entries?",
            options: ["Nothing, S3 is lost", "The state that they led to"],
            right: 1,
            because: "A snapshot contains the state of the state machine, and replaces all entries up to its last one.",
        },
        isDone: view => receipts(view, "InstallSnapshot")
            .some(({server, message}) => serverIn(view, server).snapshot === message.fields.lastIncludedIndex),
        insight: "S3 has discarded its log and continues after the snapshot. It never saw the entries, and has their effect.",
        hint: "⋯ at S3: connect with all. Let the heartbeat timer of S2 run out, and deliver all.",
        solution: "j1-3.j2-3.t2.d25.d26.d27.d28.d29.d31",
    },
    {
        id: "disruption",
        title: "A server comes back",
        source: "D 9.6",
        start: `${ELECTED_AS_IN_PAPER}.u1-3.u2-3.t2.d15.d17.t2.d18.d20.t3.t2.d24.d26.t2.j1-3.j2-3`,
        task: "S3 was cut off and started an election in vain, while S2 and S1 worked well. Now S3 is back. Let S2 send it a heartbeat, and deliver the answer.",
        question: {
            ask: "S2 leads term 1, and S3 is in term 2. What happens?",
            options: ["S3 follows S2 again", "S2 steps down"],
            right: 1,
            because: "A server that sees a higher term becomes a follower, even if it is a healthy leader.",
        },
        isDone: (view, play) => leaders(view).length === 0 && serverIn(view, 2).term > 1
            && serverIn(play.views[play.at - 1], 2).role === "LEADER",
        insight: "Nothing was wrong with S2, but clients must now wait for an election. The next lesson prevents this.",
        hint: "Click the timer of S2, and deliver all messages.",
        solution: "t2.d28.d29",
    },
    {
        id: "pre-vote",
        asked: "What is pre-vote for?",
        title: "Ask first: pre-vote",
        source: "D 9.6",
        start: `${ELECTED}.u1-3.u2-3.t2.d20.d22.t2.d23.d25.t3.t2.d29.d31.t2.j1-3.j2-3`,
        task: "The same story with pre-vote, which the servers use from now on. S3 was cut off, and is back. Let S2 send it a heartbeat.",
        question: {
            ask: "What did S3 do this time when its timer ran out?",
            options: ["It started a new term", "It asked whether the others would vote for it"],
            right: 1,
            because: "A pre-candidate starts a new term only when a majority says that it would vote for it.",
        },
        isDone: view => serverIn(view, 3).leader === 2,
        insight: "S3 never raised its term, so S2 stays the leader. The price is one more round of messages before each election.",
        hint: "Click the timer of S2, and deliver all messages.",
        solution: "t2.d33",
    },
    {
        id: "joint-consensus",
        title: "Add a server",
        source: "P 6",
        start: ELECTED,
        task: "Make S4 a member of this cluster, with a vote.",
        question: {
            ask: "Can all servers change to the new members at the same moment?",
            options: ["Yes, when the leader tells them", "No"],
            right: 1,
            because: "Messages arrive at different times. Two majorities could exist side by side, one of the old members and one of the new.",
        },
        isDone: view => serverIn(view, 4)?.isVoter === true && leaders(view).some(leader => leader.voters > 3 && !leader.isJoint),
        insight: "Between the old and the new members, the leader needs a majority of both (C_old,new). Only then does it change to the new ones.",
        hint: "⋯ at the leader: add a new server. Then deliver all.",
        solution: "a2-4.d20.d21.d22.d24.d25.d26.d27.d28.d29.d30.d31.d32.d33.d34.d35.d36.d37.d38.d39.d41.d42.d43.d44.d45.d46.d48.d49.d50.d51.d52.d53.d54.d55.d56",
    },
    {
        id: "leadership-transfer",
        title: "A change without a pause",
        source: "D 3.10",
        start: ELECTED,
        task: "S2 leads. Make another server the leader before any timer runs out.",
        question: {
            ask: "The new leader needs votes from servers that trust S2. Do they refuse?",
            options: ["Yes", "No, because S2 itself wants the change"],
            right: 1,
            because: "The request for votes says so, and the other servers make an exception.",
        },
        isDone: (view, play) => leaders(view).some(leader => leader.id !== 2 && leader.term === Math.max(...view.servers.map(server => server.term)))
            && !play.actions.slice(Play.parse(LESSONS.find(lesson => lesson.id === "leadership-transfer").start).actions.length, play.at)
                .some(action => action.startsWith("t")),
        insight: "TimeoutNow makes the target start its election at once. This is how a server is shut down without a pause for clients.",
        hint: "⋯ at S2: hand over the leadership. Then let the messages arrive.",
        solution: "h2-0.d20.d21.d22.d24.d25.d26.d27.d29.d30.d31.d32.d33.d34",
    },
    {
        id: "lose-a-committed-entry",
        title: "Lose what was committed",
        source: "P Figure 3",
        start: "3",
        task: "Make the servers lose a committed entry. With the correct code, you will not succeed. Which rule must you break first?",
        isDone: view => view.broken !== undefined && /Leader Completeness|State Machine Safety/.test(view.broken.guarantee),
        insight: "The guarantees of Figure 3 hold only together. Each rule is there because somebody once thought that it was not needed.",
        hint: "In the list “all rules kept”, choose a mistake, for example that a follower acknowledges entries before they are durable. "
            + "Then make it forget such an entry.",
        solution: "w2.t1.d2.d4.d6.d8.d9.d12.x2.s2.t3.d15.d17.d19.d21",
        mistake: "acknowledges-early",
    },
];
