module raftnode

go 1.27
