package dev.baton.cli.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.cli.ServerAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class MemberTest {
    @Test
    void aWholeLine() {
        Member member = Member.parse("server.4=zk4:2888:3888:participant;10.0.0.4:2181");

        assertThat(member.id()).isEqualTo(4);
        assertThat(member.entry().host()).isEqualTo("zk4");
        assertThat(member.voter()).isTrue();
        assertThat(member.client()).isEqualTo(new ServerAddress("10.0.0.4", 2181));
    }

    @Test
    void aWildcardAddressForClientsMeansTheHostOfTheMember() {
        assertThat(Member.parse("server.1=zk1:2888:3888;0.0.0.0:2181").client())
                .isEqualTo(new ServerAddress("zk1", 2181));
        assertThat(Member.parse("server.1=zk1:2888:3888;2181").client()).isEqualTo(new ServerAddress("zk1", 2181));
        assertThat(Member.parse("server.1=[::1]:2888:3888:observer;[::]:2181").client())
                .isEqualTo(new ServerAddress("::1", 2181));
    }

    @Test
    void aLineOfAFileHasNoAddressForClients() {
        Member member = Member.parse("server.2=zk2:2888:3888:observer");

        assertThat(member.client()).isNull();
        assertThat(member.voter()).isFalse();
    }

    @Test
    void otherLinesOfTheConfigurationAreNoMembers() {
        assertThat(Member.ofConfig("server.1=a:1:2:participant;3\nserver.2=b:1:2:participant;3\nversion=100000000"))
                .extracting(Member::id)
                .isEqualTo(List.of(1L, 2L));
    }

    @Test
    void aWrongLineNamesTheAllowedForm() {
        assertThatThrownBy(() -> Member.parse("server.x=zk1"))
                .hasMessageContaining("Cannot parse member 'server.x=zk1'")
                .hasMessageContaining("server.N=host:quorumPort:electionPort");
    }

    @Test
    void anAddressNamesAMemberOnlyIfTheListLeavesNoDoubt() {
        List<Member> list =
                Member.ofConfig("server.1=127.0.0.1:1:2;3\nserver.2=127.0.0.1:4:5;6\nserver.3=192.0.2.3:1:2");

        assertThat(Member.at(new ServerAddress("localhost", 6), list, false, -1))
                .isEqualTo(list.get(1));
        assertThat(Member.at(new ServerAddress("192.0.2.3", 9), list, false, -1))
                .isEqualTo(list.get(2));
        assertThat(Member.at(new ServerAddress("localhost", 9), list, false, -1))
                .isNull();
        assertThat(Member.at(new ServerAddress("localhost", 9), list, true, -1)).isNull();
        assertThat(Member.at(new ServerAddress("localhost", 9), list, true, 2)).isEqualTo(list.get(1));
    }

    @Test
    void aListedTlsPortIdentifiesItsMember() {
        List<Member> list = Member.ofConfig("server.1=127.0.0.1:1:2;3;4\nserver.2=127.0.0.1:5:6;;8");

        assertThat(Member.at(new ServerAddress("localhost", 3), list, false, -1))
                .isEqualTo(list.get(0));
        assertThat(Member.at(new ServerAddress("localhost", 4), list, true, -1)).isEqualTo(list.get(0));
        assertThat(Member.at(new ServerAddress("localhost", 8), list, true, -1)).isEqualTo(list.get(1));
    }
}
