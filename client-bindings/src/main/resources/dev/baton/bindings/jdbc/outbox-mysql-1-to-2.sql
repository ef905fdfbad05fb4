-- Upgrades the outbox from version 1 to version 2: delayed rows become tasks with the same due time.
-- Stop all instances that use version 1 first. If the script is interrupted, run it again before you start any.
-- The application needs the same grants on the new table as on the old one.
-- If your table has another name, replace baton_outbox throughout.

CREATE TABLE IF NOT EXISTS baton_outbox_tasks (
    id BINARY(16) NOT NULL PRIMARY KEY,
    chroot VARCHAR(500) NOT NULL,
    queue_path VARCHAR(500) NOT NULL,
    task_key VARCHAR(500) NOT NULL,
    payload LONGBLOB NOT NULL,
    trace_context VARCHAR(512) NOT NULL,
    due_at BIGINT NOT NULL,
    INDEX (due_at)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;

-- The ID of a task is made from that of its row, so that a second run copies no row twice.
-- LEAST keeps an endless delay from overflowing.
INSERT INTO baton_outbox_tasks (id, chroot, queue_path, task_key, payload, trace_context, due_at)
SELECT UNHEX(LPAD(HEX(o.id), 32, '0')), chroot, queue_path, '', payload, trace_context,
    created_at + LEAST(delay_millis, 9223372036854775807 - created_at)
FROM baton_outbox o
WHERE delay_millis > 0
    AND NOT EXISTS (SELECT 1 FROM baton_outbox_tasks t WHERE t.id = UNHEX(LPAD(HEX(o.id), 32, '0')));

-- With sql_safe_updates, a DELETE needs a condition on a key.
DELETE FROM baton_outbox WHERE id > 0 AND delay_millis > 0
    AND EXISTS (SELECT 1 FROM baton_outbox_tasks t WHERE t.id = UNHEX(LPAD(HEX(baton_outbox.id), 32, '0')));

-- The column stays if a delayed row is left, even with a tool that goes on after an error.
SET @last_step = IF(EXISTS (SELECT 1 FROM baton_outbox WHERE delay_millis > 0),
    'SELECT `delayed rows are left`',
    'ALTER TABLE baton_outbox DROP COLUMN delay_millis');
PREPARE last_step FROM @last_step;
EXECUTE last_step;
