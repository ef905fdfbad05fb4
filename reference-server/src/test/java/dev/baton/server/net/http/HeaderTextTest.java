package dev.baton.server.net.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeaderTextTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "ISO-8859-1"})
    void aPasswordArrivesIntactInEitherEncoding(String charset) throws Exception {
        String received = new String("jörg:paßwort".getBytes(charset), StandardCharsets.ISO_8859_1);

        assertThat(new String(HeaderText.toUtf8(received), StandardCharsets.UTF_8))
                .isEqualTo("jörg:paßwort");
    }
}
