// The histories of the grid, and the requests that it measures on them.

package main

import (
	"cmp"
	"context"
	"strings"

	v3 "go.etcd.io/etcd/client/v3"
	"raftkv/benchmarks/servers"
)

// history writes in 100 steps. The oldest revision is the one before them, and the middle one that after half of them.
type history struct {
	name         string
	before, step func(b *built, i int)
}

var histories = []history{
	{"bulk load", func(b *built, i int) { b.load(i*b.part(), 1) }, func(b *built, i int) { b.load(i*b.part(), b.part()) }},
	{"many versions", func(b *built, i int) { b.load(i*b.part()/30, b.part()/30) },
		func(b *built, i int) { b.load(i*b.part()%(b.n/30), b.part()) }},
	{"mass deletion", loadPart, func(b *built, i int) { b.delete(i*b.part()*9/10, (i+1)*b.part()*9/10) }},
	{"sparse survivors", loadPart, func(b *built, i int) { b.delete(i*b.part()+1, (i+1)*b.part()) }},
	{"leases that come and go", func(b *built, i int) { b.load(i*b.part(), 1) }, func(b *built, i int) {
		lease := must(b.Grant(ctx, 3600)).ID
		b.load(i*b.part()+1, b.part()-1, v3.WithLease(lease))
		if i%10 > 0 {
			must(b.Revoke(ctx, lease))
		}
	}},
	{"long keys", loadLongKeys, loadLongKeys},
	{"large values", loadLargeValues, loadLargeValues},
}

func loadPart(b *built, i int) { b.load(i*b.part(), b.part()) }

func loadLongKeys(b *built, i int) {
	b.suffix = strings.Repeat("k", 1000)
	b.load(i*b.part()/10, b.part()/10)
}

func loadLargeValues(b *built, i int) {
	for j := range max(1, b.part()/200) {
		must(b.Put(ctx, b.key(i*b.part()+j), random(100000)))
	}
}

// built is a history on a server. Each has its own prefix, so that one warm server serves all.
type built struct {
	*trial
	prefix, suffix         string
	oldest, middle, newest int64
}

func build(t *trial, h history) *built {
	b := &built{trial: t}
	b.prefix = key("/grid/", int(b.revision())) + "/"
	for i := range 100 {
		h.before(b, i)
	}
	b.oldest = b.revision()
	for i := range 100 {
		if h.step(b, i); i == 49 {
			b.middle = b.revision()
		}
	}
	b.newest = b.revision()
	return b
}

func (b *built) part() int        { return b.n / 100 }
func (b *built) key(i int) string { return key(b.prefix, i) + b.suffix }
func (b *built) revision() int64  { return must(b.Get(ctx, "~")).Header.Revision }

func (b *built) load(first, count int, options ...v3.OpOption) {
	for end := first + count; first < end; first += 100 {
		var puts []v3.Op
		for i := first; i < min(end, first+100); i++ {
			puts = append(puts, v3.OpPut(b.key(i), random(50), options...))
		}
		must(b.Txn(ctx).Then(puts...).Commit())
	}
}

func (b *built) delete(first, end int) { must(b.Delete(ctx, b.key(first), v3.WithRange(b.key(end)))) }

// compactHalf makes the middle revision the oldest.
func (b *built) compactHalf() {
	must(b.Compact(ctx, b.middle))
	b.oldest, b.middle = b.middle, (b.middle+b.newest)/2
}

func (b *built) remove() {
	must(b.Delete(ctx, b.prefix, v3.WithPrefix()))
	must(b.Delete(ctx, b.beside(), v3.WithPrefix()))
	b.compact()
}

// beside is the prefix for the requests that write, so that they leave the history as it is.
func (b *built) beside() string { return strings.TrimSuffix(b.prefix, "/") + "~" }

// request makes an operation for a caller. The revision is 0 for the newest.
type request struct {
	name        string
	hasRevision bool
	make        func(b *built, caller *v3.Client, revision int64) func()
}

var requests = []request{
	{"get", true, func(b *built, caller *v3.Client, revision int64) func() {
		i := 0
		return func() { i += 37; must(caller.Get(ctx, b.key(i%100*b.part()), v3.WithRev(revision))) }
	}},
	list("list"),
	list("keys only", v3.WithKeysOnly()),
	list("count", v3.WithCountOnly()),
	list("limit", v3.WithLimit(50)),
	list("descending", v3.WithLimit(10), v3.WithSort(v3.SortByKey, v3.SortDescend)),
	{"filter", true, func(b *built, caller *v3.Client, revision int64) func() {
		return list("", v3.WithMinModRev(b.newest-1)).make(b, caller, revision)
	}},
	{"transaction", true, func(b *built, caller *v3.Client, revision int64) func() {
		first := v3.OpGet(b.prefix, v3.WithPrefix(), v3.WithLimit(1), v3.WithRev(revision))
		return func() {
			must(caller.Txn(ctx).If(v3.Compare(v3.Version(b.key(0)), ">", -1)).Then(first, v3.OpPut(b.beside(), "")).Commit())
		}
	}},
	{"watch", true, func(b *built, caller *v3.Client, revision int64) func() {
		return func() {
			open, cancel := context.WithCancel(ctx)
			defer cancel()
			put := must(caller.Put(ctx, b.beside(), "")).Header.Revision
			from := revision
			if revision == 0 {
				from = put
			}
			for part := range caller.Watch(open, b.beside(), v3.WithRev(from)) {
				if servers.Check(part.Err()); len(part.Events) > 0 && part.Events[len(part.Events)-1].Kv.ModRevision == put {
					return
				}
			}
		}
	}},
	{"previous values", true, func(b *built, caller *v3.Client, revision int64) func() {
		return func() {
			open, cancel := context.WithCancel(ctx)
			defer cancel()
			from := min(cmp.Or(revision, b.newest)+1, b.newest)
			for part := range caller.Watch(open, b.prefix, v3.WithPrefix(), v3.WithRev(from), v3.WithPrevKV()) {
				if servers.Check(part.Err()); len(part.Events) > 0 && part.Events[len(part.Events)-1].Kv.ModRevision == b.newest {
					return
				}
			}
		}
	}},
	{"lease", false, func(b *built, caller *v3.Client, _ int64) func() {
		lease, i := must(caller.Grant(ctx, 3600)).ID, 0
		return func() {
			i++
			must(caller.Put(ctx, key(b.beside(), i), "", v3.WithLease(lease)))
			must(caller.Delete(ctx, key(b.beside(), i-1)))
		}
	}},
}

func list(name string, options ...v3.OpOption) request {
	return request{name, true, func(b *built, caller *v3.Client, revision int64) func() {
		all := append([]v3.OpOption{v3.WithPrefix(), v3.WithRev(revision)}, options...)
		return func() { must(caller.Get(ctx, b.prefix, all...)) }
	}}
}
