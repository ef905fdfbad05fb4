# Alert rules for Prometheus. They assume that one job scrapes all members of one ensemble.
# Apache ZooKeeper has no baton_ready, so in a mixed ensemble AllServersDown and NoQuorum judge only the Baton members.
groups:
  - name: baton
    rules:
      # A server that is down has no series, so this rule recognizes an ensemble by its series from the last week.
      - alert: AllServersDown
        expr: max by (job) (max_over_time(baton_ready[7d])) unless max by (job) (baton_ready)
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: All Baton servers of {{ $labels.job }} are down or cannot be scraped.
          runbook_url: docs/runbook/no-quorum.md
      - alert: NoQuorum
        expr: max by (job) (baton_ready) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No Baton member is serving clients. The 'members' admin command shows which are missing.
          runbook_url: docs/runbook/no-quorum.md
      - alert: MemberNotReady
        expr: baton_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member is not serving clients. Its /health/ready endpoint gives the reason.
          runbook_url: docs/runbook/member-missing.md
      # A member without evidence about another one reports NaN, which max ignores.
      - alert: MemberUnreachable
        expr: max by (job, member) (baton_member_reachable) == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: No other member can reach member {{ $labels.member }}.
          runbook_url: docs/runbook/member-missing.md
      - alert: FollowerBehind
        expr: synced_followers < quorum_size - 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Not all voters are in sync with the leader. If another member fails, the ensemble can lose its quorum.
          runbook_url: docs/runbook/member-missing.md
      # A member also looks for the leader once when it starts, which is not an election.
      - alert: FrequentElections
        expr: increase(looking_count[15m]) - resets(looking_count[15m]) > 3
        labels: {severity: warning}
        annotations:
          summary: Leader elections are happening repeatedly. Look for slow disks, long pauses and network faults.
          runbook_url: docs/runbook/member-missing.md
      - alert: SlowDisk
        expr: baton_condition{condition="disk-slow"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The disk is slow to sync the transaction log, and writes wait for it.
          runbook_url: docs/runbook/slow-writes.md
      - alert: DiskFull
        expr: baton_condition{condition="disk-low"} == 1 or on (job, instance) predict_linear(baton_disk_free_bytes[1h], 4 * 3600) < 0
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: A disk has less than 10% left, or will be full within four hours. The server stops when it cannot write.
          runbook_url: docs/runbook/disk-full.md
      - alert: RequestsWait
        expr: outstanding_requests > 500
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Many requests are waiting for a response.
          runbook_url: docs/runbook/slow-writes.md
      - alert: SessionsExpire
        expr: rate(stale_sessions_expired[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Many sessions are expiring. Look for long client pauses and packet loss.
          runbook_url: docs/runbook/sessions-expire.md
      - alert: LimitNear
        expr: baton_condition{condition=~".*-near-limit"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: More than 75% of a limit is in use ({{ $labels.condition }}). The server refuses work at the limit.
          runbook_url: docs/runbook/limits.md
      # The condition lasts for a minute after a refusal, so a single one does not raise this alert.
      - alert: LimitReached
        expr: baton_condition{condition=~".*-at-limit"} == 1
        for: 2m
        labels:
          # The other limits refuse only the clients that use too much.
          severity: '{{ if match "^(znode-memory|sessions|connections|file-descriptors)-at" $labels.condition }}critical{{ else }}warning{{ end }}'
        annotations:
          summary: The server is refusing work ({{ $labels.condition }}). Run baton status.
          runbook_url: docs/runbook/limits.md
      - alert: ClientsAhead
        expr: baton_condition{condition="clients-ahead"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: This member refuses clients that have seen newer data than it has. Its log names them.
          runbook_url: docs/runbook/limits.md#clients-are-ahead
      - alert: ClientsUnauthenticated
        expr: baton_condition{condition="clients-unauthenticated"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: This member refuses clients that lack the required authentication. Its log names them.
          runbook_url: docs/runbook/limits.md#clients-are-not-authenticated
      - alert: LinkFailing
        expr: baton_condition{condition="link-failing"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: This member cannot connect to a running member. baton status names the address and the reason.
          runbook_url: docs/runbook/no-quorum.md
      - alert: HeapFull
        expr: jvm_memory_bytes_used{area="heap"} / jvm_memory_bytes_max{area="heap"} > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The heap is nearly full. Delete znodes or give the JVM more memory.
          runbook_url: docs/runbook/memory.md
      - alert: DataDiffers
        expr: baton_condition{condition="data-differs"} == 1 or on (job, instance) increase(digest_mismatches_count[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: The data of this member differs from that of others. Run baton status.
          runbook_url: docs/runbook/data-differs.md
      # The condition takes the lifetime into account, so a short-lived certificate does not raise this alert all the time.
      - alert: CertificateExpires
        expr: baton_certificate_expiry_seconds and ignoring (condition) baton_condition{condition=~"certificate-expir.*"} == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A certificate of this member has {{ $value | humanizeDuration }} left. Once it has expired, new TLS connections fail.
          runbook_url: docs/runbook/certificates.md
      - alert: CertificateRejected
        expr: baton_condition{condition="certificate-rejected"} == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: This member cannot use its changed TLS files. The previous ones work only until it restarts.
          runbook_url: docs/runbook/certificates.md
