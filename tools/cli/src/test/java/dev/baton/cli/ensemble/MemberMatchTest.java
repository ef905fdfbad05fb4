package dev.baton.cli.ensemble;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.ServerAddress;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class MemberMatchTest {
    private static final String HERE = "here";

    private static MemberMatch.Server server(
            String address, String host, @Nullable String role, @Nullable Member member, boolean guessed) {
        MemberState state = new MemberState(
                ServerAddress.parse(address).get(0),
                member,
                role == null ? Map.of() : Map.of("Mode", role),
                role == null ? "timed out" : null,
                Map.of(),
                null);
        return new MemberMatch.Server(state, host, guessed);
    }

    /** Returns the id, address and role of each server. */
    private static List<String> match(List<Member> list, MemberMatch.Server... asked) {
        return MemberMatch.match(list, List.of(asked)).stream()
                .map(state -> {
                    Member member = state.member();
                    return (member == null ? "-" : member.id()) + " " + state.address() + " " + state.role();
                })
                .toList();
    }

    @Test
    void twoNamesOfAServerAreOneServer() {
        List<Member> list = Member.ofConfig("server.1=zk1:1:2;2181\nserver.2=zk2:1:2;2181");
        assertThat(match(
                        list,
                        server("localhost:2181", HERE, "leader", null, false),
                        server("zk1:2181", HERE, "leader", list.get(0), false),
                        server("zk2:2181", "10.0.0.2", "follower", list.get(1), false)))
                .containsExactly("1 zk1:2181 leader", "2 zk2:2181 follower");
    }

    /**
     * A server can be known under two names and respond at only one, for example if it listens only on the loopback
     * address.
     */
    @Test
    void ofTwoNamesTheOneThatAnswersCounts() {
        List<Member> list = Member.ofConfig("server.1=zk1:1:2;2181");
        assertThat(match(
                        list,
                        server("localhost:2181", HERE, "leader", null, false),
                        server("zk1:2181", HERE, null, list.get(0), false)))
                .containsExactly("1 localhost:2181 leader");
    }

    @Test
    void membersOnSeveralLoopbackAddressesAreSeveralServers() {
        List<Member> list = Member.ofConfig("server.1=127.0.0.1:1:2;2181\nserver.2=127.0.0.2:1:2;2181");
        assertThat(match(
                        list,
                        server("127.0.0.1:2181", HERE, "leader", list.get(0), false),
                        server("127.0.0.2:2181", HERE, "follower", list.get(1), false)))
                .containsExactly("1 127.0.0.1:2181 leader", "2 127.0.0.2:2181 follower");
    }

    /** Apache ZooKeeper's static member lists have no client ports, so the probe tries the port that it knows. */
    @Test
    void aMemberWithoutAPortForClientsIsTheOnlyServerOfItsMachine() {
        List<Member> list = Member.ofConfig("server.1=zk1:1:2\nserver.2=zk2:1:2\nserver.3=zk3:1:2");
        assertThat(match(
                        list,
                        server("zk1:2181", "10.0.0.1", "leader", null, false),
                        server("zk2:2182", "10.0.0.2", "follower", null, false),
                        server("zk2:2181", "10.0.0.2", null, null, true),
                        server("zk3:2181", "10.0.0.3", null, null, true)))
                .containsExactly("1 zk1:2181 leader", "2 zk2:2182 follower", "3 zk3:2181 null");
    }

    @Test
    void membersOfOneMachineWithoutPortsForClientsHaveNoNumber() {
        List<Member> list = Member.ofConfig("server.1=127.0.0.1:1:2\nserver.2=127.0.0.1:3:4");
        assertThat(match(
                        list,
                        server("localhost:2181", HERE, "leader", null, false),
                        server("localhost:2182", HERE, null, null, false),
                        server("127.0.0.1:2181", HERE, "leader", null, true)))
                .containsExactly("- localhost:2181 leader", "- localhost:2182 null");
    }
}
