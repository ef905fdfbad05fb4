-- Upgrades the outbox from version 2 to version 3: tasks can be found by their keys, and keep them in the outbox.
-- Instances that use version 2 can keep running. If the script is interrupted, run it again.
-- If your table has another name, replace baton_outbox throughout. In the name of the index, a dot becomes an underscore.

ALTER TABLE baton_outbox_tasks ADD COLUMN IF NOT EXISTS rounding_nanos INT;

-- Calls that schedule tasks wait for this statement. To avoid that, run it beforehand with CREATE INDEX CONCURRENTLY.
CREATE INDEX IF NOT EXISTS baton_outbox_tasks_key
    ON baton_outbox_tasks (queue_path COLLATE "C", task_key COLLATE "C", id) WHERE OCTET_LENGTH(queue_path) <= 1000;

-- A migration that held one table while it waits for the other could deadlock with the running instances.
COMMIT;

ALTER TABLE baton_outbox ADD COLUMN IF NOT EXISTS task_key VARCHAR(500);
