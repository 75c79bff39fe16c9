// Registers on hashicorp/raft. Arguments: name, directory, HTTP port, and name=address of all servers.
// The variable BUG puts in a model-written mistake: stale-read or early-ack.
package main

import (
	"encoding/json"
	"errors"
	"io"
	"log"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	boltdb "github.com/hashicorp/raft-boltdb/v2"
)

type registers struct {
	sync.Mutex
	values map[string]string
}

// execute returns the value of a read, "" for a write, or an error if nothing has changed.
func (r *registers) execute(command string) any {
	r.Lock()
	defer r.Unlock()
	words := strings.Fields(command)
	switch {
	case len(words) == 2 && words[0] == "read":
		return r.values[words[1]]
	case len(words) == 3 && words[0] == "write", len(words) == 4 && words[0] == "cas" && r.values[words[1]] == words[2]:
		r.values[words[1]] = words[len(words)-1]
		return ""
	}
	return errors.New("another value")
}

func (r *registers) Apply(entry *raft.Log) any { return r.execute(string(entry.Data)) }

func (r *registers) Snapshot() (raft.FSMSnapshot, error) {
	r.Lock()
	defer r.Unlock()
	data, err := json.Marshal(r.values)
	return snapshot(data), err
}

func (r *registers) Restore(data io.ReadCloser) error {
	r.Lock()
	defer r.Unlock()
	r.values = map[string]string{}
	return json.NewDecoder(data).Decode(&r.values)
}

type snapshot []byte

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		return errors.Join(err, sink.Cancel())
	}
	return sink.Close()
}

func (snapshot) Release() {}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

// answer returns 200 if the command took effect, 409 if it certainly did not, and otherwise 500.
func answer(node *raft.Raft, state *registers, command string) (int, string) {
	var result any
	switch bug := os.Getenv("BUG"); {
	case node.State() != raft.Leader:
		return 409, "not the leader"
	case command == "leader":
		return 200, ""
	case bug == "stale-read" && strings.HasPrefix(command, "read"):
		result = state.execute(command) // without asking whether this server still leads
	case bug == "early-ack" && strings.HasPrefix(command, "write"):
		node.Apply([]byte(command), time.Second) // without waiting for the commit
		return 200, ""
	default:
		applied := node.Apply([]byte(command), time.Second)
		if err := applied.Error(); err != nil {
			return 500, err.Error()
		}
		result = applied.Response()
	}
	if err, isRefused := result.(error); isRefused {
		return 409, err.Error()
	}
	return 200, result.(string)
}

func main() {
	name, directory, port, peers := os.Args[1], os.Args[2], os.Args[3], os.Args[4]
	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(name)
	config.LogLevel = "INFO"
	config.SnapshotInterval, config.SnapshotThreshold, config.TrailingLogs = 3*time.Second, 200, 100
	var members raft.Configuration
	var transport raft.Transport
	for _, peer := range strings.Split(peers, ",") {
		id, address, _ := strings.Cut(peer, "=")
		members.Servers = append(members.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(address)})
		if id == name {
			transport = must(raft.NewTCPTransport(address, nil, 3, 2*time.Second, os.Stderr))
		}
	}
	store := must(boltdb.NewBoltStore(filepath.Join(directory, "raft.db")))
	snapshots := must(raft.NewFileSnapshotStore(directory, 2, os.Stderr))
	state := &registers{values: map[string]string{}}
	node := must(raft.NewRaft(config, state, store, store, snapshots, transport))
	if err := node.BootstrapCluster(members).Error(); err != nil && !errors.Is(err, raft.ErrCantBootstrap) {
		log.Fatal(err)
	}
	log.Print("serving")
	log.Fatal(http.ListenAndServe(":"+port, http.HandlerFunc(func(response http.ResponseWriter, request *http.Request) {
		command, err := io.ReadAll(request.Body)
		if err != nil {
			return
		}
		status, text := answer(node, state, string(command))
		response.WriteHeader(status)
		io.WriteString(response, text)
	})))
}
