package dev.baton.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.output.Printer;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LineSplitterTest {
    @Test
    void onlyAQuoteAtTheBeginningOfAWordHasAMeaning() {
        assertThat(LineSplitter.split("  set /a {\"b\":1} ")).containsExactly("set", "/a", "{\"b\":1}");
        assertThat(LineSplitter.split("set /a \"b c\" 'd e'")).containsExactly("set", "/a", "b c", "d e");
        assertThat(LineSplitter.split("set /a \"\"")).containsExactly("set", "/a", "");
        assertThat(LineSplitter.split("  ")).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/plain", "/a b", "/a' --connect evil '", "/$(a)`b`\"c\"", "/a\\'b\\", "/a\\\\b\\c", "''"})
    void aSuggestedWordMeansTheSameHereAndInASystemShell(String word) throws IOException {
        String quoted = Printer.quoted(word);
        assertThat(LineSplitter.split("undo " + quoted + " --at 5m")).containsExactly("undo", word, "--at", "5m");

        Process sh = new ProcessBuilder("sh", "-c", "printf %s " + quoted).start();
        assertThat(sh.getInputStream()).hasContent(word);
    }

    @Test
    void aCompletedPathWhoseQuoteIsStillOpenIsOneWord() {
        assertThat(LineSplitter.split("get '/a --connect evil")).containsExactly("get", "/a --connect evil");
        assertThat(LineSplitter.split("set /a 'tis 3")).containsExactly("set", "/a", "'tis", "3");
    }
}
