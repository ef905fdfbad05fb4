package dev.baton.client.internal.recipe;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.UncheckedIOException;
import java.net.SocketTimeoutException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConnectFailuresTest {
    @ParameterizedTest
    @CsvSource({"Connect timed out, true", "Read timed out, false"})
    void aSilentInstanceIsUnreachableButASlowOneIsNot(String message, boolean unreachable) {
        Exception error = new UncheckedIOException(new SocketTimeoutException(message));
        assertThat(ConnectFailures.isUnreachable(error)).isEqualTo(unreachable);
    }
}
