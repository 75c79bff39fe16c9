// Package servers runs one etcd, from the PATH, and one kv-server, from the checkout in the current directory.
package servers

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	v3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
)

// Server is a cluster of one member on the loopback interface.
type Server struct {
	Name    string
	Tool    string // restores a backup
	Dir     string
	Process *exec.Cmd
	Client  *v3.Client
	pb.KVClient
	pb.LeaseClient
	pb.MaintenanceClient

	program string
	port    int
	flags   []string
}

// Both has etcd first.
var Both []*Server

var (
	work   string
	ending sync.Mutex // never released by Exit, so that no server starts after it
)

// Init prepares both servers, on four ports from the given one. The program must end with Exit.
func Init(port int) {
	for offset := range 4 {
		// Otherwise the requests would go to somebody else's server.
		listener, err := net.Listen("tcp", fmt.Sprint("127.0.0.1:", port+offset))
		if err != nil {
			Exit(2, fmt.Sprint(err, "; choose another -port"))
		}
		listener.Close()
	}
	var err error
	work, err = os.MkdirTemp("", "raft-kv-")
	Check(err)
	Both = []*Server{
		{Name: "etcd", program: "etcd", Tool: "etcdutl", port: port, flags: []string{"--log-level=error"}},
		{Name: "kv-server", program: "kv-server/bin/kv-server", Tool: "kv-server/bin/kvutl", port: port + 2},
	}
	for _, s := range Both {
		s.Dir = filepath.Join(work, s.Name)
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, os.Interrupt, syscall.SIGTERM)
	go func() { Exit(2, <-stop) }()
}

// URL is for clients if the offset is 0, and for peers if it is 1.
func (s *Server) URL(offset int) string { return fmt.Sprint("http://127.0.0.1:", s.port+offset) }

// Identity returns the flags that a start and a restore have in common.
func (s *Server) Identity() []string {
	return []string{"--name=a", "--data-dir=" + s.Dir, "--initial-cluster=a=" + s.URL(1), "--initial-advertise-peer-urls=" + s.URL(1)}
}

// Start returns when the server answers, with new clients.
func (s *Server) Start(moreFlags ...string) {
	flags := append(s.Identity(), "--listen-client-urls="+s.URL(0), "--advertise-client-urls="+s.URL(0), "--listen-peer-urls="+s.URL(1))
	log, err := os.OpenFile(s.Dir+".log", os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	Check(err)
	defer log.Close()
	ending.Lock()
	s.Process = exec.Command(s.program, append(append(flags, s.flags...), moreFlags...)...)
	s.Process.Stdout, s.Process.Stderr = log, log
	err = s.Process.Start()
	ending.Unlock()
	Check(err)
	for end := time.Now().Add(5 * time.Minute); time.Now().Before(end); {
		s.Client, err = v3.New(v3.Config{Endpoints: []string{s.URL(0)}, Logger: zap.NewNop()})
		Check(err)
		short, cancel := context.WithTimeout(context.Background(), time.Second)
		_, err = s.Client.Get(short, "ready")
		cancel()
		if err == nil {
			c := s.Client.ActiveConnection()
			s.KVClient, s.LeaseClient, s.MaintenanceClient = pb.NewKVClient(c), pb.NewLeaseClient(c), pb.NewMaintenanceClient(c)
			return
		}
		s.Client.Close()
	}
	Exit(2, s.Name, "does not start:", s.log())
}

// Kill sends SIGKILL if the server runs, and waits for its end.
func (s *Server) Kill() {
	if p := s.Process; p != nil && p.Process != nil {
		p.Process.Kill()
		p.Wait()
	}
	if s.Client != nil {
		s.Client.Close()
	}
}

// Logged tells whether the output of any start contains the text.
func (s *Server) Logged(text string) bool { return strings.Contains(s.log(), text) }

func (s *Server) log() string {
	content, err := os.ReadFile(s.Dir + ".log")
	Check(err)
	return string(content)
}

// OnBoth does something for both servers at the same time, and waits.
func OnBoth(do func(i int, s *Server)) {
	var all sync.WaitGroup
	for i, s := range Both {
		all.Go(func() { do(i, s) })
	}
	all.Wait()
}

// Exit prints a last line, kills the servers and removes their data.
func Exit(code int, text ...any) {
	ending.Lock()
	fmt.Println(text...)
	for _, s := range Both {
		s.Kill()
	}
	os.RemoveAll(work)
	os.Exit(code)
}

// Check exits with 2 if there is an error.
func Check(err error) {
	if err != nil {
		Exit(2, "cannot continue:", err)
	}
}
