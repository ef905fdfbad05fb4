package dev.baton.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.zab.PeerCommand;
import dev.baton.server.zab.PeerConnectionType;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member has restarted with a new address, as pods do, and the DNS cache of another member is out of date. */
class StaleDnsTest extends PeerSuite {
    private static final String NAME = "moved.example";
    private static final String NO_ADDRESS = "";

    /** The members listen only on 127.0.0.1. */
    private static final String OLD_ADDRESS = "127.0.0.2";

    /** Starts a member that knows another one by a name, which resolves to the given address. */
    private TestPeer memberWithStaleDns(long self, long moved, String host, String answer) throws IOException {
        SortedMap<Long, EnsembleMember> list = new TreeMap<>(members);
        EnsembleMember entry = members.get(moved);
        list.put(moved, EnsembleMember.of(moved, host, entry.quorumPort(), entry.electionPort()));
        PeerSettings settings = TestPeer.settings(self, list, 1_000, 1_000, HANDSHAKE_MILLIS, PACKET_BYTES_MAX);
        return kept(new TestPeer(settings, name -> {
                    if (answer.equals(NO_ADDRESS)) {
                        throw new UnknownHostException(name + ": Name or service not known");
                    }
                    return InetAddress.getByName(answer);
                }))
                .started();
    }

    @ParameterizedTest
    @ValueSource(strings = {OLD_ADDRESS, NO_ADDRESS})
    void aFollowerFindsTheLeaderThroughItsElectionConnection(String answer) throws IOException {
        TestPeer one = memberWithStaleDns(1, 3, NAME, answer);
        exchangeVotes(one, member(3).started());

        one.order(new PeerCommand.Connect(3, 0));

        one.awaitTold(up(3, PeerConnectionType.QUORUM));
    }

    @ParameterizedTest
    @ValueSource(strings = {OLD_ADDRESS, NO_ADDRESS})
    void aMemberThatRequestsAConnectionGetsIt(String answer) throws IOException {
        TestPeer three = memberWithStaleDns(3, 1, NAME, answer);

        exchangeVotes(member(1).started(), three);
    }

    @Test
    void anAddressInTheConfigurationIsNeverReplaced() throws IOException {
        TestPeer one = memberWithStaleDns(1, 3, OLD_ADDRESS, NO_ADDRESS);
        exchangeVotes(one, member(3).started());

        one.order(new PeerCommand.Connect(3, 0));

        one.awaitTold(down(3, PeerConnectionType.QUORUM));
        assertThat(one.told).doesNotContain(up(3, PeerConnectionType.QUORUM));
    }
}
