# Tests of monitoring/alerts.yml for "promtool test rules". Each series has one value a minute. Each check lists all
# alerts that fire at its time.
rule_files: [../../../monitoring/alerts.yml]
evaluation_interval: 1m
tests:
  - name: all members are down
    interval: 1m
    input_series:
      - {series: 'baton_ready{job="zk",instance="1"}', values: 1x4 stale}
      - {series: 'baton_ready{job="zk",instance="2"}', values: 1x4 stale}
      - {series: 'baton_ready{job="zk",instance="3"}', values: 1x4 stale}
    promql_expr_test:
      - {expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 7m, exp_samples: [{labels: '{alertname="AllServersDown"}', value: 1}]}
      - {expr: *firing, eval_time: 3h, exp_samples: [{labels: '{alertname="AllServersDown"}', value: 1}]}
  - name: a standalone server is down beside a healthy ensemble, and returns
    interval: 1m
    input_series:
      - {series: 'baton_ready{job="alone",instance="1"}', values: 1x4 stale _x4 1x5}
      - {series: 'baton_ready{job="zk",instance="1"}', values: 1x15}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 7m, exp_samples: [{labels: '{alertname="AllServersDown"}', value: 1}]}
      - {expr: *firing, eval_time: 12m, exp_samples: []}
  - name: one member is down
    interval: 1m
    input_series:
      - {series: 'baton_ready{job="zk",instance="1"}', values: 1x4 stale}
      - {series: 'baton_ready{job="zk",instance="2"}', values: 1x20}
      - {series: 'baton_member_reachable{job="zk",instance="2",member="1"}', values: 1x4 0x15}
      - {series: 'baton_member_reachable{job="zk",instance="3",member="1"}', values: 1x4 0x15}
      - {series: 'synced_followers{job="zk",instance="2"}', values: 2x4 1x15}
      - {series: 'quorum_size{job="zk",instance="2"}', values: 3x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 6m, exp_samples: []}
      - {expr: *firing, eval_time: 8m, exp_samples: [{labels: '{alertname="MemberUnreachable"}', value: 1}]}
      - {expr: *firing, eval_time: 11m, exp_samples: [{labels: '{alertname="MemberUnreachable"}', value: 1}, {labels: '{alertname="FollowerBehind"}', value: 1}]}
  - name: the leader misses a member about which a follower knows nothing
    interval: 1m
    input_series:
      - {series: 'baton_member_reachable{job="zk",instance="2",member="1"}', values: NaN NaN NaN NaN NaN}
      - {series: 'baton_member_reachable{job="zk",instance="3",member="1"}', values: 0x4}
    promql_expr_test:
      - {expr: *firing, eval_time: 3m, exp_samples: [{labels: '{alertname="MemberUnreachable"}', value: 1}]}
  - name: members disagree about their data while nobody writes
    interval: 1m
    input_series:
      - {series: 'digest_mismatches_count{job="zk",instance="1"}', values: 0x20}
      - {series: 'baton_condition{job="zk",instance="1",condition="data-differs"}', values: 1x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 20m, exp_samples: [{labels: '{alertname="DataDiffers"}', value: 1}]}
  - name: only one of two members misses a third
    interval: 1m
    input_series:
      - {series: 'baton_member_reachable{job="zk",instance="2",member="1"}', values: 0x10}
      - {series: 'baton_member_reachable{job="zk",instance="3",member="1"}', values: 1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m, exp_samples: []}
  - name: the members run without a quorum
    interval: 1m
    input_series:
      - {series: 'baton_ready{job="zk",instance="1"}', values: 1x4 0x15}
      - {series: 'baton_ready{job="zk",instance="2"}', values: 1x4 0x15}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - {expr: *firing, eval_time: 7m, exp_samples: [{labels: '{alertname="NoQuorum"}', value: 1}]}
  - name: one member is not ready
    interval: 1m
    input_series:
      - {series: 'baton_ready{job="zk",instance="1"}', values: 1x4 0x15}
      - {series: 'baton_ready{job="zk",instance="2"}', values: 1x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - {expr: *firing, eval_time: 11m, exp_samples: [{labels: '{alertname="MemberNotReady"}', value: 1}]}
  - name: elections repeat
    interval: 1m
    input_series:
      - {series: 'looking_count{job="zk",instance="1"}', values: 1x20 2x20 3+1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 30m, exp_samples: []}
      - {expr: *firing, eval_time: 48m, exp_samples: [{labels: '{alertname="FrequentElections"}', value: 1}]}
  # Members 3 and 2 each lead when they stop, and then this member restarts. Every start counts as looking.
  - name: a rolling restart
    interval: 35s
    input_series:
      - {series: 'looking_count{job="zk",instance="1"}', values: 1x34 2 3 1x30}
    promql_expr_test:
      - {expr: *firing, eval_time: 25m, exp_samples: []}
  - name: the disk is slow
    interval: 1m
    input_series:
      - {series: 'baton_condition{job="zk",instance="1",condition="disk-slow"}', values: 0x4 1x1 0x3 1x10}
      - {series: 'baton_condition{job="zk",instance="1",condition="no-clients"}', values: 1x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 15m, exp_samples: []}
      - {expr: *firing, eval_time: 17m, exp_samples: [{labels: '{alertname="SlowDisk"}', value: 1}]}
  - name: the disk fills quickly
    interval: 1m
    input_series:
      - {series: 'baton_disk_free_bytes{job="zk",instance="1",dir="dataDir"}', values: 100000000000x60 100000000000-1000000000x40}
    promql_expr_test:
      - {expr: *firing, eval_time: 60m, exp_samples: []}
      - {expr: *firing, eval_time: 100m, exp_samples: [{labels: '{alertname="DiskFull"}', value: 1}]}
  - name: the disk has little space
    interval: 1m
    input_series:
      - {series: 'baton_disk_free_bytes{job="zk",instance="1",dir="dataDir"}', values: 60000000000x20}
      - {series: 'baton_condition{job="zk",instance="1",condition="disk-low"}', values: 1x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 9m, exp_samples: []}
      - {expr: *firing, eval_time: 11m, exp_samples: [{labels: '{alertname="DiskFull"}', value: 1}]}
  - name: requests wait
    interval: 1m
    input_series:
      - {series: 'outstanding_requests{job="zk",instance="1"}', values: 400x10 600x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 15m, exp_samples: []}
      - {expr: *firing, eval_time: 17m, exp_samples: [{labels: '{alertname="RequestsWait"}', value: 1}]}
  - name: sessions expire
    interval: 1m
    input_series:
      - {series: 'stale_sessions_expired{job="zk",instance="1"}', values: 0+30x15 600+150x15}
    promql_expr_test:
      - {expr: *firing, eval_time: 15m, exp_samples: []}
      - {expr: *firing, eval_time: 28m, exp_samples: [{labels: '{alertname="SessionsExpire"}', value: 1}]}
  - name: the znodes grow to their limit
    interval: 1m
    input_series:
      - {series: 'baton_condition{job="zk",instance="1",condition="znode-memory-near-limit"}', values: 0x9 1x20}
      - {series: 'baton_condition{job="zk",instance="1",condition="znode-memory-at-limit"}', values: 0x19 1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 14m, exp_samples: []}
      - {expr: *firing, eval_time: 21m, exp_samples: [{labels: '{alertname="LimitNear"}', value: 1}]}
      - expr: *firing
        eval_time: 23m
        exp_samples: [{labels: '{alertname="LimitNear"}', value: 1}, {labels: '{alertname="LimitReached"}', value: 1}]
  - name: a port is blocked
    interval: 1m
    input_series:
      - {series: 'baton_condition{job="zk",instance="1",condition="link-failing"}', values: 0x9 1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 11m, exp_samples: []}
      - {expr: *firing, eval_time: 13m, exp_samples: [{labels: '{alertname="LinkFailing"}', value: 1}]}
  - name: clients have seen newer data
    interval: 1m
    input_series:
      - {series: 'baton_condition{job="zk",instance="1",condition="clients-ahead"}', values: 0x10 1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 11m, exp_samples: []}
      - {expr: *firing, eval_time: 14m, exp_samples: [{labels: '{alertname="ClientsAhead"}', value: 1}]}
  - name: clients keep failing to authenticate, but a single refusal is no alert
    interval: 1m
    input_series:
      - {series: 'baton_condition{job="zk",instance="1",condition="clients-unauthenticated"}', values: 0x4 1 0x4 1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 6m, exp_samples: []}
      - {expr: *firing, eval_time: 14m, exp_samples: [{labels: '{alertname="ClientsUnauthenticated"}', value: 1}]}
  - name: only a limit that refuses all clients is critical
    interval: 1m
    input_series:
      - {series: 'baton_condition{job="zk",instance="1",condition="connections-at-limit"}', values: 1x5}
      - {series: 'baton_condition{job="zk",instance="1",condition="connections-per-address-at-limit"}', values: 1x5}
    promql_expr_test:
      - expr: count by (condition) (ALERTS{alertname="LimitReached",severity="critical"})
        eval_time: 4m
        exp_samples: [{labels: '{condition="connections-at-limit"}', value: 1}]
  - name: the heap is full
    interval: 1m
    input_series:
      - {series: 'jvm_memory_bytes_used{job="zk",instance="1",area="heap"}', values: 850x20 950x20}
      - {series: 'jvm_memory_bytes_max{job="zk",instance="1",area="heap"}', values: 1000x41}
    promql_expr_test:
      - {expr: *firing, eval_time: 35m, exp_samples: []}
      - {expr: *firing, eval_time: 37m, exp_samples: [{labels: '{alertname="HeapFull"}', value: 1}]}
  - name: the data of a member differs
    interval: 1m
    input_series:
      - {series: 'digest_mismatches_count{job="zk",instance="1"}', values: 0x10 1x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m, exp_samples: []}
      - {expr: *firing, eval_time: 12m, exp_samples: [{labels: '{alertname="DataDiffers"}', value: 1}]}
  - name: a certificate is due for renewal, and is renewed
    interval: 1m
    input_series:
      - {series: 'baton_condition{job="zk",instance="1",condition="certificate-expiring"}', values: 0x10 1x10 0x5}
      - {series: 'baton_certificate_expiry_seconds{job="zk",instance="1"}', values: 1210200-60x20 7776000x5}
    promql_expr_test:
      - {expr: *firing, eval_time: 14m, exp_samples: []}
      - {expr: *firing, eval_time: 18m, exp_samples: [{labels: '{alertname="CertificateExpires"}', value: 1}]}
      - {expr: *firing, eval_time: 23m, exp_samples: []}
  - name: a renewed certificate is unusable, and is corrected
    interval: 1m
    input_series:
      - {series: 'baton_condition{job="zk",instance="1",condition="certificate-rejected"}', values: 0x10 1x10 0x5}
      - {series: 'baton_certificate_expiry_seconds{job="zk",instance="1"}', values: 7776000x25}
    promql_expr_test:
      - {expr: *firing, eval_time: 18m, exp_samples: [{labels: '{alertname="CertificateRejected"}', value: 1}]}
      - {expr: *firing, eval_time: 23m, exp_samples: []}
