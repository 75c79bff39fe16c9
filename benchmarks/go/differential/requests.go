// Generates keys and requests.

package main

import (
	"bytes"
	"fmt"
	"math/rand"
	"slices"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

type gen struct{ *rand.Rand }

func (g gen) one(in int) bool        { return g.Intn(in) == 0 }
func pick[T any](g gen, from ...T) T { return from[g.Intn(len(from))] }

const families, perFamily = 7, 12000

func keyOf(family, n int) []byte {
	switch family {
	case 0:
		return fmt.Appendf(nil, "/registry/pods/ns-%02d/p-%d", n/300, n)
	case 1:
		return fmt.Appendf(nil, "/queue/%08d", n)
	case 2: // all short words of the bytes that an encoding may treat specially
		var key []byte
		for n++; n > 0; n = (n - 1) / 5 {
			key = append(key, []byte{0, 1, 2, 0xfe, 0xff}[(n-1)%5])
		}
		slices.Reverse(key)
		return key
	case 3: // prefixes of each other
		return append(fmt.Appendf(nil, "n%03d", n/40), make([]byte, n%40)...)
	case 4:
		return fmt.Appendf(nil, "long/%05d%s", n%2000, strings.Repeat("x", n%2000/400*300))
	case 5:
		return []byte{'A', byte(n), byte(n >> 8), 0, 0, 0, 1, 'I'}
	}
	return fmt.Appendf(nil, "ü/%d", n)
}

func (g gen) key() []byte { return keyOf(g.Intn(families), g.Intn(pick(g, 4, 200, perFamily))) }

func (g gen) value() []byte {
	v := make([]byte, pick(g, 0, 1, 4, 4, 9, 30, 255, 256, 257, 400))
	g.Read(v)
	return v
}

// interval is about span keys of one family, or anything if span is 0.
func (g gen) interval(span int) (from, to []byte) {
	if span == 0 {
		from, to = g.key(), g.key()
	} else {
		f, n := pick(g, 0, 1, 3, 4), g.Intn(perFamily)
		from, to = keyOf(f, n), keyOf(f, n+g.Intn(span))
		if g.one(3) {
			from = g.key()
			from = from[:max(min(3, len(from)), len(from)-g.Intn(3))]
			to = append(slices.Clone(from), 0xff)
		}
	}
	if bytes.Compare(from, to) > 0 && !g.one(20) {
		from, to = to, from
	}
	if span == 0 && g.one(4) {
		to = []byte{0}
	}
	if span == 0 && g.one(6) {
		from = []byte{0}
	}
	if ballast.Load() && string(from) < "\x00\x01" {
		from = []byte{0, 1}
	}
	return
}

func (g gen) revision() int64 {
	now, low := revision.Load(), max(1, compacted.Load())
	between := low + g.Int63n(max(1, now-low+1))
	return pick(g, 0, 0, 0, now, now-g.Int63n(9), between, between, between, low, pick(g, low-1, now+1, -1))
}

func (g gen) read() *pb.RangeRequest {
	r := &pb.RangeRequest{Key: g.key(), Revision: g.revision(), KeysOnly: g.one(4), CountOnly: g.one(5), Serializable: g.one(3)}
	switch g.Intn(5) {
	case 0:
	case 1, 2:
		r.Key, r.RangeEnd = g.interval(0)
		r.Limit = pick[int64](g, 1, 2, 63, 200)
		return r
	default:
		r.Key, r.RangeEnd = g.interval(400)
		r.Limit = pick[int64](g, 0, 0, -1, 1, 5, 100)
	}
	if g.one(2) {
		r.SortOrder, r.SortTarget = pb.RangeRequest_SortOrder(g.Intn(3)), pb.RangeRequest_SortTarget(g.Intn(5))
		if r.SortOrder == pb.RangeRequest_NONE && r.Limit > 0 && !*strict {
			r.SortOrder = pb.RangeRequest_ASCEND
		}
		r.KeysOnly = r.KeysOnly && r.SortTarget != pb.RangeRequest_VALUE // ties could not be told
	}
	for _, filter := range []*int64{&r.MinModRevision, &r.MaxModRevision, &r.MinCreateRevision, &r.MaxCreateRevision} {
		if g.one(7) {
			*filter = g.revision()
		}
	}
	return r
}

func (g gen) lease() int64 { return pick[int64](g, 1, 2, 3, 255, 256, 1<<62, 1<<63-1) }

func (g gen) put() *pb.PutRequest {
	p := &pb.PutRequest{Key: g.key(), PrevKv: g.one(2), IgnoreValue: g.one(15), IgnoreLease: g.one(15)}
	if !p.IgnoreValue {
		p.Value = g.value()
	}
	if !p.IgnoreLease && g.one(4) {
		p.Lease = g.lease()
	}
	return p
}

func (g gen) deletion(span int) *pb.DeleteRangeRequest {
	d := &pb.DeleteRangeRequest{Key: g.key(), PrevKv: g.one(2)}
	if g.one(2) {
		d.Key, d.RangeEnd = g.interval(span)
	}
	return d
}

func putOp(p *pb.PutRequest) *pb.RequestOp {
	return &pb.RequestOp{Request: &pb.RequestOp_RequestPut{RequestPut: p}}
}

// written keeps puts out of the ranges that the same transaction deletes: a documented difference.
type written struct {
	puts      [][]byte
	deletions []*pb.DeleteRangeRequest
}

func (w *written) overlaps() bool {
	for _, k := range w.puts {
		for _, d := range w.deletions {
			if bytes.Equal(k, d.Key) || bytes.Compare(k, d.Key) > 0 && (bytes.Compare(k, d.RangeEnd) < 0 || string(d.RangeEnd) == "\x00") {
				return true
			}
		}
	}
	return false
}

func (g gen) txn(depth int, w *written) *pb.TxnRequest {
	t := &pb.TxnRequest{}
	for range g.Intn(3) {
		c := &pb.Compare{Key: g.key(), Result: pb.Compare_CompareResult(g.Intn(4)), Target: pb.Compare_CompareTarget(g.Intn(5))}
		if g.one(3) {
			c.Key, c.RangeEnd = g.interval(20)
		}
		switch c.Target {
		case pb.Compare_VERSION:
			c.TargetUnion = &pb.Compare_Version{Version: g.Int63n(3)}
		case pb.Compare_CREATE:
			c.TargetUnion = &pb.Compare_CreateRevision{CreateRevision: g.revision()}
		case pb.Compare_MOD:
			c.TargetUnion = &pb.Compare_ModRevision{ModRevision: g.revision()}
		case pb.Compare_VALUE:
			c.TargetUnion = &pb.Compare_Value{Value: g.value()}
		default:
			c.TargetUnion = &pb.Compare_Lease{Lease: pick(g, 0, g.lease())}
		}
		t.Compare = append(t.Compare, c)
	}
	for _, branch := range []*[]*pb.RequestOp{&t.Success, &t.Failure} {
		for range g.Intn(6) {
			op := &pb.RequestOp{}
			switch n := g.Intn(8); {
			case n < 3:
				p := g.put()
				w.puts, op = append(w.puts, p.Key), putOp(p)
			case n == 3:
				d := g.deletion(150)
				w.deletions, op.Request = append(w.deletions, d), &pb.RequestOp_RequestDeleteRange{RequestDeleteRange: d}
			case n == 4 && depth < 3:
				op.Request = &pb.RequestOp_RequestTxn{RequestTxn: g.txn(depth+1, w)}
			default:
				r := g.read()
				if r.Revision < 0 && !*strict {
					r.Revision = 0
				}
				op.Request = &pb.RequestOp_RequestRange{RequestRange: r}
			}
			*branch = append(*branch, op)
		}
	}
	return t
}
