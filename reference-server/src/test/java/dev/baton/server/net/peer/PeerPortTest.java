package dev.baton.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.ConnectTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.channels.ClosedChannelException;
import org.junit.jupiter.api.Test;

/** Checks the reasons that operators see when a member cannot connect. */
class PeerPortTest {
    @Test
    void eachFailureHasAReason() {
        assertThat(PeerPort.textOf(new ConnectTimeoutException("after 1000 ms")))
                .isEqualTo("no answer");
        assertThat(PeerPort.textOf(new ConnectException("finishConnect(..) failed: Connection refused: zk1/10.0.0.1")))
                .isEqualTo("connection refused");
        assertThat(PeerPort.textOf(
                        new IOException("finishConnect(..) failed with error(-104): Connection reset by peer")))
                .isEqualTo("connection reset");
        assertThat(PeerPort.textOf(new ClosedChannelException())).isEqualTo("connection closed");
        assertThat(PeerPort.textOf(new ConnectException("No route to host"))).isEqualTo("No route to host");
    }
}
