// How a server's CPU time is measured, and the requests that the shapes share.

package main

import (
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	v3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sys/unix"
	"raftkv/benchmarks/servers"
)

// trial is one shape on one new server.
type trial struct {
	*v3.Client
	s      *servers.Server
	n      int
	report func(row string, value float64)
}

// cpu is the server's processor time in µs, without that of the JVM's compilers.
func (t *trial) cpu() float64 {
	pid := t.s.Process.Process.Pid
	var all unix.Timespec
	// The clock is that of clock_getcpuclockid(3). /proc has the time of a process only in hundredths of a second.
	servers.Check(unix.ClockGettime(int32(^pid<<3|2), &all))
	for _, task := range must(filepath.Glob(fmt.Sprint("/proc/", pid, "/task/*"))) {
		if name, _ := os.ReadFile(task + "/comm"); strings.Contains(string(name), "CompilerThre") {
			var nanos int64
			if stat, err := os.ReadFile(task + "/schedstat"); err == nil {
				must(fmt.Sscan(string(stat), &nanos))
				compilers.Store(task, nanos)
			}
		}
	}
	nanos := all.Nano()
	compilers.Range(func(task, ofTask any) bool {
		if strings.HasPrefix(task.(string), fmt.Sprint("/proc/", pid, "/")) {
			nanos -= ofTask.(int64)
		}
		return true
	})
	return float64(nanos) / 1e3
}

// compilers has the nanoseconds of each compiler thread by its directory in /proc, because the JVM ends those that are idle.
var compilers sync.Map

// settle waits for the work in the background.
func (t *trial) settle() {
	for range 200 {
		before := t.cpu()
		if time.Sleep(600 * time.Millisecond); t.cpu()-before <= 1e4 {
			return
		}
	}
}

func (t *trial) each(row string, op func()) { t.report(row, t.cost(op)) }

// cost repeats an operation for 0.2 s of processor time or for a second, after half as much for warming up. It returns the µs of one.
func (t *trial) cost(op func()) float64 {
	var perOp float64
	for _, budget := range []float64{1e5, 2e5} {
		before, done, end := t.cpu(), 0, time.Now().Add(time.Duration(5*budget)*time.Microsecond)
		for done == 0 || t.cpu()-before < budget && time.Now().Before(end) {
			for range 1 + done/3 {
				op()
				done++
			}
		}
		perOp = (t.cpu() - before) / float64(done)
	}
	return perOp
}

func (t *trial) once(row string, parts int, do func()) {
	before := t.cpu()
	do()
	t.settle()
	t.report(row, max(0, t.cpu()-before)/float64(parts))
}

func parallel(clients, count int, do func(i int)) {
	var next atomic.Int64
	var all sync.WaitGroup
	for range clients {
		all.Go(func() {
			for i := int(next.Add(1)); i <= count; i = int(next.Add(1)) {
				do(i - 1)
			}
		})
	}
	all.Wait()
}

func random(bytes int) string {
	value := make([]byte, bytes)
	rand.Read(value)
	return string(value)
}

func key(prefix string, i int) string { return fmt.Sprintf("%s%09d", prefix, i) }

// hundred puts the keys from 100*batch on.
func (t *trial) hundred(prefix string, batch, bytes int, options ...v3.OpOption) {
	var puts []v3.Op
	for i := range 100 {
		puts = append(puts, v3.OpPut(key(prefix, 100*batch+i), random(bytes), options...))
	}
	must(t.Txn(ctx).Then(puts...).Commit())
}

// compact compacts as Kubernetes and --auto-compaction-retention do.
func (t *trial) compact(options ...v3.CompactOption) {
	must(t.Compact(ctx, must(t.Put(ctx, "~", "")).Header.Revision, options...))
}

func (t *trial) get(key string, options ...v3.OpOption) func() {
	return func() { must(t.Get(ctx, key, options...)) }
}
