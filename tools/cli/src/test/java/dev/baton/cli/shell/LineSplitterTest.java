package dev.baton.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LineSplitterTest {
    @Test
    void onlyAQuoteAtTheBeginningOfAWordHasAMeaning() {
        assertThat(LineSplitter.split("  set /a {\"b\":1} ")).containsExactly("set", "/a", "{\"b\":1}");
        assertThat(LineSplitter.split("set /a \"b c\" 'd e'")).containsExactly("set", "/a", "b c", "d e");
        assertThat(LineSplitter.split("set /a \"\"")).containsExactly("set", "/a", "");
        assertThat(LineSplitter.split("  ")).isEmpty();
    }
}
