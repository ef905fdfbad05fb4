-- Upgrades the outbox from version 2 to version 3: tasks can be found by their keys, and keep them in the outbox.
-- Instances that use version 2 can keep running. If the script is interrupted, run the statements that are left.
-- If your table has another name, replace baton_outbox throughout.

ALTER TABLE baton_outbox_tasks ADD COLUMN rounding_nanos INT;

CREATE INDEX by_key ON baton_outbox_tasks (queue_path(250), task_key, id);

ALTER TABLE baton_outbox ADD COLUMN task_key VARCHAR(500);
