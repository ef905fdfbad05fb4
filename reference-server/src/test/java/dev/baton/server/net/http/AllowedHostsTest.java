package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.options.AdminOptions;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.OptionMapper;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that {@code admin.allowedHosts} admits the host names of a Service or an Ingress, and no others. */
class AllowedHostsTest {
    @ParameterizedTest
    @CsvSource({
        "baton:8080, true",
        "BATON.prod.svc:8080, true",
        "console.example.com, true",
        "localhost:8080, true",
        "example.com, false",
        "evil-example.com, false",
        "console.example.com.evil.test, false",
        "baton.evil.test:8080, false"
    })
    void onlyListedNamesAreAccepted(String host, boolean accepted) {
        ServerOptions options = ServerOptions.DEFAULT
                .with(AdminOptions.ENABLED, true)
                .with(
                        AdminOptions.ALLOWED_HOSTS,
                        AdminOptions.ALLOWED_HOSTS.parse("baton,baton.Prod.svc,*.example.com"));
        WebPages pages =
                new WebPages(Objects.requireNonNull(OptionMapper.http(options)).hostNames());

        assertThat(pages.problemOf(null, null, host, false) == null).isEqualTo(accepted);
        assertThat(pages.problemOf("https://" + host, null, host, true) == null).isEqualTo(accepted);
        assertThat(pages.problemOf("https://evil.test", null, host, true)).contains("another site");
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "*.", "*example.com", "baton:8080", "https://baton"})
    void entriesThatMatchEverythingOrNothingAreRejected(String entry) {
        assertThatThrownBy(() -> AdminOptions.ALLOWED_HOSTS.parse(entry)).isInstanceOf(InvalidOptionException.class);
    }
}
