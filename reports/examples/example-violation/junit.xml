<?xml version="1.0" encoding="UTF-8"?>
<testsuites name="seedquake" tests="1" failures="0" errors="0" time="151.339">
  <testsuite name="scenarios/example-violation.yaml" file="scenarios/example-violation.yaml" tests="1" failures="0" errors="0" time="151.339" skipped="0">
    <properties>
      <property name="description" value="an old leader, cut off with one of its clients, answers from what it last knew"/>
      <property name="verdict" value="as expected"/>
      <property name="seed" value="1"/>
      <property name="runs" value="30"/>
      <property name="digest" value="5630fbc1441fe7c2"/>
      <property name="replay" value="npx seedquake replay reports/example-violation-30/counterexample.yaml"/>
    </properties>
    <testcase name="example-violation" classname="seedquake.raft" time="151.339">
      <system-out>linearizable violated at seed 30, after 30 runs

c1's read x returned null, although 2 ms earlier c2's write x = 1 had been acknowledged.
linearizable is violated
seed 30; 5 nodes -&gt; 3, 40 operations -&gt; 1, 1 fault -&gt; 1, plus 2 final requests, in 185 runs

 373.868 ms  n1     acts on its election timer; records term {term: 1} [role follower -&gt; candidate; votedFor null -&gt; n1]
 376.868 ms  n3     receives RequestVote from n1; records term {term: 1} [votedFor null -&gt; n1]
 379.868 ms  n1     receives RequestVoteResponse from n3; records leader {term: 1} [leader none -&gt; n1]
1980.000 ms  fault  lonely-leader begins: partition: leader, for 314 ms; cuts off 10 messages (RequestVote,
                    AppendEntries)
2277.370 ms  n2     acts on its election timer; records term {term: 2}; sends RequestVote to n1, which is cut off
                    (lonely-leader) [role follower -&gt; candidate; votedFor n1 -&gt; n2]
2280.370 ms  n3     receives RequestVote from n2; records term {term: 2} [votedFor n1 -&gt; n2; leader n1 -&gt; none]
2283.370 ms  n2     receives RequestVoteResponse from n3; records leader {term: 2} [leader none -&gt; n2]
2294.000 ms  fault  lonely-leader ends
2312.000 ms  n3     receives AppendEntries from n2; records applied {index: 2, term: 2, request: null} [lastLogIndex 2
                    -&gt; 3]
2315.000 ms  n2     receives AppendEntriesResponse from n3; records committed {index: 3, term: 2}
2318.000 ms  c2     write x = 1 -&gt; ok, from n2, after 318 ms
2323.000 ms  n1     receives &quot;read x&quot; from c1; responds to c1
2326.000 ms  c1     read x -&gt; null, from n1, after 6 ms
2326.000 ms         linearizable is violated

The correct code first differs at 2323.000 ms, on request read from c1: with it, n1 sends AppendEntries to n3 and sends
AppendEntries to n2 (replication.ts:233); here it responds to c1 (reads.ts:20). With the correct code nothing is
violated.

replay:   npx seedquake replay reports/example-violation-30/counterexample.yaml
as found: npx seedquake replay scenarios/example-violation.yaml --seed 30 --strategy random
report:   reports/example-violation-30/</system-out>
    </testcase>
  </testsuite>
</testsuites>
