// Raftnode is one server of a key-value store that is replicated with Raft, for the workload lin-kv.
//
// This file connects the server to the tester. It is the only one that reads a clock or draws a seed, and everything
// runs on one goroutine, so the same input always gives the same output.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"io"
	"log"
	"math/rand"
	"os"
	"strconv"
	"time"
)

// millis is a time since the start of the run, or a duration.
type millis int64

const tickInterval millis = 25

type message struct {
	Src  string          `json:"src"`
	Dest string          `json:"dest"`
	Body json.RawMessage `json:"body"`
}

// header has the fields that all bodies share.
type header struct {
	Type  string `json:"type"`
	MsgID int    `json:"msg_id"`
}

type object map[string]any

// node is what the server knows about the world: its name, its peers, the time, and a way to send.
type node struct {
	id     string
	peers  []string
	now    millis
	random *rand.Rand
	out    *bufio.Writer
}

func (n *node) send(dest string, body any) {
	check(json.NewEncoder(n.out).Encode(object{"src": n.id, "dest": dest, "body": body}))
}

func (n *node) reply(dest string, msgID int, body object) {
	body["in_reply_to"] = msgID
	n.send(dest, body)
}

func main() {
	ownTimers := flag.Bool("own-timers", false, "use the system's clock even if the tester offers ticks")
	flag.Parse()
	ticks := os.Getenv("JEPSEN_LITE_TICKS") == "1" && !*ownTimers
	seed, err := strconv.ParseInt(os.Getenv("JEPSEN_LITE_SEED"), 10, 64)
	if err != nil || !ticks {
		seed = time.Now().UnixNano()
	}
	n := &node{random: rand.New(rand.NewSource(seed)), out: bufio.NewWriter(os.Stdout)}
	input := json.NewDecoder(os.Stdin)

	first, ok := read(input)
	if !ok {
		return
	}
	setup := decode[struct {
		header
		NodeID  string   `json:"node_id"`
		NodeIDs []string `json:"node_ids"`
	}](first)
	n.id = setup.NodeID
	for _, id := range setup.NodeIDs {
		if id != n.id {
			n.peers = append(n.peers, id)
		}
	}
	s := newServer(n)
	if ticks {
		n.reply(first.Src, setup.MsgID, object{"type": "init_ok", "tick_ms": tickInterval})
		runWithTicks(n, s, input)
	} else {
		n.reply(first.Src, setup.MsgID, object{"type": "init_ok"})
		runWithOwnTimers(n, s, input)
	}
}

// runWithTicks takes the time from the tester.
func runWithTicks(n *node, s *server, input *json.Decoder) {
	for {
		check(n.out.Flush())
		m, ok := read(input)
		if !ok {
			return
		}
		if m.Src != "clock" {
			s.receive(m)
			continue
		}
		tick := decode[struct {
			header
			Now millis `json:"now"`
		}](m)
		n.now = tick.Now
		s.tick()
		n.reply(m.Src, tick.MsgID, object{"type": "tick_ok"})
	}
}

// runWithOwnTimers takes the time from the system.
func runWithOwnTimers(n *node, s *server, input *json.Decoder) {
	messages := make(chan message)
	go func() {
		defer close(messages)
		for m, ok := read(input); ok; m, ok = read(input) {
			messages <- m
		}
	}()
	start := time.Now()
	ticker := time.NewTicker(time.Duration(tickInterval) * time.Millisecond)
	for {
		check(n.out.Flush())
		select {
		case m, ok := <-messages:
			if !ok {
				return
			}
			s.receive(m)
		case <-ticker.C:
		}
		n.now = millis(time.Since(start).Milliseconds())
		s.tick()
	}
}

// read returns false at the end of the input.
func read(input *json.Decoder) (message, bool) {
	var m message
	err := input.Decode(&m)
	if err == io.EOF {
		return m, false
	}
	check(err)
	return m, true
}

func decode[T any](m message) T {
	var body T
	check(json.Unmarshal(m.Body, &body))
	return body
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
