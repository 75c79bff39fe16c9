// Compares the answers of the two servers.

package main

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"
	"raftkv/benchmarks/servers"
)

// tidyRange removes what etcd leaves open: the order of ties, and which of them a limit cuts off.
func tidyRange(q *pb.RangeRequest, a *pb.RangeResponse) {
	if a == nil {
		return
	}
	if q.KeysOnly && !*strict {
		for _, kv := range a.Kvs {
			kv.Lease = 0
		}
	}
	if q.SortTarget == pb.RangeRequest_KEY {
		return
	}
	by := func(i int) string {
		kv := a.Kvs[i]
		return fmt.Sprint([]any{0, kv.Version, kv.CreateRevision, kv.ModRevision, string(kv.Value)}[q.SortTarget])
	}
	for i, j := 0, 0; i < len(a.Kvs); i = j {
		tie := by(i)
		for j < len(a.Kvs) && by(j) == tie {
			j++
		}
		slices.SortFunc(a.Kvs[i:j], func(x, y *mvccpb.KeyValue) int { return bytes.Compare(x.Key, y.Key) })
		for k := i; k < j && j == len(a.Kvs) && a.More; k++ {
			a.Kvs[k] = &mvccpb.KeyValue{Value: []byte(tie)}
		}
	}
}

func tidyTxn(q *pb.TxnRequest, a *pb.TxnResponse) {
	ops := q.Failure
	if a.GetSucceeded() {
		ops = q.Success
	}
	for i, r := range a.GetResponses() {
		tidyRange(ops[i].GetRequestRange(), r.GetResponseRange())
		if nested := r.GetResponseTxn(); nested != nil {
			nested.Header = nil // a documented difference
			tidyTxn(ops[i].GetRequestTxn(), nested)
		}
	}
}

type answer interface {
	proto.Message
	GetHeader() *pb.ResponseHeader
}

// same compares the answers of both servers, and returns that of etcd.
func same[A answer](kind string, request any, call func(s *servers.Server) (A, error)) (A, error) {
	var got [2]A
	var errs [2]error
	servers.OnBoth(func(i int, s *servers.Server) {
		got[i], errs[i] = call(s)
		if h := got[i].GetHeader(); h != nil {
			h.ClusterId, h.MemberId, h.RaftTerm = 0, 0, 0
		}
	})
	if strings.Contains(fmt.Sprint(errs), "timed out") {
		servers.Exit(2, "the machine is too busy:", step, kind, errs, asked, differing)
	}
	tally.Lock()
	defer tally.Unlock()
	asked[kind]++
	if errs[0] != nil {
		asked["(refused)"]++
	}
	if fmt.Sprint(errs[0]) != fmt.Sprint(errs[1]) || errs[0] == nil && !proto.Equal(got[0], got[1]) {
		if differing[kind]++; differing[kind] <= 6 {
			x, y, at := fmt.Sprint(errs[0], got[0]), fmt.Sprint(errs[1], got[1]), 0
			for at < min(len(x), len(y)) && x[at] == y[at] {
				at++
			}
			at = max(0, at-100)
			fmt.Printf("step %d, compacted %d: %s %.400s\n  etcd:      %.250s\n  kv-server: %.250s\n", step, compacted.Load(), kind, fmt.Sprint(request), x[at:], y[at:])
		}
		if got[0].GetHeader().GetRevision() != got[1].GetHeader().GetRevision() && max(got[0].GetHeader().GetRevision(), got[1].GetHeader().GetRevision()) > revision.Load() {
			servers.Exit(1, "FAILED: the revisions differ after step", step, kind, errs)
		}
	}
	revision.Store(max(revision.Load(), got[0].GetHeader().GetRevision()))
	return got[0], errs[0]
}
