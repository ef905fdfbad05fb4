package dev.baton.server.options;

import static dev.baton.server.options.ServerOptions.DEFAULT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the methods with which an application sets options as text. */
class ServerOptionsTest {
    @Test
    void takesTheKeysOfAConfigurationFile() {
        ServerOptions options = DEFAULT.with("maxClientCnxns", "100")
                .with("zookeeper.forceSync", "no")
                .with("authProvider.1", "a.First")
                .with("authProvider.2", "a.Second")
                .with("superUser.1", "alice")
                .with("superUser.2", "false")
                .with("superUser", "bob")
                .withEnsemble("server.1=a:2888:3888;2281\nserver.2=b:2888:3888;2282", 2);
        assertThat(options.format().lines())
                .contains(
                        "maxClientCnxns=100", "forceSync=no", "authProvider.N=a.First,a.Second", "superUser=alice,bob")
                .contains("clientPort=2282");
    }

    /** The server would replace the last two values if they came from a file, and log a warning. */
    @ParameterizedTest
    @CsvSource({
        "maxClientConnections, 1, is not known",
        "server.1, a:2888:3888, withEnsemble",
        "dynamicConfigFile, zoo.cfg.dynamic, withEnsemble",
        "authProvider.x509, a.Strict, does not support replacing",
        "enforce.auth.enabled, ture, Expected true or false",
        "autopurge.snapRetainCount, 1, Expected an integer from 3"
    })
    void refusesWhatWouldNotTakeEffectAsWritten(String key, String value, String remedy) {
        assertThatExceptionOfType(InvalidOptionException.class)
                .isThrownBy(() -> DEFAULT.with(key, value))
                .withMessageContainingAll(key, remedy);
    }
}
