// An operator's commands for the example jepsen-lite/examples/systems/hashicorp-raft.
package main

import (
	"strings"

	"github.com/hashicorp/raft"
)

// operateOrAnswer serves "snapshot" and "transfer NAME", and leaves all other commands to the example.
func operateOrAnswer(node *raft.Raft, state *registers, command string) (int, string) {
	switch operation, name, _ := strings.Cut(command, " "); operation {
	case "snapshot":
		return outcome(node.Snapshot())
	case "transfer":
		for _, server := range node.GetConfiguration().Configuration().Servers {
			if string(server.ID) == name {
				return outcome(node.LeadershipTransferToServer(server.ID, server.Address))
			}
		}
		return 409, "no such server"
	}
	return answer(node, state, command)
}

func outcome(operation raft.Future) (int, string) {
	if err := operation.Error(); err != nil {
		return 500, err.Error()
	}
	return 200, ""
}
