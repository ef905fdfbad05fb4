package dev.baton.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectStringTest {
    @Test
    void readsServersAndChroot() {
        ConnectString parsed = ConnectString.parse("zk1:2182, zk2 ,[::1]:2183,[fe80::1]/app/x");
        assertThat(parsed.servers())
                .isEqualTo(List.of(
                        new ServerAddress("zk1", 2182),
                        new ServerAddress("zk2", 2181),
                        new ServerAddress("::1", 2183),
                        new ServerAddress("fe80::1", 2181)));
        assertThat(parsed.chroot()).isEqualTo("/app/x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"app_zk_1", "zk-0.zk.svc.", "z\u00fcrich", "::", "::ffff:10.0.0.1", "FE80::1%br-0.5"})
    void acceptsUnusualHosts(String host) {
        assertThat(ConnectString.parse(new ServerAddress(host, 1).toString()).servers())
                .containsExactly(new ServerAddress(host, 1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,b,/app", ",a,b/app", "a,,b/app", "a, ,b,\n/app", "a:,b:/app"})
    void ignoresWhatATemplateLeavesEmptyAsZooKeepersClientDoes(String text) {
        assertThat(ConnectString.parse(text)).isEqualTo(ConnectString.parse("a:2181,b:2181/app"));
    }

    @Test
    void aSlashAloneIsNoChroot() {
        assertThat(ConnectString.parse("a:1/").chroot()).isEmpty();
        assertThat(ConnectString.parse("a:1").chroot()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "\"\"         | a server is missing",
                "/app       | a server is missing",
                ", ,/app    | a server is missing",
                "a:x        | 'x' is not a port",
                "a:0        | port 0 must be between 1 and 65535",
                "a:70000    | port 70000 must be between 1 and 65535",
                ":2181      | the host is missing",
                "::1        | an IPv6 address needs brackets",
                "fe80::1    | an IPv6 address needs brackets",
                "[::1       | is not a bracketed IPv6 address",
                "[]:2181    | is not a bracketed IPv6 address",
                "[::1]2181  | only ':port' may follow the bracket",
                "zk1 zk2    | 'zk1 zk2' is not a host name",
                "zk1;zk2    | 'zk1;zk2' is not a host name",
                "zk1 :2181  | 'zk1 ' is not a host name",
                "[foo]      | is not a bracketed IPv6 address",
                "[zk1:2181] | is not a bracketed IPv6 address",
                "a:1//x     | empty segment",
                "a:1/x/     | ends with '/'",
                "a:1/x,b:1/x | the chroot must come after the last server",
                "http://a:1 | the only supported prefix is zookeeper://",
                "dns-srv://  | takes one DNS name",
                "dns-srv:///x | takes one DNS name",
                "dns-srv://a:2181 | takes one DNS name",
                "dns-srv://a,b | takes one DNS name",
                "a:1,dns-srv://b | at the very start",
            })
    void refusesWithAReason(String text, String reason) {
        assertThatThrownBy(() -> ConnectString.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "user:secret@host:2181",
                "user:secret@[::1]",
                "secret@host",
                "user:sec/secret@host",
                "a,u:secret@b"
            })
    void aMessageNeverContainsAPassword(String text) {
        assertThatThrownBy(() -> ConnectString.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("ClientOptions.withAuth")
                .hasMessageNotContaining("sec");
    }

    @Test
    void srvRecordsSupplyTheServers() {
        String text = "dns-srv://_zookeeper._tcp.example.org/app/x";
        for (ClientOptions options : List.of(ClientOptions.of(text), ClientOptions.DEFAULT.withServers(text))) {
            assertThat(options.hostProvider())
                    .isInstanceOf(DnsSrvHostProvider.class)
                    .hasToString("srv:_zookeeper._tcp.example.org");
            assertThat(options.chroot()).isEqualTo("/app/x");
            assertThat(options.connectString()).isEqualTo(text);
            assertThat(options.withServers("a:1").hostProvider()).isNull();
        }
    }
}
