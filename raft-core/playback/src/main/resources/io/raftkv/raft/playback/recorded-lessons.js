/**
 * Lessons about logs on disk and snapshots. Whole servers play them, which a browser cannot run: each is a scenario of
 * raft-core/bin/scenario, recorded when this page was built. The scenario's texts are part of the recording.
 */
const RECORDED_LESSONS = [
    {
        id: "vote-survives-a-crash",
        title: "A vote on the disk",
        source: "P 5.2",
        question: {
            ask: "S3 votes in term 1, loses power and starts again. May it vote in term 1 once more?",
            options: ["Yes, the crash ended its promise", "No, so it must find the vote on its disk"],
            right: 1,
            because: "Two majorities of three share a server. If that server votes twice, a term can have two leaders.",
        },
    },
    {
        id: "bug-vote-not-forced",
        title: "A vote that the disk never had",
        source: "P Figure 2, persistent state",
        question: {
            ask: "The power fails before the disk has finished the write. What did the candidate receive?",
            options: ["The vote", "Nothing"],
            right: 1,
            because: "The vote waits until a crash can no longer undo it.",
        },
    },
    {
        id: "acknowledged-but-not-forced",
        title: "A disk that lies",
        source: "D 10.2.1",
        question: {
            ask: "S1 and S2 have the entry, and the client has its answer. When can the entry still be lost?",
            options: ["Never", "If a disk has lost what it reported as written"],
            right: 1,
            because: "An acknowledgement is worth as much as the disk behind it.",
        },
    },
    {
        id: "bug-force-error-ignored",
        title: "The disk reports an error, once",
        source: "P Figure 2, persistent state",
        question: {
            ask: "An fsync fails, and succeeds at the second attempt. Is the entry on the disk?",
            options: ["Yes", "Nobody can know"],
            right: 1,
            because: "After an error, an operating system may forget the data that it could not write. The second attempt then has nothing to do.",
        },
    },
    {
        id: "torn-log-tail-against-a-damaged-middle",
        title: "Which damage may be cut off?",
        source: "Logs on disk",
        question: {
            ask: "At its start, a server finds an entry that cannot be read. May it delete the entry and continue?",
            options: ["Always, the leader has a copy", "Only at the end of the log", "Never"],
            right: 1,
            because: "An incomplete entry at the end was never acknowledged. Everything before it was, and the leader counted on it.",
        },
    },
    {
        id: "bug-wiped-voter",
        title: "A voter without its log",
        source: "P Figure 2, persistent state",
        question: {
            ask: "The log of S2 was deleted by mistake. What should S2 do when it is started?",
            options: ["Begin with an empty log and catch up", "Refuse to start"],
            right: 1,
            because: "It could elect a leader that lacks a committed entry. It has to come back as a new member, without a vote until it has caught up.",
        },
    },
    {
        id: "snapshot-for-a-slow-follower",
        title: "A snapshot in pieces",
        source: "P 7",
        question: {
            ask: "A snapshot can be large. Does the leader stop sending heartbeats meanwhile?",
            options: ["Yes, one thing after the other", "No, the snapshot is sent in small pieces"],
            right: 1,
            because: "Without heartbeats, the followers would elect another leader.",
        },
    },
    {
        id: "crash-in-the-middle-of-a-snapshot-install",
        title: "Half a snapshot",
        source: "P 7",
        question: {
            ask: "S3 loses power when half of a snapshot has arrived. What does it find when it starts again?",
            options: ["Its old log and its old state", "Half of the new state"],
            right: 0,
            because: "The pieces are stored apart. A single write makes the snapshot valid, when all of them are on the disk.",
        },
    },
    {
        id: "bug-snapshot-not-forced",
        title: "The right name, and no content",
        source: "P 7",
        question: {
            ask: "A file is written, closed and renamed, and then the power fails. What can be on the disk?",
            options: ["The whole file, or none", "Also the new name with nothing in it"],
            right: 1,
            because: "The name can reach the disk before the content does, unless the content is fsynced first.",
        },
    },
    {
        id: "bug-log-snapshot-gap",
        title: "A gap between snapshot and log",
        source: "P 7",
        question: {
            ask: "The snapshot of S3 is lost, but the log after it is intact. Can S3 start?",
            options: ["Yes, with the log", "No"],
            right: 1,
            because: "Its state would lack everything before the log, and S3 has acknowledged all of that.",
        },
    },
    {
        id: "bug-uncommitted-config-in-snapshot",
        title: "Which members are in a snapshot?",
        source: "P 7",
        question: {
            ask: "The leader uses a new configuration that is not committed yet, and takes a snapshot. Which members does the snapshot name?",
            options: ["The latest ones", "Those as of its last entry"],
            right: 1,
            because: "The new configuration may still be deleted from the log, but nothing can delete it from a snapshot.",
        },
    },
    {
        id: "bug-config-after-remote-snapshot",
        title: "Entries after a snapshot",
        source: "P Figure 13",
        question: {
            ask: "S3 has entries up to 10 and receives a snapshot up to 8. Do entries 9 and 10 stay?",
            options: ["Yes, they are newer", "Only if S3 has the entry that the snapshot ends with"],
            right: 1,
            because: "An index alone says nothing about another server's log. Index and term together do.",
        },
    },
].map(lesson => ({
    ...lesson,
    isRecorded: true,
    task: "Answer first. Then watch the scenes.",
    isDone: (view, play) => play.recording !== null && play.isAtEnd,
}));

/**
 * The runs with which the book and its chapters begin. BookTest records the numbered problems from a Raft with one model-written
 * bug each.
 */
const PROBLEMS = [
    ["healthy-cluster", "A healthy cluster", "Three servers have just started. Their logs are empty, and none of them leads.", ["terms", "indexes"]],
    ["problem-1", "A server votes twice", "Three servers have just started. S2 will vote for every candidate that asks.", ["terms", "indexes"]],
    ["problem-2", "A follower obeys an old leader", "These servers vote correctly, but they obey any server that sends them entries.", ["indexes"]],
    ["problem-3", "A leader answers at once", "These leaders answer a client as soon as the command is in their own log.", ["indexes"]],
    ["problem-4", "A voter ignores the logs", "These servers vote for the first candidate that asks, whatever its log contains."],
    ["problem-5", "A leader counts copies of an old entry", "These servers follow every rule of chapters 1 to 4. Watch index 1 of the logs."],
    ["problem-6", "A server forgets its log", "These servers start with an empty log after a crash."],
    ["problem-7", "A leader reads without asking", "These leaders answer a read from their own map, without a log entry."],
    ["problem-8", "A restart loses the discarded entries", "These servers discard their entries when they have applied five of them.", ["snapshots"]],
    ["adding-a-server-the-wrong-way", "Two lists of members", "The cluster grows from three servers to five. S1 and S2 still use the old list. S3, S4 and S5 already use the new one.", ["logs", "indexes"]],
].map(([id, title, task, unexplained], chapter) => ({
    id,
    title,
    task,
    unexplained,
    source: chapter === 0 ? "introduction" : `chapter ${chapter}`,
    isRecorded: true,
    isDone: (view, play) => play.recording !== null && play.isAtEnd,
}));

LESSONS.push(...RECORDED_LESSONS, ...PROBLEMS);
