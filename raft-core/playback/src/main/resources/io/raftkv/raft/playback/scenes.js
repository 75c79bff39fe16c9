const leads = id => view => leaders(view).some(leader => leader.id === id && leader.running);
const leadsTerm = (id, term) => view => leads(id)(view) && serverIn(view, id).term === term;
const commits = (id, index) => view => serverIn(view, id).commitIndex >= index;
const stores = (id, index, term) => view => hasEntry(serverIn(view, id), {index, term});
const isRepaired = id => view => stores(id, 11, 8)(view) && !view.messages.some(involves(id));
const isBroken = view => view.broken !== undefined;

/**
 * The scenes of the book's replays, by the ids of their lessons. A scene is its end and its text. The end is a part of a step's
 * title, or a condition; the first moment after the previous scene that fits is meant. A text uses only words that the book
 * has explained by then.
 */
const SCENES = {
    "healthy-cluster": [
        ["The timer of S1", "S1 has waited for a leader, and heard from none. So it becomes a candidate, and asks the other servers for their votes."],
        [leads(1), "S1 has its own vote and the vote of S2. Two of three are a majority, so S1 is the leader. It tells the others with heartbeats."],
        ["c1's write", "The client c1 asks the leader to set x to 1. S1 appends this command to its log, and sends the entry to both followers. The client must wait."],
        ["S3 receives from S1", "Both followers have copied the entry, and send a confirmation (✓). The entry is only outlined: no server knows yet that it is safe."],
        [commits(1, 1), "One confirmation is enough, because S1 and S2 are a majority. The entry is committed, and has a solid colour. S1 applies it, and answers “done”."],
        [commits(3, 1), "The next heartbeat tells the followers that the entry is committed. They apply it, too. Now x is 1 on all three servers."],
        ["S1 crashes", "The leader crashes, so its heartbeats stop. For a short time, the cluster cannot answer clients."],
        [leads(2), "S2 is the first to miss the heartbeats. It asks for votes, S3 agrees, and S2 is the new leader."],
        [commits(2, 2), "The client c2 reads x. The read goes through the log, too, as the entry “x?”. The answer is 1: the write has survived the crash."],
    ],
    "problem-1": [
        ["The timer of S3", "S1 and S3 stop waiting at almost the same time. Both become candidates, and both ask for votes."],
        ["S2 receives from S3", "S2 votes for S1. Then the request of S3 arrives, and S2 votes for S3, too. This is the mistake."],
        [leads(3), "Each candidate counts its own vote and the vote of S2. Each has a majority, so there are two leaders."],
        [commits(1, 1), "S3 is cut off (red lines). The client c1 writes x=1 at S1. S2 confirms the entry, and the client hears “done”."],
        [commits(3, 1), "Now S1 is cut off instead. The client c2 reads x at the other leader, S3. S2 takes that entry for the one that it already has, and confirms it. So S3 wrongly commits it."],
        [isBroken, "c1 was told that x is stored, but c2 is told that x does not exist. The two leaders have written two different logs."],
    ],
    "problem-2": [
        [leads(1), "S1 is elected in term 1."],
        [leads(2), "S1 is cut off. The other two servers elect S2 in term 2. No message can tell S1, so it still believes that it leads."],
        [commits(2, 1), "S2 and S3 are a majority. They commit x=1, and the client c1 hears “done”."],
        ["c2's write", "The network changes: S1 can reach S3 again. The old leader accepts y=2 from a client, and sends it to S3 as entry 1."],
        ["S3 receives from S1", "The message is from term 1, and S3 is in term 2. S3 obeys anyway, and stores y=2 in the place of x=1. This is the mistake."],
        [leads(3), "S2, which has the last copy of x=1, is cut off. The other two servers elect S3."],
        [isBroken, "The client c3 reads x, and is told that x does not exist. A leader of the past has destroyed a committed write."],
    ],
    "problem-3": [
        [leads(1), "S1 is elected in term 1."],
        ["c1's write", "S1 appends x=1, and answers “done” at once. This is the mistake: the copies for the followers are still on their way."],
        ["S1 crashes", "S1 crashes, and the network loses both messages. The only copy of the entry is on a server that is down."],
        [leads(2), "S2 is elected in term 2. Neither S2 nor S3 has ever heard of x=1."],
        [isBroken, "The client c2 reads x, and is told that x does not exist. A single crash has lost a write that c1 relies on."],
    ],
    "problem-4": [
        [leads(1), "S1 is elected in term 1."],
        [commits(1, 1), "S3 is cut off. S1 and S2 commit x=1 without it, and the client c1 hears “done”."],
        ["The timer of S3", "S1 crashes, and S3 is connected again. The timer of S3 runs out first, so the server with the empty log asks for votes."],
        [leads(3), "S2 has the committed entry, and votes for a candidate that lacks it. This is the mistake. S3 leads term 2."],
        [stores(2, 1, 2), "The client c2 reads x. S3 puts the read at index 1. To follow its leader, S2 must replace x=1 by that entry."],
        [isBroken, "c2 is told that x does not exist. A majority had stored the write, but the new leader was not part of that majority."],
    ],
    "problem-5": [
        ["c1's write", "S1 leads term 1, and is cut off. It appends x=1, but the entry reaches no other server. The client c1 waits."],
        ["c2's write", "S3 is elected in term 2, and is cut off, too. It appends y=2. Now two different entries have index 1, and neither is committed."],
        [leadsTerm(1, 3), "S1 can reach S2 again. It learns of term 2, steps down, and wins term 3 with the vote of S2."],
        [stores(2, 1, 1), "S1 repairs the log of S2. Now x=1 is on two of three servers. It is still an entry of term 1."],
        [commits(1, 1), "S1 counts two copies, treats the old entry as committed, and answers “done”. This is the mistake."],
        [leadsTerm(3, 4), "S1 crashes, and S3 returns. The log of S3 ends in term 2, and that of S2 in term 1. So S2 votes for S3, exactly as chapter 4 demands."],
        [stores(2, 1, 2), "S3 repairs the log of S2: y=2 replaces x=1."],
        [isBroken, "The client c3 reads x, and is told that x does not exist. A majority had stored the write, and it is lost all the same."],
    ],
    "problem-6": [
        [leads(1), "S1 is elected in term 1."],
        [commits(1, 1), "S3 is cut off. S1 and S2 commit x=1, and the client c1 hears “done”."],
        ["S2 crashes", "The power fails for S1 and S2. Now everything depends on what they find when they start again."],
        ["S2 receives from S3", "S2 starts again without its log. This is the mistake. S3 asks for a vote, and S2 agrees, because both logs are empty."],
        [leads(3), "S3 leads term 2. Its majority shares S2 with the majority that stored x=1, but S2 has forgotten the entry."],
        [isBroken, "The client c2 reads x, and is told that x does not exist. The confirmation of S2 was a promise, and the crash has broken it."],
    ],
    "problem-7": [
        [commits(1, 1), "S1 is elected, and commits x=1."],
        [leads(2), "S1 is cut off. S2 is elected in term 2, while S1 still believes that it leads."],
        [commits(2, 2), "S2 commits x=2, and the client c2 hears “done”. From this moment on, every read must return 2."],
        [isBroken, "The client c3 asks S1, which looks into its own map and answers 1. This is the mistake. No log is damaged, but the answer is out of date."],
    ],
    "problem-8": [
        [leads(1), "S3 is down for the whole run. S1 is elected in term 1."],
        [commits(1, 4), "Clients write x five times. Four entries are committed so far, and the log keeps growing."],
        [commits(1, 5), "S1 has applied all five entries, and discards them (striped). It does not keep the value of x on its disk. This is the mistake."],
        [leadsTerm(1, 2), "S1 crashes, starts again, and is elected again. The value of x was only in its memory, and it has no entries left from which it could rebuild it."],
        [isBroken, "A client reads x, and is told that x does not exist. All five writes were committed, but their effect was only in the memory of S1."],
    ],
    "adding-a-server-the-wrong-way": [
        [leads(1), "A partition separates S1 and S2 from the others. S1 gets the vote of S2. Two votes are a majority of the old three servers, so S1 leads term 1."],
        [leads(3), "S3 gets the votes of S4 and S5, a majority of the new five. No server has voted twice, and yet term 1 has two leaders."],
    ],
    "first-election": [
        ["The timer of S2", "The election timer of S2 has run out. S2 starts term 1 as a candidate, votes for itself, and sends RequestVote to the others."],
        ["S1 receives", "S1 sees a higher term, and adopts it. It has not voted in term 1, so it grants its vote."],
        [leads(2), "With its own vote, S2 has two of three. It becomes the leader without waiting for S3, and sends heartbeats."],
        [view => serverIn(view, 3).leader === 2, "The heartbeats tell S1 and S3 who leads term 1. Each heartbeat restarts their timers, so they start no election."],
    ],
    "two-leaders": [
        ["S2 and S3 is cut", "S2 leads term 1, and is cut off from both followers. Its heartbeats no longer arrive."],
        [leads(3), "S3 times out, and wins term 2 with the vote of S1. Now two servers believe that they lead, but in different terms."],
        ["A client sends S2", "S2 can reach S1 again. It accepts a command from a client, and sends the entry to S1, with term 1."],
        ["S1 receives from S2", "S1 is in term 2, so it refuses (✗). The reply carries term 2."],
        ["S2 receives from S1", "S2 sees the higher term, and steps down. No other server has stored its entry, and its client was never told “done”."],
    ],
    "normal-replication": [
        ["A client sends S2", "S2 appends the command “a” as entry 2, and sends it to both followers, with prevLogIndex 1. For both, nextIndex is still 2, and matchIndex 1."],
        ["S1 receives", "S1 has entry 1, so the request fits. S1 appends entry 2, and confirms it. It does not know yet whether the entry is committed."],
        [commits(2, 2), "The reply raises matchIndex of S1 to 2, and nextIndex to 3. S1 and S2 are a majority, so S2 commits and applies the entry. It has not waited for S3."],
        [commits(1, 2), "The next AppendEntries carries leaderCommit 2. S1 raises its commitIndex, and applies the entry."],
        [commits(3, 2), "The messages to S3 arrive at last. S3 stores the entry, and applies it. A slow follower has delayed no client."],
    ],
    "figure-7": [
        [view => serverIn(view, 7).term === 8, "All servers have compared logs. S4 refuses its vote, because its log is longer in the same term. S5 refuses, because its last term is higher."],
        [leads(1), "The other votes are enough. S1 leads term 8, appends entry 11, and offers it to every follower, after “index 10, term 6”."],
        [isRepaired(2), "S2 had no entry 10, and refused. S1 went back, and sent the missing entries."],
        [isRepaired(3), "S3 lacked everything after index 4, and is repaired in the same way. Nothing was deleted so far."],
        [isRepaired(4), "S4 had entry 10, so it accepted at once. Its own entry 11, of term 6, conflicted with the leader's, and was replaced."],
        [isRepaired(5), "S5 has lost both entries of term 7. Only S5 had them, so they were never committed."],
        [isRepaired(6), "S6 agreed with S1 only up to index 5. Its entries 6 and 7 had term 4 instead of 5, and were replaced."],
        [isRepaired(7), "S7 agreed only up to index 3, and has lost eight entries. All logs are equal now, and the leader has deleted nothing from its own."],
    ],
    "figure-8": [
        ["S1 crashes", "S1 crashes. Its entry of term 2 stays on S2 and S3. Its entry of term 4 has reached no other server."],
        ["S4 receives from S5: RequestVote", "S5 asks for votes. Its log ends in term 3, and the logs of S2, S3 and S4 end in term 2 or 1. So all three vote for it."],
        [leads(5), "S5 leads term 5, although it lacks an entry that a majority stores. It appends a no-op at index 3."],
        [stores(4, 2, 3), "S5 repairs the logs: its entry of term 3 replaces the entry of term 2. That is harmless only because S1 never committed that entry."],
        [commits(5, 3), "S5 does not commit index 2 by counting copies either. It waits until a majority has its entry of term 5, and then commits both."],
    ],
    "what-a-crash-erases": [
        ["S1 crashes", "S1 crashes. Its memory is gone. Its disk still has its term, its vote and its log."],
        ["S1 starts again", "S1 starts as a follower. Its entries are only outlined, because it no longer knows that they are committed. It has applied nothing."],
        [commits(1, 2), "A heartbeat brings leaderCommit 2. S1 applies its log again from the beginning, and has the same state as before the crash."],
    ],
    "stale-read": [
        ["wants to read", "S2 can reach S1 again, and a client wants to read. S2 does not answer from its old state. It first sends heartbeats, to prove that it still leads."],
        ["S1 receives from S2", "S1 is in term 2, and refuses the heartbeat of term 1. S3 would do the same, so S2 cannot get a majority."],
        ["S2 receives from S1", "S2 steps down, and refuses the read. The client will ask another server, and will never see the old state."],
    ],
    "snapshot": [
        ["S3 receives from S2", "S3 is connected again, and gets a heartbeat that names entry 3. S3 has no such entry, so it refuses."],
        ["S2 receives from S3", "S2 would now send entries 2 and 3, but it has discarded them. It sends its snapshot instead."],
        ["InstallSnapshot", "S3 replaces its log and its state by the snapshot. It has the effects of “a” and “b”, although it never saw these entries."],
        ["S2 receives from S3", "The reply raises matchIndex of S3 to 3. From entry 4 on, S3 gets ordinary AppendEntries again."],
    ],
    "joint-consensus": [
        ["is asked to add", "S4 starts with an empty log. Entry 2 adds it as a learner, which gets entries, but has no vote. S4 will know that when it has this entry."],
        [stores(4, 2, 1), "The old three servers commit entry 2, and S4 catches up with their log."],
        [stores(2, 3, 1), "S2 appends entry 3, the joint configuration, and uses it at once. Each decision now needs two of the old three servers, and three of the new four."],
        [commits(2, 3), "Both majorities have entry 3, so it is committed. Only now does S2 append entry 4, the new configuration."],
        [commits(2, 4), "A majority of the new four servers has committed entry 4, so the change is complete. S4 is a full member."],
    ],
};
