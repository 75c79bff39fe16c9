package worker

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"testing"
)

// startCluster starts new servers for a test, and returns a function that takes a command such as "isolate leader".
func startCluster(t *testing.T) func(string) string {
	process := exec.Command("cluster", "pipe")
	process.Stderr = os.Stderr
	commands, _ := process.StdinPipe()
	output, _ := process.StdoutPipe()
	if err := process.Start(); err != nil {
		t.Fatal(err)
	}
	answers := json.NewDecoder(output)
	ask := func(command string) string {
		var answer struct{ Result, Error string }
		fmt.Fprintln(commands, command)
		if err := answers.Decode(&answer); err != nil || answer.Error != "" {
			t.Fatal(command, err, answer.Error)
		}
		return answer.Result
	}
	t.Cleanup(func() { commands.Close(); process.Wait() })
	t.Cleanup(func() { t.Log("\n" + ask("events")) }) // shown if the test has failed
	return ask
}
