package dev.baton.cli.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks which configuration file is read, and that its values mean what they say. */
class SettingsTest {
    @TempDir
    Path home;

    @TempDir
    Path account;

    @Test
    void theFileInHomeComesBeforeThatOfTheAccount() throws IOException {
        save(account, "connect=account:2181\n");
        assertThat(settings().find("connect")).isEqualTo("account:2181");
        assertThat(new Settings(Map.of("HOME", ""), account).find("connect")).isEqualTo("account:2181");

        save(home, "tls=true\n");
        assertThat(settings().find("tls")).isEqualTo("true");
        assertThat(settings().find("connect")).isNull();
    }

    @Test
    void theHistoryIsInHomeUnlessItCannotBeWritten() {
        assertThat(settings().historyFile()).isEqualTo(home.resolve(".baton/history"));
        assertThat(new Settings(Map.of("HOME", home.resolve("missing").toString()), account).historyFile())
                .isEqualTo(account.resolve(".baton/history"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "connect=zk:2181/shop  # production\n",
                "auth=digest:anna:secret\t#until May\n",
                "auth=digest:anna:secret\u00A0# until May\n",
                "auth= # secret\n",
                "connect=zk1:2181,\\\n  # zk2:2181,\\\n  zk3:2181\n",
                "auth=digest:anna:secret\\c\n",
                "auth=digest:anna:secret\\too\n",
                "auth=digest:anna:secret\\user\n",
                "auth=digest:anna:secret\\\\\\c\n",
                "tls.password:secret\\1\n",
                "actuator.auth=CORP\\anna:secret\n",
                "auth=digest:anna:secret\\",
                "auth=digest:anna:secret\\\n",
                "auth=digest:anna:secret\\\r\n\r\ntls=true\r\n"
            })
    void aValueThatWouldNotMeanWhatItSaysIsRefused(String text) throws IOException {
        save(account, "output=json\n" + text);

        assertThat(settings().problem()).contains("line 2", "\\#", "\\\\").doesNotContain("secret");
    }

    static Stream<Arguments> values() {
        return Stream.of(
                Arguments.of("auth=a#b", "a#b"),
                Arguments.of("auth=#b", "#b"),
                Arguments.of("auth=a \\#b", "a #b"),
                Arguments.of("auth=a\\\\b\\\\\n", "a\\b\\"),
                Arguments.of("auth = a\\:b\\=c\\!d\\ e\\u00e9", "a:b=c!d eé"),
                Arguments.of("auth=a,\\\r\n    b\r\n", "a,b"),
                Arguments.of("  # a \\comment # and more\n! C:\\dir #\nauth=a", "a"));
    }

    @ParameterizedTest
    @MethodSource("values")
    void itStaysAPropertiesFile(String text, String value) throws IOException {
        save(account, text);

        assertThat(settings().problem()).isNull();
        assertThat(settings().find("auth")).isEqualTo(value);
    }

    private Settings settings() {
        return new Settings(Map.of("HOME", home.toString()), account);
    }

    private static void save(Path directory, String text) throws IOException {
        Files.writeString(Files.createDirectories(directory.resolve(".baton")).resolve("config"), text);
    }
}
