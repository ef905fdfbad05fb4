# Alert rules for Prometheus. They assume that one job scrapes all members of one ensemble.
groups:
  - name: baton
    rules:
      # A server that is down has no series. So this rule knows an ensemble by its series of the last week.
      - alert: AllServersDown
        expr: max by (job) (max_over_time(baton_ready[7d])) unless max by (job) (baton_ready)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No server of {{ $labels.job }} answers. All members are down, or the standalone server is.
      - alert: NoQuorum
        expr: max by (job) (baton_ready) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No member serves clients. The command members shows who is missing.
      - alert: MemberNotReady
        expr: baton_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member does not serve clients. Its path /health/ready says why.
      - alert: MemberUnreachable
        expr: max by (job, member) (baton_member_reachable) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: No other member reaches member {{ $labels.member }}.
      - alert: FollowerBehind
        expr: synced_followers < quorum_size - 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The leader does not serve all voters. If another member fails, the ensemble can lose its quorum.
      - alert: FrequentElections
        expr: increase(looking_count[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: Members lose their leader again and again. Look for slow disks, long pauses and network faults.
      - alert: SlowDisk
        expr: fsynctime{quantile="0.99"} > 200
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The disk needs {{ $value }} ms to sync the log, and each write waits for it.
      - alert: DiskFull
        expr: predict_linear(baton_disk_free_bytes[1h], 4 * 3600) < 0 or baton_disk_free_bytes < 1e9
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.dir }} is full soon. The server stops when it cannot write.
      - alert: RequestsWait
        expr: outstanding_requests > 500
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Many requests wait for an answer.
      - alert: SessionsExpire
        expr: rate(stale_sessions_expired[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Many clients lose their sessions. They have long pauses, or the network loses their messages.
      - alert: FileDescriptors
        expr: open_file_descriptor_count / max_file_descriptor_count > 0.85
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The file descriptors are nearly used up. The server then refuses clients.
      - alert: HeapFull
        expr: jvm_memory_bytes_used{area="heap"} / jvm_memory_bytes_max{area="heap"} > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The heap is nearly full. Delete znodes or give the JVM more memory.
      - alert: DataDiffers
        expr: increase(digest_mismatches_count[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: The data of this member differs from the leader's. Replace its data directory.
