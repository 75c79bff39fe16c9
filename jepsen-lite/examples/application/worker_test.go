package worker

import (
	"os"
	"strings"
	"testing"

	etcd "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func connect(t *testing.T, endpoints string) *etcd.Client {
	client := must(etcd.NewFromURLs(strings.Split(endpoints, ",")))
	t.Cleanup(func() { client.Close() })
	return client
}

// lock waits for the lock, and returns the function that publishes under it. FENCING=off makes the test fail.
func lock(t *testing.T, client *etcd.Client) func(string) {
	mutex := concurrency.NewMutex(must(concurrency.NewSession(client, concurrency.WithTTL(3))), "lock")
	if err := mutex.Lock(t.Context()); err != nil {
		t.Fatal(err)
	}
	return func(result string) {
		txn := client.Txn(t.Context())
		if os.Getenv("FENCING") != "off" {
			txn = txn.If(mutex.IsOwner())
		}
		must(txn.Then(etcd.OpPut("result", result)).Commit())
	}
}

func TestFormerHolderOfTheLockCannotPublish(t *testing.T) {
	cluster := startCluster(t)
	a, b := connect(t, cluster("endpoints A")), connect(t, cluster("endpoints B"))
	publishAsA := lock(t, a)
	cluster("isolate A")
	lock(t, b)("B")
	cluster("heal")
	publishAsA("A")

	if result := string(must(b.Get(t.Context(), "result")).Kvs[0].Value); result != "B" {
		t.Errorf("the result is %s, not B", result)
	}
}
