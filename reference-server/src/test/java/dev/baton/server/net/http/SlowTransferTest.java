package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpVersion;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SlowTransferTest {
    private int answerBytes;

    @Test
    void theTimeoutOfAnAnswerGrowsWithItsSize() {
        AdminHttpServer.Settings settings =
                new AdminHttpServer.Settings(null, false, "/commands", null, null, Set.of());
        try (AdminHttpServer server = AdminHttpServer.start(settings, cause -> {})) {
            ChannelOutboundHandlerAdapter slowLink = new ChannelOutboundHandlerAdapter() {
                @Override
                public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
                    FullHttpResponse response = (FullHttpResponse) message;
                    answerBytes = response.content().readableBytes();
                    response.release();
                }
            };
            EmbeddedChannel channel = new EmbeddedChannel(slowLink, new AdminHttpHandler(server, false));
            channel.freezeTime();
            channel.writeInbound(new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, "/commands"));

            pass(channel, 60_000);
            pass(channel, answerBytes / 50);
            assertThat(channel.isOpen()).isTrue();

            pass(channel, answerBytes / 25);
            assertThat(channel.isOpen()).isFalse();
        }
    }

    private static void pass(EmbeddedChannel channel, long millis) {
        channel.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }
}
