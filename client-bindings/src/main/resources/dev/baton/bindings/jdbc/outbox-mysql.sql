CREATE TABLE IF NOT EXISTS baton_outbox (
    id BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY,
    chroot VARCHAR(500) NOT NULL,
    queue_path VARCHAR(500) NOT NULL,
    payload LONGBLOB NOT NULL,
    trace_context VARCHAR(512) NOT NULL,
    created_at BIGINT NOT NULL,
    retry_at BIGINT NOT NULL,
    INDEX (retry_at, id)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;

-- The id is a hash of chroot, queue_path and task_key. After an UPDATE of one of them, the task still runs, but can be
-- neither cancelled nor replaced.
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
