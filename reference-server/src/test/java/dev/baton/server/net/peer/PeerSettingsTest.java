package dev.baton.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.ensemble.EnsembleMember;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PeerSettingsTest {
    /** Members 1 and 1001 are listed. The low byte of 1001 is 233. */
    @ParameterizedTest
    @CsvSource({
        "2, true",
        "1002, true",
        "1, false",
        "257, false",
        "233, false",
        "255, false",
        "1023, false",
        "-1, false"
    })
    void anUnlistedMemberNeedsAFreeNumber(long sid, boolean admitted) {
        SortedMap<Long, EnsembleMember> members = new TreeMap<>();
        members.put(1L, EnsembleMember.of(1L, "a", 1, 2));
        members.put(1001L, EnsembleMember.of(1001L, "b", 1, 2));
        PeerSettings settings = new PeerSettings(1, members, 1, 1, 1, 1, 1, true, false, PeerSecurity.NONE);
        assertThat(settings.admitsUnlisted(sid)).isEqualTo(admitted);
    }
}
