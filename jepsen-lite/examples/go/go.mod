module raftnode

go 1.21
