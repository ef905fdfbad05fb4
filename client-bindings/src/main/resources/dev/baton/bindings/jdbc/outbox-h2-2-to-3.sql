-- Upgrades the outbox from version 2 to version 3: tasks can be found by their keys, and keep them in the outbox.
-- Instances that use version 2 can keep running. If the script is interrupted, run it again.
-- If your table has another name, replace baton_outbox throughout. In the name of the index, a dot becomes an underscore.

ALTER TABLE baton_outbox_tasks ADD COLUMN IF NOT EXISTS rounding_nanos INT;

CREATE INDEX IF NOT EXISTS baton_outbox_tasks_key ON baton_outbox_tasks (queue_path, task_key, id);

ALTER TABLE baton_outbox ADD COLUMN IF NOT EXISTS task_key VARCHAR(500);
