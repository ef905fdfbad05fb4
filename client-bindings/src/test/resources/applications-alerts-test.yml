# Tests of monitoring/applications-alerts.yml for "promtool test rules". Each series has one value a minute.
rule_files: [../../../monitoring/applications-alerts.yml]
evaluation_interval: 1m
tests:
  - name: a job fails beside a healthy one, and then succeeds
    interval: 1m
    input_series:
      - {series: 'baton_job_overdue_seconds{job="shop",instance="1",path="/jobs/report"}', values: 0+60x20 0x10}
      - {series: 'baton_job_overdue_seconds{job="shop",instance="2",path="/jobs/report"}', values: 0+60x20 0x10}
      - {series: 'baton_job_overdue_seconds{job="shop",instance="1",path="/jobs/clean-up"}', values: 0x30}
    promql_expr_test:
      - {expr: &firing 'count by (alertname) (ALERTS{alertstate="firing"})', eval_time: 15m, exp_samples: []}
      - {expr: *firing, eval_time: 18m, exp_samples: [{labels: '{alertname="JobOverdue"}', value: 1}]}
      - {expr: *firing, eval_time: 23m, exp_samples: []}
  - name: a monthly job and a paused job have not run for weeks
    interval: 1m
    input_series:
      - {series: 'baton_job_last_success_age_seconds{job="shop",path="/jobs/monthly"}', values: 2000000+60x30}
      - {series: 'baton_job_overdue_seconds{job="shop",path="/jobs/monthly"}', values: 0x30}
      - {series: 'baton_job_last_success_age_seconds{job="shop",path="/jobs/paused"}', values: 2000000+60x30}
      - {series: 'baton_job_overdue_seconds{job="shop",path="/jobs/paused"}', values: 0x30}
    promql_expr_test:
      - {expr: *firing, eval_time: 30m, exp_samples: []}
  - name: one instance has lost its connection, and one has never had one
    interval: 1m
    input_series:
      - {series: 'baton_job_overdue_seconds{job="shop",instance="1",path="/jobs/report"}', values: 0+60x30}
      - {series: 'baton_job_overdue_seconds{job="shop",instance="2",path="/jobs/report"}', values: NaN+0x30}
      - {series: 'baton_job_overdue_seconds{job="shop",instance="3",path="/jobs/report"}', values: 0x30}
    promql_expr_test:
      - {expr: *firing, eval_time: 30m, exp_samples: []}
  - name: no instance can read the state
    interval: 1m
    input_series:
      - {series: 'baton_job_overdue_seconds{job="shop",instance="1",path="/jobs/report"}', values: NaN+0x30}
    promql_expr_test:
      - {expr: *firing, eval_time: 14m, exp_samples: []}
      - {expr: *firing, eval_time: 17m, exp_samples: [{labels: '{alertname="JobStateUnknown"}', value: 1}]}
  - name: a dead letter arrives and is requeued, and one instance cannot read the queue
    interval: 1m
    input_series:
      - {series: 'baton_queue_dead_letters{job="shop",instance="1",queue="orders"}', values: 0x5 1x5 0x5}
      - {series: 'baton_queue_dead_letters{job="shop",instance="2",queue="orders"}', values: NaN+0x17}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - {expr: *firing, eval_time: 9m, exp_samples: [{labels: '{alertname="QueueHasDeadLetters"}', value: 1}]}
      - {expr: *firing, eval_time: 14m, exp_samples: []}
  - name: one queue has no consumer until it gets one, and another has a long backlog
    interval: 1m
    input_series:
      - {series: 'baton_queue_oldest_age_seconds{job="shop",instance="1",queue="old"}', values: 0+60x20}
      - {series: 'baton_queue_claimed{job="shop",instance="1",queue="old"}', values: 0x15 1x4}
      - {series: 'baton_queue_oldest_age_seconds{job="shop",instance="2",queue="old"}', values: NaN+0x20}
      - {series: 'baton_queue_claimed{job="shop",instance="2",queue="old"}', values: NaN+0x20}
      - {series: 'baton_queue_oldest_age_seconds{job="shop",instance="1",queue="busy"}', values: 3600x20}
      - {series: 'baton_queue_claimed{job="shop",instance="1",queue="busy"}', values: 4x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 10m, exp_samples: []}
      - {expr: *firing, eval_time: 13m, exp_samples: [{labels: '{alertname="QueueNotConsumed"}', value: 1}]}
      - {expr: *firing, eval_time: 17m, exp_samples: []}
  - name: a queue is paused, and has no consumer after it is resumed
    interval: 1m
    input_series:
      - {series: 'baton_queue_oldest_age_seconds{job="shop",instance="1",queue="mails"}', values: 0+60x25}
      - {series: 'baton_queue_claimed{job="shop",instance="1",queue="mails"}', values: 0x25}
      - {series: 'baton_queue_paused{job="shop",instance="1",queue="mails"}', values: 1x19 0x5}
      - {series: 'baton_queue_paused{job="shop",instance="2",queue="mails"}', values: NaN+0x25}
    promql_expr_test:
      - {expr: *firing, eval_time: 18m, exp_samples: []}
      - {expr: *firing, eval_time: 23m, exp_samples: [{labels: '{alertname="QueueNotConsumed"}', value: 1}]}
  - name: items fail during an outage, and those of another queue always succeed at their next attempt
    interval: 1m
    input_series:
      - {series: 'baton_queue_failing_age_seconds{job="shop",instance="1",queue="mails"}', values: 0+60x10 0x5}
      - {series: 'baton_queue_failing_age_seconds{job="shop",instance="2",queue="mails"}', values: NaN+0x16}
      - {series: 'baton_queue_failing_age_seconds{job="shop",instance="1",queue="busy"}', values: 1x16}
    promql_expr_test:
      - {expr: *firing, eval_time: 4m, exp_samples: []}
      - {expr: *firing, eval_time: 7m, exp_samples: [{labels: '{alertname="QueueItemsFailing"}', value: 1}]}
      - {expr: *firing, eval_time: 13m, exp_samples: []}
  - name: a row waits in the outbox, and one instance cannot read the table
    interval: 1m
    input_series:
      - {series: 'baton_outbox_oldest_age_seconds{job="shop",instance="1",table="baton_outbox"}', values: 0+60x10 0x10}
      - {series: 'baton_outbox_rows{job="shop",instance="1",table="baton_outbox"}', values: 1x10 0x10}
      - {series: 'baton_outbox_oldest_age_seconds{job="shop",instance="2",table="baton_outbox"}', values: NaN+0x20}
      - {series: 'baton_outbox_rows{job="shop",instance="2",table="baton_outbox"}', values: NaN+0x20}
    promql_expr_test:
      - {expr: *firing, eval_time: 5m, exp_samples: []}
      - {expr: *firing, eval_time: 8m, exp_samples: [{labels: '{alertname="OutboxStuck"}', value: 1}]}
      - {expr: *firing, eval_time: 13m, exp_samples: []}
  - name: no instance can read the outbox
    interval: 1m
    input_series:
      - {series: 'baton_outbox_rows{job="shop",instance="1",table="baton_outbox"}', values: NaN+0x10}
    promql_expr_test:
      - {expr: *firing, eval_time: 7m, exp_samples: [{labels: '{alertname="OutboxStateUnknown"}', value: 1}]}
