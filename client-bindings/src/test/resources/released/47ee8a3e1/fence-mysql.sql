CREATE TABLE IF NOT EXISTS baton_fence (
    id VARCHAR(64) CHARACTER SET ascii NOT NULL,
    nesting INT NOT NULL,
    recipe_path VARCHAR(500) CHARACTER SET utf8mb4 NOT NULL,
    token BIGINT NOT NULL,
    used_at BIGINT NOT NULL,
    PRIMARY KEY (id, nesting),
    INDEX (used_at)
) ENGINE = InnoDB;
