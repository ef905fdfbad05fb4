package dev.baton.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks the faults of a connection that member 1 opens to member 2. */
class FaultyLinkTest {
    private static final InetSocketAddress TWO = InetSocketAddress.createUnresolved("localhost", 2888);

    private final Map<Integer, ServerFaults> membersByPort = new HashMap<>();
    private final ServerFaults one = new ServerFaults(1, membersByPort);
    private final ServerFaults two = new ServerFaults(2, membersByPort);
    private final EmbeddedChannel channel = new EmbeddedChannel();

    FaultyLinkTest() {
        membersByPort.put(TWO.getPort(), two);
        one.onChannel(channel);
    }

    @Test
    void aCutLosesOneDirectionAndHealingClosesTheConnection() {
        assertThat(channel.connect(TWO).isSuccess()).isTrue();
        two.cut(1, true, false);

        assertThat(channel.writeInbound("ping")).isFalse();
        assertThat(channel.writeOutbound("ack")).isTrue();
        one.heal();
        assertThat(channel.isOpen()).isTrue();
        two.heal();
        assertThat(channel.isOpen()).isFalse();
    }

    @Test
    void aConnectionThatHasLostNothingStaysOpen() {
        assertThat(channel.connect(TWO).isSuccess()).isTrue();
        one.cut(2, true, true);
        one.heal();

        assertThat(channel.writeInbound("ping")).isTrue();
        assertThat(channel.writeOutbound("ack")).isTrue();
    }

    @Test
    void aNewConnectionNeedsBothDirections() {
        two.cut(1, true, false);
        assertThat(channel.connect(TWO).cause()).isInstanceOf(NoRouteToHostException.class);
    }
}
