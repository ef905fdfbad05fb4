CREATE TABLE IF NOT EXISTS baton_outbox (
    id BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY,
    chroot VARCHAR(500) NOT NULL,
    queue_path VARCHAR(500) NOT NULL,
    payload LONGBLOB NOT NULL,
    trace_context VARCHAR(512) NOT NULL,
    delay_millis BIGINT NOT NULL,
    created_at BIGINT NOT NULL,
    retry_at BIGINT NOT NULL,
    INDEX (retry_at, id)
) ENGINE = InnoDB CHARACTER SET utf8mb4 COLLATE utf8mb4_bin;
