package dev.baton.spring.queue;

import java.nio.file.Path;

class H2OutboxTest extends TaskSuite {
    @Override
    String startDatabase(Path dir) {
        return "jdbc:h2:mem:outbox;DB_CLOSE_DELAY=-1;LOCK_TIMEOUT=60000";
    }
}
