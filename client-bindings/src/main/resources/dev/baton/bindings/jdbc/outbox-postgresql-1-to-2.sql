-- Upgrades the outbox from version 1 to version 2: delayed rows become tasks with the same due time.
-- Stop all instances that use version 1 first. If the script is interrupted, run it again before you start any.
-- The application needs the same grants on the new table as on the old one.
-- If your table has another name, replace baton_outbox throughout. In the name of the index, a dot becomes an underscore.

CREATE TABLE IF NOT EXISTS baton_outbox_tasks (
    id BYTEA NOT NULL PRIMARY KEY,
    chroot VARCHAR(500) NOT NULL,
    queue_path VARCHAR(500) NOT NULL,
    task_key VARCHAR(500) NOT NULL,
    payload BYTEA NOT NULL,
    trace_context VARCHAR(512) NOT NULL,
    due_at BIGINT NOT NULL
);

CREATE INDEX IF NOT EXISTS baton_outbox_tasks_due_at ON baton_outbox_tasks (due_at);

-- The ID of a task is made from that of its row. LEAST keeps an endless delay from overflowing.
WITH delayed AS (DELETE FROM baton_outbox WHERE delay_millis > 0 RETURNING *)
INSERT INTO baton_outbox_tasks (id, chroot, queue_path, task_key, payload, trace_context, due_at)
SELECT int8send(0) || int8send(id), chroot, queue_path, '', payload, trace_context,
    created_at + LEAST(delay_millis, 9223372036854775807 - created_at)
FROM delayed;

-- The constraint keeps the column if a delayed row is left, even with a tool that goes on after an error, as psql does.
ALTER TABLE baton_outbox DROP CONSTRAINT IF EXISTS no_delay, ADD CONSTRAINT no_delay CHECK (delay_millis = 0);
ALTER TABLE baton_outbox DROP CONSTRAINT no_delay, DROP COLUMN delay_millis;
