package dev.baton.server.zab.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.zab.PeerMessage;
import dev.baton.wire.io.MalformedRecordException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SideMessageTest {
    @Test
    void everyTypeRoundTrips() {
        for (SideMessage message : List.of(
                new SideMessage.Sample(
                        1, 2, 3, 4, 5, 6, 7, new SideMessage.Resources(10, 11, 12), new TreeMap<>(Map.of(8L, 9L))),
                new SideMessage.StateChange(1, 2, SideMessage.StateChange.State.RETURNED, 3),
                new SideMessage.Digests(7, new TreeMap<>(Map.of(1L, -5L))),
                new SideMessage.Health(new TreeMap<>(Map.of(1L, 0x181L, 2L, 4L))),
                new SideMessage.AdminCall(-7, 3, "move_leader?to=2"),
                new SideMessage.AdminReply(-7, 200, new byte[] {1, 2}),
                new SideMessage.AdminReply(8, 503, new byte[0]))) {
            assertThat(SideMessage.decode(message.encode()))
                    .hasSameClassAs(message)
                    .usingRecursiveComparison()
                    .isEqualTo(message);
        }
    }

    @Test
    void aTypeOfALaterVersionIsIgnored() {
        assertThat(SideMessage.decode(new PeerMessage.Side(new byte[] {0, 0, 0, 77, 1})))
                .isNull();
    }

    @Test
    void theNumberOfMembersIsBounded() {
        SortedMap<Long, Long> states = new TreeMap<>();
        for (long member = 0; member < SideMessage.MEMBERS_MAX; member++) {
            states.put(member, 0L);
        }
        SideMessage report = new SideMessage.Health(states);
        assertThat(SideMessage.decode(report.encode())).isEqualTo(report);
        states.put(-1L, 0L);
        assertThatThrownBy(() -> SideMessage.decode(report.encode())).isInstanceOf(MalformedRecordException.class);
    }
}
