module example/worker

go 1.27

require go.etcd.io/etcd/client/v3 v3.7.5
