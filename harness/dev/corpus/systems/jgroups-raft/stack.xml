<!-- The release's raft.xml, but over TCP, with shorter timeouts, with fsync, and without FD_SOCK, flow control, fragmentation and CLIENT. -->
<config xmlns="urn:org:jgroups">
  <TCP bind_addr="${host}" bind_port="${peer}" port_range="0" sock_conn_timeout="300" diag.enabled="false"/>
  <TCPPING initial_hosts="${peers}" port_range="0"/>
  <MERGE3 min_interval="1000" max_interval="3000"/>
  <FD_ALL3 interval="500" timeout="${SUSPECT_MS:2000}"/>
  <VERIFY_SUSPECT timeout="500"/>
  <pbcast.NAKACK2 xmit_interval="500" use_mcast_xmit="false" discard_delivered_msgs="true"/>
  <UNICAST3 xmit_interval="500" conn_expiry_timeout="0"/>
  <pbcast.STABLE desired_avg_gossip="50000" max_bytes="4M"/>
  <raft.NO_DUPES/>
  <pbcast.GMS print_local_addr="false" join_timeout="1000"/>
  <raft.ELECTION/>
  <raft.RAFT members="${members}" raft_id="${id}" log_dir="${folder}" log_use_fsync="true" max_log_size="${MAX_LOG_SIZE:1000000}"/>
  <raft.REDIRECT/>
</config>
