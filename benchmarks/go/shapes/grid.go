// The grid: histories crossed with requests, revisions, callers, and a compaction.

package main

import (
	"cmp"
	"fmt"
	"math/rand"
	"os"
	"slices"
	"strings"

	v3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"raftkv/benchmarks/servers"
)

const (
	aim        = 2.0 // times etcd's processor time
	userRanges = 200
)

var (
	revisions = []string{"newest", "middle", "oldest"}
	callers   = []string{"root", "user"}
)

// cell is one measurement. Its fields are indexes into histories, requests, revisions and callers.
type cell struct {
	history, request, revision, caller int
	compacted                          bool
	micros                             [2]float64 // etcd's and kv-server's
}

func (c *cell) ratio() float64 { return c.micros[1] / c.micros[0] }

// sample returns as many cells as wanted, if the grid has them.
func sample(seed int64, wanted int) (cells []*cell) {
	for h := range histories {
		for r := range requests {
			if !pattern.MatchString(histories[h].name + ": " + requests[r].name) {
				continue
			}
			for at := range revisions {
				for caller := range callers {
					if at == 0 || requests[r].hasRevision {
						cells = append(cells, &cell{h, r, at, caller, false, [2]float64{}}, &cell{h, r, at, caller, true, [2]float64{}})
					}
				}
			}
		}
	}
	rand.New(rand.NewSource(seed)).Shuffle(len(cells), func(i, j int) { cells[i], cells[j] = cells[j], cells[i] })
	return cells[:min(wanted, len(cells))]
}

// grid measures a sample, prints the report, and returns the number of cells above the aim.
func grid(seed int64, wanted, n int) int {
	cells := sample(seed, wanted)
	if len(cells) == 0 {
		servers.Exit(2, "no cell matches -only", *only)
	}
	servers.OnBoth(func(i int, s *servers.Server) {
		s.Start()
		clients := logIn(s)
		t := &trial{Client: clients[0], s: s, n: n / 100}
		for _, request := range requests { // warms the server up
			warm := build(t, histories[0])
			t.cost(request.make(warm, clients[1], 0))
			warm.remove()
		}
		t.n = n
		for h, history := range histories {
			if slices.ContainsFunc(cells, func(c *cell) bool { return c.history == h }) {
				fmt.Fprintf(os.Stderr, "%s: history %d of %d, %s\n", s.Name, h+1, len(histories), history.name)
				measure(build(t, history), h, cells, clients, i)
			}
		}
	})
	return report(cells)
}

func measure(store *built, history int, cells []*cell, clients []*v3.Client, server int) {
	for _, compacted := range []bool{false, true} {
		if compacted {
			store.compactHalf()
		}
		store.settle()
		for _, c := range cells {
			if c.history == history && c.compacted == compacted {
				at := []int64{0, store.middle, store.oldest}[c.revision]
				c.micros[server] = store.cost(requests[c.request].make(store, clients[c.caller], at))
			}
		}
	}
	store.remove()
}

// logIn turns authentication on, and returns a client for each of the callers.
func logIn(s *servers.Server) (clients []*v3.Client) {
	for _, name := range callers {
		must(s.Client.RoleAdd(ctx, name))
		must(s.Client.UserAdd(ctx, name, name))
		must(s.Client.UserGrantRole(ctx, name, name))
	}
	for i := range userRanges {
		from := key("/team/", 2*i)
		if i == 0 {
			from = "/grid/"
		}
		must(s.Client.RoleGrantPermission(ctx, "user", from, v3.GetPrefixRangeEnd(from), v3.PermissionType(v3.PermReadWrite)))
	}
	must(s.Client.AuthEnable(ctx))
	for _, name := range callers {
		clients = append(clients, must(v3.New(v3.Config{Endpoints: []string{s.URL(0)}, Username: name, Password: name, Logger: zap.NewNop()})))
		// Keeps the stream open. The client logs in for each new one, which would cost far more than the watch.
		clients[len(clients)-1].Watch(ctx, "/grid/idle")
	}
	return clients
}

func report(cells []*cell) (above int) {
	slices.SortFunc(cells, func(a, b *cell) int { return cmp.Compare(b.ratio(), a.ratio()) })
	fmt.Print("kv-server's processor time ÷ etcd's, in the worst measured cell: ░ up to 1, ▒ up to 2, ▓ up to 4, █ more.\n\n| history |")
	for _, request := range requests {
		fmt.Printf(" %s |", request.name)
	}
	fmt.Print("\n|---|", strings.Repeat("--:|", len(requests)))
	for h, history := range histories {
		fmt.Printf("\n| %s |", history.name)
		for r := range requests {
			if worst := slices.IndexFunc(cells, func(c *cell) bool { return c.history == h && c.request == r }); worst >= 0 {
				shade, _ := slices.BinarySearch([]float64{1, aim, 2 * aim}, cells[worst].ratio())
				fmt.Printf(" %c %.1f", []rune("░▒▓█")[shade], cells[worst].ratio())
			}
			fmt.Print(" |")
		}
	}
	fmt.Println("\n\n| history | request | revision | caller | compacted | etcd, µs | kv-server, µs | ratio |\n|---|---|---|---|---|--:|--:|--:|")
	for i, c := range cells {
		if c.ratio() > aim {
			above++
		}
		if i < *worst {
			fmt.Printf("| %s | %s | %s | %s | %t | %.0f | %.0f | %.1f |\n", histories[c.history].name, requests[c.request].name,
				revisions[c.revision], callers[c.caller], c.compacted, c.micros[0], c.micros[1], c.ratio())
		}
	}
	fmt.Printf("\nmeasured cells: %d\n", len(cells))
	return above
}
