package main

import (
	"fmt"
	"slices"
)

// Shorter than the second for which clients wait.
const requestTimeout millis = 800

// Error codes of the protocol. All but timeout promise that the request has had no effect and never will.
const (
	timeout                = 0
	notSupported           = 10
	temporarilyUnavailable = 11
	keyDoesNotExist        = 20
	preconditionFailed     = 22
)

// command is the request of a client, with an id that no other command in the cluster has.
type command struct {
	ID    string `json:"id"`
	Type  string `json:"type"`
	Key   int    `json:"key"`
	Value int    `json:"value,omitempty"`
	From  int    `json:"from,omitempty"`
	To    int    `json:"to,omitempty"`
}

// forward carries a command to the leader.
type forward struct {
	Type    string  `json:"type"`
	Command command `json:"command"`
}

type waitingRequest struct {
	commandID string
	client    string
	msgID     int
	deadline  millis
}

// server is the key-value store. It hands each request to the leader, and answers when it applies the request from its
// own log. Reads take this way too: a leader may have been replaced without knowing it, so its values may be stale.
type server struct {
	raft     *raft
	requests int              // Since this start.
	waiting  []waitingRequest // Oldest first.

	// The state machine. After a restart, it is rebuilt from the log.
	applied  int
	values   map[int]int
	executed map[string]bool
}

func newServer(n *node) *server {
	return &server{
		raft:     &raft{node: n, storage: openStorage(n.id + ".jsonl")},
		values:   map[int]int{},
		executed: map[string]bool{},
	}
}

func (s *server) receive(m message) {
	switch h := decode[header](m); h.Type {
	case "read", "write", "cas":
		s.onRequest(m.Src, h.MsgID, decode[command](m))
	case "forward":
		s.raft.propose(decode[forward](m).Command)
	case "request_vote", "vote", "append", "append_result":
		s.raft.receive(m.Src, decode[rpc](m))
	default:
		s.raft.reply(m.Src, h.MsgID, failure(notSupported, "unknown type "+h.Type))
	}
	s.applyCommitted()
}

func (s *server) tick() {
	s.raft.tick()
	for len(s.waiting) > 0 && s.waiting[0].deadline <= s.raft.now {
		// The command may be in a log and be committed later, so its outcome is unknown.
		s.answer(s.waiting[0].commandID, failure(timeout, "not committed in time"))
	}
}

func (s *server) onRequest(client string, msgID int, c command) {
	r := s.raft
	if r.leaderID == "" {
		r.reply(client, msgID, failure(temporarilyUnavailable, "no leader is known"))
		return
	}
	// The counter begins again after a restart, while the log still has the commands of earlier starts.
	s.requests++
	c.ID = fmt.Sprintf("%s.%d.%d", r.id, r.starts, s.requests)
	s.waiting = append(s.waiting, waitingRequest{c.ID, client, msgID, r.now + requestTimeout})
	if r.role == leader {
		r.propose(c)
	} else {
		r.send(r.leaderID, forward{"forward", c})
	}
}

func (s *server) applyCommitted() {
	for s.applied < s.raft.commit {
		s.applied++
		// If the network repeats a forwarded command, the log has it twice.
		if c := s.raft.log[s.applied].Command; !s.executed[c.ID] {
			s.executed[c.ID] = true
			s.answer(c.ID, s.execute(c))
		}
	}
}

func (s *server) execute(c command) object {
	value, exists := s.values[c.Key]
	switch {
	case c.Type == "write":
		s.values[c.Key] = c.Value
		return object{"type": "write_ok"}
	case !exists:
		return failure(keyDoesNotExist, "no such key")
	case c.Type == "read":
		return object{"type": "read_ok", "value": value}
	case value != c.From:
		return failure(preconditionFailed, fmt.Sprintf("the value is %d", value))
	default:
		s.values[c.Key] = c.To
		return object{"type": "cas_ok"}
	}
}

// answer sends the result if a client of this server is waiting for it.
func (s *server) answer(commandID string, result object) {
	if i := slices.IndexFunc(s.waiting, func(w waitingRequest) bool { return w.commandID == commandID }); i >= 0 {
		s.raft.reply(s.waiting[i].client, s.waiting[i].msgID, result)
		s.waiting = slices.Delete(s.waiting, i, i+1)
	}
}

func failure(code int, text string) object {
	return object{"type": "error", "code": code, "text": text}
}
