// Records the steps of your own Raft, in the format of raft-core/docs/recordings.md.
package main

import (
	"encoding/json"
	"os"
	"time"
)

type Fields = map[string]any

// Message describes the arguments or the reply of an RPC. end is "to" or "from".
func Message(kind, end string, peer, body any) Fields {
	message := Fields{"type": kind, end: peer}
	must(0, json.Unmarshal(must(json.Marshal(body)), &message))
	return message
}

// Record appends one step to a file. Call it while you hold the server's lock.
func Record(path string, state, received Fields, sent ...Fields) {
	state["now"], state["received"], state["sent"] = time.Now().UnixNano(), received, sent
	file := must(os.OpenFile(path, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644))
	defer file.Close()
	must(file.Write(append(must(json.Marshal(state)), '\n')))
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}
