// Takes the place of readUpTo in scenarios/go/nats/client for NATS 2.10, which has no batches. It asks for the next message from each
// sequence number on, so that one which a replica has lost is missing from the result.
package main

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/nats-io/nats.go"
)

func readUpTo(ctx context.Context, conn *nats.Conn, last uint64) ([]json.RawMessage, error) {
	replies, err := conn.SubscribeSync(nats.NewInbox())
	if err != nil {
		return nil, err
	}
	defer replies.Unsubscribe()
	for sequence := range last {
		request := fmt.Appendf(nil, `{"seq":%d,"next_by_subj":"records"}`, sequence+1)
		if err := conn.PublishRequest("$JS.API.DIRECT.GET.records", replies.Subject, request); err != nil {
			return nil, err
		}
	}
	records, seen := []json.RawMessage{}, map[string]bool{}
	for range last {
		reply, err := replies.NextMsgWithContext(ctx)
		if err != nil {
			return nil, err
		}
		if reply.Header.Get("Status") != "" {
			return nil, errBehind
		}
		sequence := reply.Header.Get("Nats-Sequence")
		if len(reply.Data) > 0 && !seen[sequence] {
			records = append(records, reply.Data)
		}
		seen[sequence] = true
	}
	return records, nil
}
