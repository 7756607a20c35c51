// The workload watch. Its keys begin with "k", and the keys of maintenance do not.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// A watch collects notifications until the next poll.
type watch struct {
	watcher clientv3.Watcher
	cancel  context.CancelFunc

	sync.Mutex
	arrived []response
	err     error
}

var current *watch

func remove(ctx context.Context, etcd *clientv3.Client, key string) (revision any, err error) {
	result, err := etcd.Delete(ctx, key)
	if err != nil || result.Deleted == 0 {
		return nil, err
	}
	changed(result.Header.Revision, key, "nothing")
	return result.Header.Revision, nil
}

// From revision 0, etcd starts at the present one. The library resumes a watch by itself when it connects again.
func openWatch(ctx context.Context, etcd *clientv3.Client, from int64, wantsProgress bool) error {
	if current != nil {
		current.cancel()
	}
	lasting, cancel := context.WithCancel(context.Background())
	watcher := etcd.Watcher
	// By default, the watches of a client share one gRPC stream, and with it their progress notifications.
	if os.Getenv("WATCH_STREAMS") == "separate" {
		watcher = clientv3.NewWatcher(etcd)
		context.AfterFunc(lasting, func() { watcher.Close() })
	}
	current = &watch{watcher: watcher, cancel: cancel}
	// Watch returns when the server has created it.
	keep := context.AfterFunc(ctx, cancel)
	responses := watcher.Watch(lasting, "k", clientv3.WithPrefix(), clientv3.WithRev(from))
	if !keep() {
		return ctx.Err()
	}
	go current.collect(responses)
	if wantsProgress {
		return watcher.RequestProgress(ctx)
	}
	return nil
}

func (w *watch) collect(responses clientv3.WatchChan) {
	for next := range responses {
		w.Lock()
		w.arrived = append(w.arrived, notificationsOf(next)...)
		w.Unlock()
	}
	w.Lock()
	defer w.Unlock()
	w.err = errors.New("the watch has ended")
}

func notificationsOf(next clientv3.WatchResponse) (all []response) {
	if next.CompactRevision != 0 {
		return []response{{"compacted": next.CompactRevision}}
	}
	if next.IsProgressNotify() {
		return []response{{"progress": next.Header.Revision}}
	}
	for _, event := range next.Events {
		change := response{"revision": event.Kv.ModRevision, "key": string(event.Kv.Key)}
		if event.Type == clientv3.EventTypePut {
			change["value"] = json.RawMessage(event.Kv.Value)
		}
		all = append(all, change)
	}
	return all
}

func (w *watch) poll(ctx context.Context, wantsProgress bool) ([]response, error) {
	if wantsProgress {
		w.watcher.RequestProgress(ctx)
	}
	w.Lock()
	defer w.Unlock()
	arrived := w.arrived
	w.arrived = nil
	if len(arrived) > 0 {
		return arrived, nil
	}
	return nil, w.err
}
