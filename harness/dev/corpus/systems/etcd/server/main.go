// Takes the place of scenarios/go/etcd/server for etcd 3.5. The number of entries that it keeps after a snapshot is 5,000, and only a
// configuration file can change it. No run would otherwise send a snapshot.
package main

import (
	"log"
	"os"
	"strings"

	"go.etcd.io/etcd/server/v3/etcdmain"
	"go.etcd.io/etcd/server/v3/wal"
)

func main() {
	wal.SegmentSizeBytes = 4096
	config := "SnapshotCatchUpEntries: 3\nexperimental-compaction-batch-limit: 2\n"
	for _, flag := range os.Args[1:] {
		config += strings.Replace(flag[2:], "=", ": ", 1) + "\n"
	}
	if err := os.WriteFile("/tmp/etcd.yaml", []byte(config), 0o644); err != nil {
		log.Fatal(err)
	}
	etcdmain.Main([]string{os.Args[0], "--config-file=/tmp/etcd.yaml"})
}
