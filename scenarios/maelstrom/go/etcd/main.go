// Command etcd serves Maelstrom's lin-kv workload with go.etcd.io/raft.
// One goroutine owns all state: it feeds messages and ticks to the library, and handles each Ready.
package main

import (
	"encoding/json"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"

	"example.com/raftkv/kv"
	"example.com/raftkv/maelstrom"
)

// The thresholds are far lower than in production, so that every run has snapshots and transfers.
const (
	tickInterval    = 50 * time.Millisecond
	snapshotEvery   = 20 // entries
	trailingEntries = 5
	transferEvery   = 50 // entries, on average
)

// bug selects a deliberate misuse of the library: no-sync, send-first or local-read.
var bug = os.Getenv("BUG")

// request is a request that waits for its response.
type request struct {
	maelstrom.Message
	deadline  time.Time
	isStarted bool   // For a read, whether the library has it.
	readIndex uint64 // For a read, the index to wait for, once the leader has confirmed it.
}

type server struct {
	node    *maelstrom.Node
	raft    *raft.RawNode
	storage *storage
	pending []*request

	state         *kv.State
	members       *pb.ConfState
	applied       uint64
	snapshotIndex uint64
}

func main() {
	s := newServer(maelstrom.Start())
	inbox := make(chan maelstrom.Message, 64)
	go s.node.Serve(func(m maelstrom.Message) { inbox <- m })
	ticker := time.NewTicker(tickInterval)
	for {
		for s.raft.HasReady() {
			s.handleReady(s.raft.Ready())
		}
		select {
		case <-ticker.C:
			s.raft.Tick()
			s.proposeMembershipChange()
		case m := <-inbox:
			s.handle(m)
			for range len(inbox) { // Messages that arrived together share one sync.
				s.handle(<-inbox)
			}
		}
		s.startReads()
		s.respond()
	}
}

func newServer(node *maelstrom.Node) *server {
	s := &server{node: node, storage: openStorage(), state: kv.New()}
	if maelstrom.Must(s.storage.LastIndex()) == 0 && slices.Contains(node.InitialMembers, node.ID) {
		s.bootstrap()
	}
	if snapshot := maelstrom.Must(s.storage.Snapshot()); !raft.IsEmptySnap(snapshot) {
		s.restore(snapshot)
	}
	s.raft = maelstrom.Must(raft.NewRawNode(&raft.Config{
		ID:                raftID(node.ID),
		Storage:           s.storage,
		Applied:           s.applied,
		HeartbeatTick:     1,
		ElectionTick:      5,
		MaxSizePerMsg:     1024,
		MaxInflightMsgs:   8,
		PreVote:           true,
		CheckQuorum:       true,
		StepDownOnRemoval: true,
		Logger:            &raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)},
	}))
	return s
}

func (s *server) handle(m maelstrom.Message) {
	status := s.raft.BasicStatus()
	switch m.Body.Type {
	case "read", "write", "cas", "add_server", "remove_server":
		if (status.Lead == raft.None && m.Body.Type != "read") || s.state.Removed[s.node.ID] {
			s.node.Reply(m, maelstrom.Error(maelstrom.Unavailable, "this server has no leader"))
		} else if m.Body.Server != "" && status.RaftState != raft.StateLeader {
			go s.node.Forward(serverName(status.Lead), m)
		} else {
			s.submit(m)
		}
	case "forward": // Only membership requests are forwarded here; the library forwards the others.
		body := m.Body.Request.Body
		m.Body.Type, m.Body.Server = body.Type, body.Server
		s.submit(m)
	default:
		var message pb.Message
		maelstrom.Check(proto.Unmarshal(m.Body.Data, &message))
		_ = s.raft.Step(&message) // It refuses proposals without a leader, and responses from removed servers.
	}
}

// submit starts a request. The response follows in apply or respond.
func (s *server) submit(m maelstrom.Message) {
	switch m.Body.Type {
	case "read":
		if bug == "local-read" {
			s.node.Reply(m, s.state.Read(m.Body.Key))
			return
		}
	case "write", "cas":
		if err := s.raft.Propose(maelstrom.Must(json.Marshal(m))); err != nil {
			s.node.Reply(m, maelstrom.Error(maelstrom.Unavailable, err.Error()))
			return
		}
	}
	s.pending = append(s.pending, &request{Message: m, deadline: time.Now().Add(maelstrom.RequestTimeout)})
}

// startReads passes the pending reads to the library once there is a leader. A read waits for an election
// instead of being refused, because otherwise few reads would reach a leader before its first commit.
func (s *server) startReads() {
	if s.raft.BasicStatus().Lead == raft.None {
		return
	}
	for _, r := range s.pending {
		if r.Body.Type == "read" && !r.isStarted {
			r.isStarted = true
			s.raft.ReadIndex(readContext(r.Message))
		}
	}
}

func readContext(m maelstrom.Message) []byte {
	return fmt.Appendf(nil, "%s/%d", m.Src, m.Body.MsgID)
}

func (s *server) handleReady(rd raft.Ready) {
	// A leader may replicate while it writes. Any other server must persist before it responds.
	isLeader := s.raft.BasicStatus().RaftState == raft.StateLeader
	if isLeader || bug == "send-first" {
		s.send(rd.Messages)
		s.storage.save(rd)
	} else {
		s.storage.save(rd)
		s.send(rd.Messages)
	}
	if !raft.IsEmptySnap(rd.Snapshot) {
		s.restore(rd.Snapshot)
	}
	for _, entry := range rd.CommittedEntries {
		s.apply(entry)
	}
	for _, read := range rd.ReadStates {
		for _, r := range s.pending {
			if r.Body.Type == "read" && slices.Equal(readContext(r.Message), read.RequestCtx) {
				r.readIndex = read.Index
			}
		}
	}
	s.respond()
	s.raft.Advance(rd)

	for _, m := range rd.Messages {
		if m.GetType() == pb.MsgSnap { // If the snapshot is lost, the next probe fails and it is sent again.
			s.raft.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
		}
	}
	if voters := s.members.GetVoters(); isLeader && rand.IntN(transferEvery) < len(rd.CommittedEntries) {
		s.raft.TransferLeader(voters[rand.IntN(len(voters))])
	}
}

func (s *server) send(messages []*pb.Message) {
	for _, m := range messages {
		// The type, term and index are repeated outside the data for the reader of a report.
		s.node.Send(serverName(m.GetTo()), maelstrom.Body{
			Type: m.GetType().String(), Term: m.GetTerm(), Index: m.GetIndex(), Data: maelstrom.Must(proto.Marshal(m)),
		})
	}
}

func (s *server) restore(snapshot *pb.Snapshot) {
	s.state, s.members = kv.Restore(snapshot.Data), snapshot.Metadata.ConfState
	s.applied, s.snapshotIndex = snapshot.Metadata.GetIndex(), snapshot.Metadata.GetIndex()
}

func (s *server) apply(entry *pb.Entry) {
	s.applied = entry.GetIndex()
	isConfChange := entry.GetType() == pb.EntryConfChangeV2
	if isConfChange {
		s.applyConfChange(entry)
	} else if len(entry.Data) > 0 {
		var m maelstrom.Message
		maelstrom.Check(json.Unmarshal(entry.Data, &m))
		response := s.state.Apply(m)
		if i := slices.IndexFunc(s.pending, func(r *request) bool { return r.ID() == m.ID() }); i >= 0 {
			s.node.Reply(m, response)
			s.pending = slices.Delete(s.pending, i, i+1)
		}
	}
	// A change of members needs a snapshot for two reasons: a new server accepts only a snapshot
	// that lists it, and a server must not return to an older configuration after a power cut.
	if isConfChange || s.applied >= s.snapshotIndex+snapshotEvery {
		s.storage.compact(s.applied, s.members, s.state.Snapshot())
		s.snapshotIndex = s.applied
	}
}

// respond completes the reads and membership requests that are done, and all that have timed out.
func (s *server) respond() {
	now := time.Now()
	s.pending = slices.DeleteFunc(s.pending, func(r *request) bool {
		switch {
		case r.readIndex != 0 && r.readIndex <= s.applied:
			s.node.Reply(r.Message, s.state.Read(r.Body.Key))
		case s.isInEffect(r.Body):
			s.node.Reply(r.Message, maelstrom.Body{Type: r.Body.Type + "_ok"})
		case now.After(r.deadline):
			s.node.Reply(r.Message, maelstrom.Error(maelstrom.Indefinite, "the request timed out"))
		default:
			return false
		}
		return true
	})
}
