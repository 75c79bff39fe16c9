package main

import "log"

const (
	heartbeatInterval millis = 50
	electionTimeout   millis = 200 // The lower bound; each timeout is drawn from up to twice as much.
	entriesPerMessage        = 16
)

type role int

const (
	follower role = iota
	candidate
	leader
)

// rpc is a message between two servers. Any of them can be lost, repeated, or overtaken by a later one.
type rpc struct {
	Type string `json:"type"`
	Term int    `json:"term"`
	// request_vote: the candidate's last entry. append: the entry before Entries. append_result: the last entry that is
	// known to match if OK, and otherwise the entry that the leader should try next as the one before Entries.
	Index   int     `json:"index,omitempty"`
	LogTerm int     `json:"log_term,omitempty"`
	Entries []entry `json:"entries,omitempty"`
	Commit  int     `json:"commit,omitempty"`
	OK      bool    `json:"ok,omitempty"`
}

// raft is Figure 2 of the paper "In Search of an Understandable Consensus Algorithm". The members are fixed, and the
// log is never compacted.
type raft struct {
	*node
	*storage
	role     role
	leaderID string // Empty while the leader of this term is unknown.
	commit   int
	deadline millis // For a leader's next heartbeat or another server's next election; 0 restarts the election timer.

	votes map[string]bool // Of a candidate.
	next  map[string]int  // Of a leader: for each peer, the next entry to send.
	match map[string]int  // Of a leader: for each peer, the last entry that it is known to have.
}

func (r *raft) tick() {
	switch {
	case r.deadline == 0:
		r.deadline = r.now + electionTimeout + millis(r.random.Int63n(int64(electionTimeout)))
	case r.now < r.deadline:
	case r.role == leader:
		r.replicate()
	default:
		r.startElection()
	}
}

// restartElectionTimer leaves the new deadline to the tick that follows each message. Only a tick tells the time, and
// the last one may be long ago if this server was paused or has just started.
func (r *raft) restartElectionTimer() {
	r.deadline = 0
}

func (r *raft) receive(from string, m rpc) {
	if m.Term > r.term {
		if r.role == leader {
			r.restartElectionTimer()
		}
		r.saveVote(m.Term, "")
		r.role, r.leaderID = follower, ""
	}
	switch m.Type {
	case "request_vote":
		r.onRequestVote(from, m)
	case "vote":
		r.onVote(from, m)
	case "append":
		r.onAppend(from, m)
	case "append_result":
		r.onAppendResult(from, m)
	}
}

func (r *raft) isMajority(servers int) bool {
	return 2*servers > len(r.peers)+1
}

// Elections

func (r *raft) startElection() {
	r.saveVote(r.term+1, r.id)
	r.role, r.leaderID, r.votes = candidate, "", map[string]bool{}
	r.restartElectionTimer()
	for _, peer := range r.peers {
		r.send(peer, rpc{Type: "request_vote", Term: r.term, Index: r.lastIndex(), LogTerm: r.lastTerm()})
	}
	r.countVote(r.id)
}

func (r *raft) onRequestVote(from string, m rpc) {
	free := r.votedFor == "" || r.votedFor == from
	// Each majority includes a server with all committed entries, so a candidate that lacks one cannot win (5.4.1).
	upToDate := m.LogTerm > r.lastTerm() || m.LogTerm == r.lastTerm() && m.Index >= r.lastIndex()
	granted := m.Term == r.term && free && upToDate
	if granted {
		r.saveVote(r.term, from)
		r.restartElectionTimer()
	}
	r.send(from, rpc{Type: "vote", Term: r.term, OK: granted})
}

func (r *raft) onVote(from string, m rpc) {
	if r.role == candidate && m.Term == r.term && m.OK {
		r.countVote(from)
	}
}

func (r *raft) countVote(from string) {
	r.votes[from] = true
	if !r.isMajority(len(r.votes)) {
		return
	}
	log.Printf("%d ms: leader of term %d, with %d entries", r.now, r.term, r.lastIndex())
	r.role, r.leaderID = leader, r.id
	r.next, r.match = map[string]int{}, map[string]int{}
	for _, peer := range r.peers {
		r.next[peer] = r.lastIndex() + 1
	}
	r.replicate()
}

// Replication

// propose appends a command to the log of the leader. Any other server drops it.
func (r *raft) propose(c command) {
	if r.role == leader {
		r.saveEntries(r.lastIndex()+1, []entry{{r.term, c}})
		r.advanceCommit()
		r.replicate()
	}
}

func (r *raft) replicate() {
	r.deadline = r.now + heartbeatInterval
	// Not a loop over r.next, because the order of a map differs from run to run.
	for _, peer := range r.peers {
		r.sendEntries(peer)
	}
}

// sendEntries assumes that the entries arrive. If they do not, the peer rejects the next message.
func (r *raft) sendEntries(peer string) {
	before := r.next[peer] - 1
	r.next[peer] = min(before+entriesPerMessage, r.lastIndex()) + 1
	r.send(peer, rpc{
		Type:    "append",
		Term:    r.term,
		Index:   before,
		LogTerm: r.log[before].Term,
		Entries: r.log[before+1 : r.next[peer]],
		Commit:  r.commit,
	})
}

func (r *raft) onAppend(from string, m rpc) {
	if m.Term < r.term {
		r.send(from, rpc{Type: "append_result", Term: r.term})
		return
	}
	r.role, r.leaderID = follower, from
	r.restartElectionTimer()
	if m.Index > r.lastIndex() {
		r.send(from, rpc{Type: "append_result", Term: r.term, Index: r.lastIndex()})
		return
	}
	if r.log[m.Index].Term != m.LogTerm {
		r.send(from, rpc{Type: "append_result", Term: r.term, Index: r.beforeTermOf(m.Index)})
		return
	}
	// Only a conflict cuts the log. A late message must not remove entries that this server has acknowledged since.
	for i, e := range m.Entries {
		if index := m.Index + 1 + i; index > r.lastIndex() || r.log[index].Term != e.Term {
			r.saveEntries(index, m.Entries[i:])
			break
		}
	}
	// Entries after those of this message may still differ from the leader's.
	matched := m.Index + len(m.Entries)
	r.commit = max(r.commit, min(m.Commit, matched))
	r.send(from, rpc{Type: "append_result", Term: r.term, Index: matched, OK: true})
}

// beforeTermOf lets the leader skip a whole term of conflicting entries in one round trip.
func (r *raft) beforeTermOf(index int) int {
	term := r.log[index].Term
	for index > 0 && r.log[index].Term == term {
		index--
	}
	return index
}

func (r *raft) onAppendResult(from string, m rpc) {
	if r.role != leader || m.Term != r.term {
		return
	}
	if m.OK {
		r.match[from] = max(r.match[from], m.Index)
		if r.advanceCommit() {
			// Followers answer their own clients, so they need the news at once.
			r.replicate()
		}
	} else {
		r.next[from] = min(r.next[from], max(r.match[from], m.Index)+1)
	}
	if r.next[from] <= r.lastIndex() {
		r.sendEntries(from)
	}
}

// advanceCommit reports whether it has committed more entries.
func (r *raft) advanceCommit() bool {
	for index := r.lastIndex(); index > r.commit; index-- {
		copies := 1
		for _, peer := range r.peers {
			if r.match[peer] >= index {
				copies++
			}
		}
		// An entry of an earlier term can still be replaced, even if a majority has it (5.4.2 and Figure 8).
		if r.isMajority(copies) && r.log[index].Term == r.term {
			r.commit = index
			return true
		}
	}
	return false
}
