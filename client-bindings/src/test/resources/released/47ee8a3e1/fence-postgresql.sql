CREATE TABLE IF NOT EXISTS baton_fence (
    id VARCHAR(64) NOT NULL,
    nesting INT NOT NULL,
    recipe_path VARCHAR(500) NOT NULL,
    token BIGINT NOT NULL,
    used_at BIGINT NOT NULL,
    PRIMARY KEY (id, nesting)
);

CREATE INDEX IF NOT EXISTS baton_fence_used_at ON baton_fence (used_at);
