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

c1's read y returned null, although 10 ms earlier c2's write y = 14 had been acknowledged.
linearizable is violated
seed 30; 5 nodes -&gt; 3, 40 operations -&gt; 2, 1 fault -&gt; 1, in 205 runs

415.953 ms  n1     acts on its election timer; records term {term: 1} [role follower -&gt; candidate; votedFor null -&gt; n1]
418.953 ms  n4     receives RequestVote from n1; records term {term: 1} [votedFor null -&gt; n1]
421.953 ms  n1     receives RequestVoteResponse from n4; records leader {term: 1} [leader none -&gt; n1]
500.000 ms  fault  lonely-leader begins: hold: leader, clients: keep, for 434 ms; holds back 14 messages (RequestVote,
                   AppendEntries)
884.135 ms  n4     acts on its election timer; records term {term: 2}; sends RequestVote to n1, which is held back
                   (lonely-leader) [role follower -&gt; candidate; votedFor n1 -&gt; n4]
887.135 ms  n2     receives RequestVote from n4; records term {term: 2} [votedFor n1 -&gt; n4; leader n1 -&gt; none]
890.135 ms  n4     receives RequestVoteResponse from n2; records leader {term: 2} [leader none -&gt; n4]
912.000 ms  n2     receives AppendEntries from n4; records applied {index: 1, term: 1, request: null} [lastLogIndex 2 -&gt;
                   3; commitIndex 0 -&gt; 2]
915.000 ms  n4     receives AppendEntriesResponse from n2; records committed {index: 3, term: 2}
918.000 ms  c2     write y = 14 -&gt; ok, from n4, after 318 ms
931.000 ms  n1     receives &quot;read y&quot; from c1; responds to c1
934.000 ms  c1     read y -&gt; null, from n1, after 6 ms
934.000 ms         linearizable is violated

The correct code first differs at 931.000 ms, on request read from c1: with it, n1 sends AppendEntries to n2 and sends
AppendEntries to n4 (replication.ts:233); here it responds to c1 (reads.ts:20). With the correct code nothing is
violated.

replay:   npx seedquake replay reports/example-violation-30/counterexample.yaml
as found: npx seedquake replay scenarios/example-violation.yaml --seed 30 --strategy random
report:   reports/example-violation-30/</system-out>
    </testcase>
  </testsuite>
</testsuites>
