// The steps of a run, each on both servers.

package main

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"raftkv/benchmarks/servers"
)

func read(kind string, r *pb.RangeRequest) *pb.RangeResponse {
	a, _ := same(kind, r, func(s *servers.Server) (*pb.RangeResponse, error) {
		a, err := s.Range(ctx, r, big)
		tidyRange(r, a)
		return a, err
	})
	return a
}

func txn(kind string, t *pb.TxnRequest) {
	same(kind, t, func(s *servers.Server) (*pb.TxnResponse, error) {
		a, err := s.Txn(ctx, t, big)
		tidyTxn(t, a)
		return a, err
	})
}

func put(p *pb.PutRequest) {
	same("put", p, func(s *servers.Server) (*pb.PutResponse, error) { return s.Put(ctx, p) })
}

func remove(d *pb.DeleteRangeRequest) {
	same("delete", d, func(s *servers.Server) (*pb.DeleteRangeResponse, error) { return s.DeleteRange(ctx, d, big) })
}

func (g gen) load(batches int) {
	f, n, lease := g.Intn(families), g.Intn(perFamily), pick(g, 0, 0, g.lease())
	if lease != 0 {
		grant(lease)
	}
	for range batches {
		t := &pb.TxnRequest{}
		for range 125 {
			n++
			t.Success = append(t.Success, putOp(&pb.PutRequest{Key: keyOf(f, n%perFamily), Value: g.value(), Lease: lease}))
		}
		txn("load", t)
	}
}

// empty deletes thousands of keys in a row, creates a few of them again, and reads across them at the revisions in between.
func (g gen) empty() {
	f, first, count := pick(g, 0, 1, 3), g.Intn(perFamily/2), pick(g, 300, 3000, perFamily/2)
	from, to := keyOf(f, first), keyOf(f, first+count)
	if bytes.Compare(from, to) > 0 {
		from, to = to, from
	}
	revisions := []int64{0, revision.Load()}
	for round := range 5 {
		if round%3 == 0 {
			remove(&pb.DeleteRangeRequest{Key: from, RangeEnd: to})
		} else {
			again := &pb.TxnRequest{}
			for _, n := range g.Perm(count)[:pick(g, 1, 5, 100)] {
				again.Success = append(again.Success, putOp(&pb.PutRequest{Key: keyOf(f, first+n), Value: g.value()}))
			}
			txn("created again", again)
		}
		revisions = append(revisions, revision.Load())
		for range 6 { // a scan leaves what it has learned to the next one
			r := &pb.RangeRequest{Key: pick(g, from, keyOf(f, 0)), RangeEnd: pick(g, to, keyOf(f, perFamily-1)), Revision: pick(g, revisions...)}
			r.Limit, r.KeysOnly, r.CountOnly = pick[int64](g, 0, 1, 50), g.one(2), g.one(4)
			if g.one(4) {
				r.SortOrder = pb.RangeRequest_DESCEND
			}
			read("around deletions", r)
		}
	}
}

// rewrite gives some neighbors dozens of versions.
func (g gen) rewrite() {
	f, first := g.Intn(families), g.Intn(perFamily-40)
	for range 10 + g.Intn(30) {
		t := &pb.TxnRequest{}
		for n := range 40 {
			if !g.one(5) {
				t.Success = append(t.Success, putOp(&pb.PutRequest{Key: keyOf(f, first+n), Value: g.value()}))
			}
		}
		txn("rewrite", t)
	}
}

func grant(id int64) {
	same("grant", id, func(s *servers.Server) (*pb.LeaseGrantResponse, error) {
		return s.LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: id, TTL: 100000})
	})
}

// watch reads the history up to a last event that it causes itself.
func (g gen) watch() {
	w := &pb.WatchCreateRequest{StartRevision: g.revision(), PrevKv: g.one(2), Fragment: g.one(2)}
	w.Key, w.RangeEnd = g.interval(pick(g, 0, 300, 3000, 3000))
	if bytes.Compare(w.Key, w.RangeEnd) >= 0 {
		w.RangeEnd = nil
	}
	if w.StartRevision <= 0 {
		w.StartRevision = revision.Load()
	}
	put(&pb.PutRequest{Key: w.Key})
	if g.one(4) {
		w.Filters = append(w.Filters, pb.WatchCreateRequest_NODELETE)
	} else if g.one(3) {
		w.Filters = append(w.Filters, pb.WatchCreateRequest_NOPUT)
		remove(&pb.DeleteRangeRequest{Key: w.Key})
	}
	a, _ := same("watch", w, func(s *servers.Server) (*pb.WatchResponse, error) {
		limited, cancel := context.WithTimeout(ctx, 2*time.Minute)
		defer cancel()
		stream := must(pb.NewWatchClient(s.Client.ActiveConnection()).Watch(limited, big))
		stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: w}})
		all := &pb.WatchResponse{}
		for !all.Canceled && (len(all.Events) == 0 || all.Events[len(all.Events)-1].Kv.ModRevision < revision.Load()) {
			part, err := stream.Recv()
			if err != nil {
				return all, err
			}
			all.Events, all.Canceled, all.CompactRevision = append(all.Events, part.Events...), part.Canceled, part.CompactRevision
		}
		return all, nil
	})
	tally.Lock()
	asked["(events)"] += len(a.Events)
	tally.Unlock()
}

// compact is always physical in etcd, whose hash depends on how far it has come.
func compact(at int64, physical bool) {
	running.Lock()
	defer running.Unlock()
	if _, err := same("compact", at, func(s *servers.Server) (*pb.CompactionResponse, error) {
		return s.Compact(ctx, &pb.CompactionRequest{Revision: at, Physical: physical || s.Name == "etcd"})
	}); err == nil {
		compacted.Store(at)
	}
}

func hash(at int64) {
	put(&pb.PutRequest{Key: []byte("hashed")})
	if at <= compacted.Load() { // at the compacted revision: a documented difference
		at = 0
	}
	same("hashkv", at, func(s *servers.Server) (*pb.HashKVResponse, error) {
		return s.HashKV(ctx, &pb.HashKVRequest{Revision: at})
	})
}

// restart kills both servers. With swap, each comes back from the other's backup.
func restart(swap bool) {
	running.Lock()
	defer running.Unlock()
	servers.OnBoth(func(_ int, s *servers.Server) {
		if swap {
			file := must(os.Create(s.Dir + ".db"))
			must(io.Copy(file, must(s.Client.Snapshot(ctx))))
			file.Close()
		}
		s.Kill()
	})
	servers.OnBoth(func(i int, s *servers.Server) {
		if swap {
			os.RemoveAll(s.Dir)
			if out, err := exec.Command(s.Tool, append([]string{"snapshot", "restore", servers.Both[1-i].Dir + ".db", "--bump-revision=0"}, s.Identity()...)...).CombinedOutput(); err != nil {
				servers.Exit(1, "FAILED:", s.Name, "does not restore the other's backup:", string(out))
			}
		}
		s.Start()
	})
	asked[map[bool]string{false: "(kills)", true: "(swaps)"}[swap]]++
	fmt.Println("step", step, "restarted, swap:", swap, "keys:", read("range", &pb.RangeRequest{Key: []byte{0}, RangeEnd: []byte{0}, CountOnly: true}).GetCount())
	hash(0)
}

// countMeanwhile counts at past revisions while the main loop writes.
func countMeanwhile(g gen) {
	for ; ; time.Sleep(15 * time.Millisecond) {
		running.Lock()
		r := &pb.RangeRequest{CountOnly: true, Serializable: true, Revision: min(g.revision(), revision.Load())}
		if r.Revision <= 0 {
			r.Revision = revision.Load()
		}
		r.Key, r.RangeEnd = g.interval(0)
		same("concurrent count", r, func(s *servers.Server) (*pb.RangeResponse, error) {
			a, err := s.Range(ctx, r)
			return &pb.RangeResponse{Count: a.GetCount()}, err
		})
		running.Unlock()
	}
}

func (g gen) step() {
	switch n := g.Intn(1000); {
	case n < 8:
		g.empty()
	case n < 14:
		g.rewrite()
	case n < 380:
		read("range", g.read())
	case n < 400:
		r := &pb.RangeRequest{Revision: g.revision(), Limit: pick[int64](g, 1, 50, 300)}
		r.Key, r.RangeEnd = g.interval(0)
		for range 6 {
			if a := read("page", r); a.GetMore() {
				r.Key = append(a.Kvs[g.Intn(len(a.Kvs))].Key, 0)
			}
		}
	case n < 550:
		put(g.put())
	case n < 610:
		remove(g.deletion(pick(g, 10, 100, 500, 5000)))
	case n < 870:
		var w written
		if t := g.txn(0, &w); !w.overlaps() {
			txn("txn", t)
		}
	case n < 930:
		g.load(1 + g.Intn(6))
	case n < 950:
		grant(g.lease())
	case n < 955:
		r := &pb.LeaseRevokeRequest{ID: g.lease()}
		same("revoke", r, func(s *servers.Server) (*pb.LeaseRevokeResponse, error) { return s.LeaseRevoke(ctx, r) })
	case n < 970:
		r := &pb.LeaseTimeToLiveRequest{ID: g.lease(), Keys: true}
		same("lease keys", r, func(s *servers.Server) (*pb.LeaseTimeToLiveResponse, error) {
			a, err := s.LeaseTimeToLive(ctx, r, big)
			if err == nil {
				slices.SortFunc(a.Keys, bytes.Compare)
				a.TTL = min(a.TTL, 1)
			}
			return a, err
		})
	case n < 988:
		g.watch()
	case n < 995:
		if at := g.revision(); at > 0 {
			compact(at, g.one(4))
		}
	case n < 999:
		hash(g.revision())
	default:
		same("defrag", nil, func(s *servers.Server) (*pb.DefragmentResponse, error) {
			_, err := s.Defragment(ctx, &pb.DefragmentRequest{})
			return &pb.DefragmentResponse{}, err
		})
	}
}
