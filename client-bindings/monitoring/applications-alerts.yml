# Alert rules for Prometheus, for applications that have JobMetrics, QueueMetrics or OutboxMetrics. The Spring Boot
# starter registers them.
#
# All instances report the same value for a job. The rules take the smallest one, because an instance that has lost
# its connection does not learn of new runs. If all instances are down there is no value, so also alert on "up".
groups:
  - name: baton-applications
    rules:
      # The meter counts from the first scheduled time after the last successful run, and is 0 during a pause. So one
      # threshold fits all periods. Raise it for a job whose first run takes longer than this.
      - alert: JobOverdue
        expr: min by (job, path) (baton_job_overdue_seconds) > 900
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The job {{ $labels.path }} is failing, hung or not starting. Run baton jobs {{ $labels.path }}.
          runbook_url: docs/how-to/monitor.md#jobs
      # Only NaN differs from itself, and min returns NaN only if all instances report it.
      - alert: JobStateUnknown
        expr: min by (job, path) (baton_job_overdue_seconds) != min by (job, path) (baton_job_overdue_seconds)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: No instance can read the state of the job {{ $labels.path }}. Check their connections and permissions.
          runbook_url: docs/how-to/monitor.md#jobs
      - alert: QueueHasDeadLetters
        expr: max by (job, queue) (baton_queue_dead_letters) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Items of the queue {{ $labels.queue }} have used up their attempts. baton queues --dead shows why.
          runbook_url: docs/recipes/work-queue.md#inspect-and-repair-queues
      # The meter follows single items, so a stream of failures that each end with the next attempt raises no alert.
      - alert: QueueItemsFailing
        expr: max by (job, queue) (baton_queue_failing_age_seconds) > 300
        labels: {severity: warning}
        annotations:
          summary: Items of the queue {{ $labels.queue }} have been failing for five minutes. baton queues --retrying shows why.
          runbook_url: docs/recipes/work-queue.md#inspect-and-repair-queues
      - alert: QueueNotConsumed
        expr: >-
          (max by (job, queue) (baton_queue_oldest_age_seconds) > 600 and max by (job, queue) (baton_queue_claimed) == 0)
          unless max by (job, queue) (baton_queue_paused) == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Items wait in the queue {{ $labels.queue }}, and no consumer takes any. Check that it has a listener.
          runbook_url: docs/how-to/use-an-outbox.md#when-rows-wait
      - alert: OutboxStuck
        expr: max by (job, table) (baton_outbox_oldest_age_seconds) > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Committed items or due tasks wait in {{ $labels.table }}. The log says whether a queue is full or the ensemble is down.
          runbook_url: docs/how-to/use-an-outbox.md#when-rows-wait
      - alert: OutboxStateUnknown
        expr: max by (job, table) (baton_outbox_rows) != max by (job, table) (baton_outbox_rows)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: No instance can read {{ $labels.table }}. Check the database and the permissions on the table.
          runbook_url: docs/how-to/use-an-outbox.md#when-rows-wait
