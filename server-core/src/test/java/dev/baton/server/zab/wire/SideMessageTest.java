package dev.baton.server.zab.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.zab.PeerMessage;
import dev.baton.wire.io.MalformedRecordException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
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
    void everyTypeIsReadAndWrittenAsByAReleasedBuild() throws IOException {
        long time = 1_700_000_000_000L;
        List<SideMessage> messages = new ArrayList<>();
        for (String state : List.of("ELECTION", "SYNCHRONIZATION", "FOLLOWING", "LEADING", "LOST", "RETURNED")) {
            messages.add(new SideMessage.StateChange(1, time, SideMessage.StateChange.State.valueOf(state), 3));
        }
        messages.add(new SideMessage.Digests(0x100000007L, new TreeMap<>(Map.of(1L, -5L, 2L, 6L))));
        messages.add(new SideMessage.Health(new TreeMap<>(Map.of(1L, 0x181L, 2L, 4L))));
        messages.add(new SideMessage.AdminCall(-7, 3, "move_leader?to=2"));
        messages.add(new SideMessage.AdminReply(-7, 503, "no leader".getBytes(StandardCharsets.UTF_8)));
        messages.add(new SideMessage.Sample(
                1, time, 3, 4, 5, 6, 7, new SideMessage.Resources(8, 9, 10), new TreeMap<>(Map.of(2L, 11L))));
        List<String> released = Files.readAllLines(Path.of("src/test/resources/released/47ee8a3e1/side-messages.hex"));

        assertThat(released)
                .map(line ->
                        SideMessage.decode(new PeerMessage.Side(HexFormat.of().parseHex(line))))
                .usingRecursiveFieldByFieldElementComparator()
                .containsExactlyElementsOf(messages);
        assertThat(messages)
                .map(message -> HexFormat.of().formatHex(message.encode().payload()))
                .containsExactlyElementsOf(released);
    }

    @Test
    void aStateOfALaterVersionIsIgnored() {
        PeerMessage.Side side = new SideMessage.StateChange(1, 2, SideMessage.StateChange.State.LOST, 3).encode();
        ByteBuffer payload = ByteBuffer.wrap(side.payload());
        int stateOffset = Integer.BYTES + 2 * Long.BYTES;

        payload.putInt(stateOffset, SideMessage.StateChange.State.values().length);
        assertThat(SideMessage.decode(side)).isNull();

        payload.putInt(stateOffset, -1);
        assertThatThrownBy(() -> SideMessage.decode(side)).isInstanceOf(MalformedRecordException.class);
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
