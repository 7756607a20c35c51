<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="seedquake" tests="1" failures="0" errors="0" time="150.967">
  <testsuite name="scenarios/example-violation.yaml" file="scenarios/example-violation.yaml" tests="1" failures="0" errors="0" time="150.967" skipped="0">
    <properties>
      <property name="description" value="an old leader, cut off with one of its clients, answers from what it last knew"/>
      <property name="verdict" value="as expected"/>
      <property name="seed" value="1"/>
      <property name="runs" value="30"/>
      <property name="digest" value="34d2e1fb2f7da15b"/>
      <property name="replay" value="npx seedquake replay reports/example-violation-30/counterexample.yaml"/>
    </properties>
    <testcase name="example-violation" classname="seedquake.raft" time="150.967">
      <system-out>linearizable violated at seed 30, after 30 runs

key y: process c1, &quot;read y -&gt; null&quot; in [928.000 ms, 934.000 ms]: the operations before it cannot produce that result (the state then is 14).
seed 30; 5 nodes -&gt; 3, 40 operations -&gt; 2, 1 fault -&gt; 1, in 205 runs

418.953 ms  n2     term {term: 1}, on RequestVote from n1 (server.ts:60)
421.953 ms  n1     leader {term: 1}, on RequestVoteResponse from n4 (replication.ts:128)
421.953 ms  n1     appended {index: 1, term: 1, request: null}, on RequestVoteResponse from n4 (server.ts:72)
424.953 ms  n4     appended {index: 1, term: 1, request: null}, on AppendEntries from n1 (server.ts:72)
424.953 ms  n2     appended {index: 1, term: 1, request: null}, on AppendEntries from n1 (server.ts:72)
427.953 ms  n1     committed {index: 1, term: 1}, on AppendEntriesResponse from n4 (replication.ts:180)
427.953 ms  n1     applied {index: 1, term: 1, request: null}, on AppendEntriesResponse from n4 (server.ts:109)
500.000 ms  fault  lonely-leader begins: hold: leader, clients: keep
600.000 ms  c2     invokes write y = 14
603.000 ms  n1     appended {index: 2, term: 1, request: c2#1}, on request write from c2 (server.ts:72)
884.135 ms  n4     term {term: 2}, on its election timer (election.ts:157)
887.135 ms  n2     term {term: 2}, on RequestVote from n4 (server.ts:60)
890.135 ms  n4     leader {term: 2}, on RequestVoteResponse from n2 (replication.ts:128)
890.135 ms  n4     appended {index: 2, term: 2, request: null}, on RequestVoteResponse from n2 (server.ts:72)
893.135 ms  n2     appended {index: 2, term: 2, request: null}, on AppendEntries from n4 (server.ts:72) (the first of 2)
896.135 ms  n4     committed {index: 2, term: 2}, on AppendEntriesResponse from n2 (replication.ts:180)
896.135 ms  n4     applied {index: 1, term: 1, request: null}, on AppendEntriesResponse from n2 (server.ts:109) (the first of 2)
909.000 ms  n4     appended {index: 3, term: 2, request: c2#1}, on request write from c2 (server.ts:72)
912.000 ms  n2     applied {index: 1, term: 1, request: null}, on AppendEntries from n4 (server.ts:109) (the first of 2)
915.000 ms  n4     committed {index: 3, term: 2}, on AppendEntriesResponse from n2 (replication.ts:180)
915.000 ms  n4     applied {index: 3, term: 2, request: c2#1}, on AppendEntriesResponse from n2 (server.ts:109)
918.000 ms  c2     write y = 14 -&gt; ok, from n4
928.000 ms  c1     read y -&gt; null, from n1 (after 6.000 ms)
                   (16 events left out in between; timeline.txt has them)
934.000 ms         linearizable is violated

replay:   npx seedquake replay reports/example-violation-30/counterexample.yaml
as found: npx seedquake replay scenarios/example-violation.yaml --seed 30 --strategy random
report:   reports/example-violation-30/</system-out>
    </testcase>
  </testsuite>
</testsuites>
