// Differential sends the same seeded requests to etcd and to kv-server, and compares every answer, across kills and restores.
// It exits with 1 if an answer differs, and with 2 if it could not finish.
package main

import (
	"context"
	"flag"
	"fmt"
	"math/rand"
	"sync"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"raftkv/benchmarks/servers"
)

var (
	seed   = flag.Int64("seed", 1, "decides all requests but those of the concurrent counter")
	steps  = flag.Int("steps", 4000, "number of steps")
	keys   = flag.Int("keys", 30000, "keys to load first")
	large  = flag.Bool("large", true, "grow beyond 128 MiB after a third of the steps, so that values are separated")
	strict = flag.Bool("strict", false, "also ask and compare what is known to differ (see kv-server/docs/etcd-differences.md)")
	port   = flag.Int("port", 18400, "the first of four ports")

	big                 = grpc.MaxCallRecvMsgSize(1 << 30)
	revision, compacted atomic.Int64
	ballast             atomic.Bool
	running             sync.Mutex // held while servers restart
	tally               sync.Mutex
	asked, differing    = map[string]int{}, map[string]int{}
	step                int
)

func main() {
	flag.Parse()
	if *steps < 1 || flag.NArg() > 0 {
		servers.Exit(2, "differential takes only flags, and -steps must be at least 1")
	}
	servers.Init(*port)
	servers.OnBoth(func(_ int, s *servers.Server) { s.Start() })
	g := gen{rand.New(rand.NewSource(*seed))}
	for range max(1, *keys/1000) {
		g.load(8)
	}
	go countMeanwhile(gen{rand.New(rand.NewSource(-*seed))})
	for step = 1; step <= *steps; step++ {
		g.step()
		switch third := *steps / 3; {
		case step == third && *large:
			ballast.Store(true)
			for i := range 135 {
				value := make([]byte, 1<<20)
				g.Read(value)
				put(&pb.PutRequest{Key: fmt.Appendf(nil, "\x00\x00ballast%d", i), Value: value})
			}
		case step == third+40, step == *steps*5/6:
			restart(false)
		case step == 2*third:
			restart(true)
			remove(&pb.DeleteRangeRequest{Key: []byte("\x00\x00b"), RangeEnd: []byte("\x00\x00c")})
			hash(0)
			if *large {
				compact(revision.Load(), false)
			}
			ballast.Store(false)
		}
	}
	hash(0)
	read("range", &pb.RangeRequest{Key: []byte{0}, RangeEnd: []byte{0}})
	running.Lock()
	fmt.Println("compared:", asked, "migrated:", servers.Both[1].Logged("separate values has finished"), "errors logged:", servers.Both[1].Logged("ERROR"))
	if len(differing) > 0 {
		servers.Exit(1, "FAILED: seed", *seed, "differing answers:", differing)
	}
	servers.Exit(0, "OK: seed", *seed, "all answers are equal")
}

var ctx = context.Background()

func must[T any](value T, err error) T {
	servers.Check(err)
	return value
}
