package dev.baton.client.cache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.baton.client.BatonClient;
import dev.baton.client.FakeServer;
import dev.baton.data.ErrorCode;
import dev.baton.wire.op.OpCode;
import dev.baton.wire.session.ReplyHeader;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Isolated("While another test initializes SLF4J, LoggerFactory returns substitutes instead of Logback's loggers.")
class CacheWarningsTest {
    private static void rejectEverything(FakeServer.Connection connection) throws IOException {
        connection.handshake();
        while (true) {
            var request = connection.readFrame();
            int xid = request.readInt();
            if (request.readInt() == OpCode.CLOSE_SESSION.code()) {
                return;
            }
            connection.send(new ReplyHeader(xid, 1, ErrorCode.NO_AUTH.code()));
        }
    }

    @Test
    void aCacheWhoseWatchIsRejectedLogsAWarning() {
        List<String> warnings = new CopyOnWriteArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (event.getLevel().equals(Level.WARN)) {
                    warnings.add(event.getFormattedMessage());
                }
            }
        };
        Logger logger = (Logger) LoggerFactory.getLogger("dev.baton.client");
        appender.start();
        logger.addAppender(appender);
        try (FakeServer server = new FakeServer(CacheWarningsTest::rejectEverything);
                BatonClient client = BatonClient.connect(server.address());
                TreeCache tree = TreeCache.on(client, "/rejected-tree");
                WatchStream stream = WatchStream.on(client, "/rejected-stream");
                NearCache near = NearCache.on(client, "/rejected-near")) {
            tree.start();
            stream.start();
            near.start();

            await().atMost(Duration.ofSeconds(60))
                    .untilAsserted(() -> assertThat(String.join("\n", warnings))
                            .contains("/rejected-tree", "/rejected-stream", "/rejected-near", "NoAuthException"));
        } finally {
            logger.detachAppender(appender);
        }
    }
}
