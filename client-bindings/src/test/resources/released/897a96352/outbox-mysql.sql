CREATE TABLE IF NOT EXISTS baton_outbox (
    id BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY,
    chroot VARCHAR(500) NOT NULL,
    queue_path VARCHAR(500) NOT NULL,
    payload LONGBLOB NOT NULL,
    trace_context VARCHAR(512) NOT NULL,
    created_at BIGINT NOT NULL,
    retry_at BIGINT NOT NULL,
    task_key VARCHAR(500),
    INDEX (retry_at, id)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;

-- The id is a hash of chroot, queue_path and task_key. After an UPDATE of one of them, the task still runs, but can be
-- neither cancelled nor replaced.
-- due_at is in milliseconds since the epoch, and has been rounded up by rounding_nanos.
CREATE TABLE IF NOT EXISTS baton_outbox_tasks (
    id BINARY(16) NOT NULL PRIMARY KEY,
    chroot VARCHAR(500) NOT NULL,
    queue_path VARCHAR(500) NOT NULL,
    task_key VARCHAR(500) NOT NULL,
    payload LONGBLOB NOT NULL,
    trace_context VARCHAR(512) NOT NULL,
    due_at BIGINT NOT NULL,
    rounding_nanos INT,
    INDEX (due_at),
    INDEX by_key (queue_path(250), task_key, id)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
