package dev.baton.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.client.ClientOptions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ServerAddressTest {
    @Test
    void readsHostsWithAndWithoutPorts() {
        assertThat(ServerAddress.parse("zookeeper://a:1,[::1]:2,b/chroot@x"))
                .containsExactly(new ServerAddress("a", 1), new ServerAddress("::1", 2), new ServerAddress("b", 2181));
    }

    @Test
    void ignoresExtraCommas() {
        assertThat(ServerAddress.parse(",a:1, ,b:2,")).isEqualTo(ServerAddress.parse("a:1,b:2"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"user:secret@host:2181", "secret@host", "user:secret/x@host"})
    void aMessageNeverContainsAPassword(String text) {
        assertThatThrownBy(() -> ServerAddress.parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("--auth")
                .hasMessageNotContaining("secret");
    }

    @Test
    void serversThatAreLookedUpCountAsListed() {
        ClientOptions options = ClientOptions.of(() -> List.of(new dev.baton.client.ServerAddress("a", 1)), "");

        assertThat(ServerAddress.of(options)).containsExactly(new ServerAddress("a", 1));
        assertThatThrownBy(() -> ServerAddress.of(ClientOptions.of(List::of, "")))
                .isInstanceOf(CommandException.class)
                .hasMessageStartingWith("Cannot find the servers");
    }

    @Test
    void theNameOfSrvRecordsIsNoChroot() {
        assertThat(new ServerAccess(name -> "dns-srv://_zk._tcp.invalid").chroot())
                .isEmpty();
        assertThat(new ServerAccess(name -> "dns-srv://_zk._tcp.invalid/a/b").chroot())
                .isEqualTo("a/b");
    }
}
