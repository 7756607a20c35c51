// Maintenance and membership changes.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand"
	"net"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// By the names under `maintenance` in the app file. Each gets the address of its server, and returns what the story shows.
var maintenance = map[string]func(ctx context.Context, etcd *clientv3.Client, address string) (any, error){
	"compact":             compact,
	"delete-and-compact":  deleteAndCompact,
	"defragment":          defragment,
	"snapshot":            snapshot,
	"transfer-leadership": transferLeadership,
	"lease":               lease,
	"scan":                scan,
}

// Compacts the history up to the present revision.
func compact(ctx context.Context, etcd *clientv3.Client, _ string) (any, error) {
	now, err := etcd.Get(ctx, "scratch")
	if err != nil {
		return nil, err
	}
	_, err = etcd.Compact(ctx, now.Header.Revision)
	return now.Header.Revision, err
}

// lin-kv deletes nothing, and a deletion is a special case of a compaction.
func deleteAndCompact(ctx context.Context, etcd *clientv3.Client, address string) (any, error) {
	if _, err := put(ctx, etcd, "scratch", "0"); err != nil {
		return nil, err
	}
	if _, err := remove(ctx, etcd, "scratch"); err != nil {
		return nil, err
	}
	return compact(ctx, etcd, address)
}

func defragment(ctx context.Context, etcd *clientv3.Client, address string) (any, error) {
	_, err := etcd.Defragment(ctx, address)
	return nil, err
}

// Takes a backup, and hashes the keys.
func snapshot(ctx context.Context, etcd *clientv3.Client, address string) (any, error) {
	backup, err := etcd.Snapshot(ctx)
	if err != nil {
		return nil, err
	}
	defer backup.Close()
	if _, err := io.Copy(io.Discard, backup); err != nil {
		return nil, err
	}
	_, err = etcd.HashKV(ctx, address, 0)
	return nil, err
}

// Only the leader accepts the request.
func transferLeadership(ctx context.Context, etcd *clientv3.Client, address string) (any, error) {
	status, err := etcd.Status(ctx, address)
	if err != nil {
		return nil, err
	}
	list, err := etcd.MemberList(ctx)
	if err != nil {
		return nil, err
	}
	for _, member := range list.Members {
		if member.ID == status.Leader {
			next := list.Members[rand.Intn(len(list.Members))]
			_, err := connect(member.Name).MoveLeader(ctx, next.ID)
			return next.Name, err
		}
	}
	return nil, errors.New("there is no leader")
}

// Reads some keys as they were a few revisions ago. The scenario compares them with what the writers were told.
func scan(ctx context.Context, etcd *clientv3.Client, _ string) (any, error) {
	all, err := etcd.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithCountOnly())
	if err != nil {
		return nil, err
	}
	revision := max(1, all.Header.Revision-rand.Int63n(10))
	past, err := etcd.Get(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(revision), clientv3.WithLimit(rand.Int63n(5)))
	if err != nil {
		return nil, err
	}
	for _, one := range past.Kvs {
		log.Printf("revision %d sets %s to %s", one.ModRevision, one.Key, one.Value)
	}
	return revision, nil
}

var heldLease clientv3.LeaseID

func keyOf(lease clientv3.LeaseID) string {
	return fmt.Sprintf("lease-%x", lease)
}

// Ends the last lease of this client, then attaches a key to a new one and renews that.
func lease(ctx context.Context, etcd *clientv3.Client, _ string) (any, error) {
	if heldLease != clientv3.NoLease {
		if err := endLease(ctx, etcd, heldLease); err != nil {
			return nil, err
		}
	}
	granted, err := etcd.Grant(ctx, 1)
	if err != nil {
		return nil, err
	}
	heldLease = granted.ID
	if _, err := etcd.Put(ctx, keyOf(heldLease), "0", clientv3.WithLease(heldLease)); err != nil {
		return nil, err
	}
	_, err = etcd.KeepAliveOnce(ctx, heldLease)
	return nil, err
}

// Whether the lease is revoked now or has expired, its key must be gone. As a waiter for a lock does, this also watches the key meanwhile.
func endLease(ctx context.Context, etcd *clientv3.Client, lease clientv3.LeaseID) error {
	etcd.Watch(ctx, keyOf(lease), clientv3.WithPrevKV())
	if _, err := etcd.Revoke(ctx, lease); err != nil && !errors.Is(err, rpctypes.ErrLeaseNotFound) {
		return err
	}
	left, err := etcd.Get(ctx, keyOf(lease))
	if err == nil && len(left.Kvs) > 0 {
		log.Printf("the key %s has outlived its lease", keyOf(lease))
	}
	return err
}

func peerURL(server string) string {
	host, _, _ := net.SplitHostPort(addresses[server])
	return "http://" + net.JoinHostPort(host, "2380")
}

// The id is 0 if the server is no member.
func findMember(ctx context.Context, etcd *clientv3.Client, server string) (id uint64, isLearner bool, err error) {
	list, err := etcd.MemberList(ctx)
	if err != nil {
		return 0, false, err
	}
	for _, member := range list.Members {
		if slices.Contains(member.PeerURLs, peerURL(server)) {
			return member.ID, member.IsLearner, nil
		}
	}
	return 0, false, nil
}

// Adds a learner, and promotes it when it has caught up. A request that times out is retried, and continues from there.
func addServer(ctx context.Context, etcd *clientv3.Client, server string) error {
	for ; ; time.Sleep(50 * time.Millisecond) {
		id, isLearner, err := findMember(ctx, etcd, server)
		switch {
		case err != nil:
			return err
		case id == 0:
			etcd.MemberAddAsLearner(ctx, []string{peerURL(server)})
		case isLearner:
			etcd.MemberPromote(ctx, id)
		default:
			return nil
		}
	}
}

func removeServer(ctx context.Context, etcd *clientv3.Client, server string) error {
	id, _, err := findMember(ctx, etcd, server)
	if err == nil && id != 0 {
		_, err = etcd.MemberRemove(ctx, id)
	}
	return err
}
