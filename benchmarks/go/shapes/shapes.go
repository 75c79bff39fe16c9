// The workloads. Each builds a history of size n on a new server, and reports its rows.

package main

import (
	"context"
	"time"

	v3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	"raftkv/benchmarks/servers"
)

// physicalCompaction is no cliff: kv-server rewrites its files for it, which etcd leaves to defrag.
const physicalCompaction = "10 small puts, physical compaction"

func queue(t *trial) {
	must(t.Put(ctx, "/config/a", "1"))
	parallel(4, t.n/100, func(i int) {
		t.hundred("/queue/", i, 50)
		must(t.Delete(ctx, key("/queue/", 100*i), v3.WithRange(key("/queue/", 100*i+100))))
	})
	t.settle()
	next := t.n
	cycle := func() {
		next++
		must(t.Put(ctx, key("/queue/", next), "job"))
		must(t.Delete(ctx, string(must(t.Get(ctx, "/queue/", v3.WithPrefix(), v3.WithLimit(1))).Kvs[0].Key)))
	}
	t.each("put, get first, delete", cycle)
	t.each("get a missing key beside it", t.get("/missing"))
	t.once("compaction, per job", t.n, func() { t.compact() })
	t.each("compacted: get a missing key beside it", t.get("/missing"))
	t.each("compacted: list 1 key beside it", t.get("/config/", v3.WithPrefix()))
	lock := concurrency.NewMutex(must(concurrency.NewSession(t.Client)), "/lock")
	t.each("compacted: lock and unlock beside it", func() { servers.Check(lock.Lock(ctx)); servers.Check(lock.Unlock(ctx)) })
	t.each("compacted: put, get first, delete", cycle)
	t.compact()
	must(t.Defragment(ctx, t.s.URL(0)))
	t.each("defragmented: put, get first, delete", cycle)
}

func hotKey(t *trial) {
	t.once("put", t.n, func() { parallel(256, t.n, func(int) { must(t.Put(ctx, "/leader/a", random(50))) }) })
	t.each("get", t.get("/leader/a"))
	t.each("get an early version", t.get("/leader/a", v3.WithRev(9)))
	t.each("list its prefix", t.get("/leader/", v3.WithPrefix()))
	t.once("compaction, per version", t.n, func() { t.compact() })
	t.each("compacted: list its prefix", t.get("/leader/", v3.WithPrefix()))
}

func thinned(t *trial) {
	parallel(4, t.n/100, func(i int) { t.hundred("/dir/", i, 50) })
	t.settle()
	t.each("full: first 100", t.get("/dir/", v3.WithPrefix(), v3.WithLimit(100)))
	t.each("full: last key", t.get("/dir/", v3.WithLastKey()...))
	for i, part := 0, t.n/100; i < 100; i++ {
		must(t.Delete(ctx, key("/dir/", i*part+1), v3.WithRange(key("/dir/", (i+1)*part))))
	}
	t.settle()
	t.each("list the 100 that are left", t.get("/dir/", v3.WithPrefix()))
	t.compact()
	t.settle()
	t.each("compacted: list them", t.get("/dir/", v3.WithPrefix()))
	t.each("compacted: count them", t.get("/dir/", v3.WithPrefix(), v3.WithCountOnly()))
}

func leases(t *trial) {
	t.once("grant, 100 puts, revoke", t.n/100, func() {
		parallel(4, t.n/100, func(i int) {
			id := must(t.Grant(ctx, 3600)).ID
			t.hundred("/events/", i, 50, v3.WithLease(id))
			must(t.Revoke(ctx, id))
		})
	})
	t.compact()
	t.settle()
	t.each("compacted: grant and revoke, no key", func() { must(t.Revoke(ctx, must(t.Grant(ctx, 3600)).ID)) })
}

func oneLease(t *trial) {
	id := must(t.Grant(ctx, 3600)).ID
	parallel(4, t.n/100, func(i int) { t.hundred("/events/", i, 50, v3.WithLease(id)) })
	t.settle()
	t.once("revoke, per key", t.n, func() { t.Revoke(ctx, id) }) // may time out, and goes on
}

func waiters(t *trial) {
	count := t.n / 400
	holder := concurrency.NewMutex(must(concurrency.NewSession(t.Client)), "/lock")
	servers.Check(holder.Lock(ctx))
	go func() {
		for must(t.Get(ctx, "/lock/", v3.WithPrefix(), v3.WithCountOnly())).Count <= int64(count) {
			time.Sleep(100 * time.Millisecond)
		}
		servers.Check(holder.Unlock(ctx))
	}()
	t.once("per waiter", count, func() {
		parallel(count, count, func(int) {
			lock := concurrency.NewMutex(must(concurrency.NewSession(t.Client, concurrency.WithTTL(3600))), "/lock")
			servers.Check(lock.Lock(ctx))
			servers.Check(lock.Unlock(ctx))
		})
	})
}

func values(bytes int) func(*trial) {
	return func(t *trial) {
		count, i := t.n*1000/bytes, 0
		t.once("put", count, func() {
			parallel(2, count, func(i int) {
				must(t.Put(ctx, key("/blob/", i), random(300)))
				must(t.Put(ctx, key("/blob/", i)+"/data", random(bytes)))
			})
		})
		t.each("get", func() { i += 37; must(t.Get(ctx, key("/blob/", i%count)+"/data")) })
		t.each("get the 300 bytes put before it", func() { i += 37; must(t.Get(ctx, key("/blob/", i%count))) })
		t.each("list keys only", t.get("/blob/", v3.WithPrefix(), v3.WithKeysOnly()))
		t.compact(v3.WithCompactPhysical())
		t.once(physicalCompaction, 2, func() {
			for range 2 {
				for j := range 10 {
					i++
					must(t.Put(ctx, key("/blob/", (j*count/10+i/11)%count), random(300)))
				}
				t.compact(v3.WithCompactPhysical())
			}
		})
	}
}

func catchUp(t *trial) {
	parallel(4, t.n/100, func(i int) { t.hundred("/pods/", i%100, 200) })
	last := must(t.Put(ctx, "/pods/last", "")).Header.Revision
	t.settle()
	watch := func(prefix string, options ...v3.OpOption) func() {
		return func() {
			open, cancel := context.WithCancel(ctx)
			defer cancel()
			for part := range t.Watch(open, prefix, append(options, v3.WithPrefix(), v3.WithRev(1))...) {
				if servers.Check(part.Err()); part.Events[len(part.Events)-1].Kv.ModRevision == last {
					return
				}
			}
		}
	}
	t.once("all with previous values, per event", t.n, watch("/pods/", v3.WithPrevKV()))
	t.once("one quiet key, per event passed", t.n, watch("/pods/last"))
}

func watches(t *trial) {
	for i := range t.n / 20 {
		t.Watch(ctx, key("/idle/", i), v3.WithPrefix())
	}
	t.settle()
	cycle := func() {
		open, cancel := context.WithCancel(ctx)
		defer cancel()
		events := t.Watch(open, "/busy/", v3.WithPrefix())
		must(t.Put(ctx, "/busy/a", ""))
		<-events
	}
	for range t.n / 40 { // nothing has warmed the server up yet
		cycle()
	}
	t.each("watch, put and cancel beside them", cycle)
}

// quota replaces 4 MB of keys and compacts, in a quota of 16 MB.
func quota(t *trial) {
	t.s.Kill()
	t.s.Start("--quota-backend-bytes=16000000")
	t.Client = t.s.Client
	refused := 0.0
	t.once("put of 10 kB", t.n/50, func() {
		for range max(1, t.n/20000) {
			for i := range 400 {
				if _, err := t.Put(ctx, key("/q/", i), random(10000)); err != nil {
					refused++
				}
			}
			t.Compact(ctx, must(t.Get(ctx, "a")).Header.Revision)
			time.Sleep(300 * time.Millisecond)
		}
	})
	t.report("refused puts (a number, not µs)", refused)
}
