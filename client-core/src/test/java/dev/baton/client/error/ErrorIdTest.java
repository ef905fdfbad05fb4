package dev.baton.client.error;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Checks that each error has a unique id, and that the error reference lists all of them. */
class ErrorIdTest {
    private static final Path PAGE = Path.of("..", "docs", "errors.md");

    @Test
    void thePageListsEachErrorUnderItsOwnId() throws IOException {
        Map<String, String> names = new HashMap<>();
        for (Class<?> type : BatonException.class.getPermittedSubclasses()) {
            if (type != ServerErrorException.class) {
                assertThat(names.put(BatonException.idOf(type), type.getSimpleName()))
                        .isNull();
            }
        }
        for (ErrorCode code : EnumSet.complementOf(EnumSet.of(ErrorCode.OK))) {
            ServerErrorException error = ServerErrorException.of(code, new ErrorContext("x", null, 0));
            String suffix = error.getClass() == ServerErrorException.class ? " " + code : "";
            assertThat(names.put(error.errorId(), error.getClass().getSimpleName() + suffix))
                    .isNull();
        }

        Map<String, String> onPage = Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("| BTN-"))
                .map(line -> line.split("\\|"))
                .collect(Collectors.toMap(cells -> cells[1].strip(), cells -> cells[2].strip()));

        assertThat(onPage).isEqualTo(names);
    }

    @Test
    void messagesEndWithNumberAndCircumstances() {
        ErrorContext context =
                new ErrorContext("setData", "/x", 7, new RequestDiagnostics("zk1:2181", 0xAB, 20_000, 4_000, 12, 2));
        OutcomeUnknownException error = new OutcomeUnknownException(context, "cut");
        assertThat(error)
                .hasMessageStartingWith("setData /x: ")
                .hasMessageEndingWith(
                        "[BTN-1001 server=zk1:2181 session=0xab timeout=4000/20000ms elapsed=12ms attempts=2]");
        assertThat(new NoNodeException(new ErrorContext("getData", "/x", 7), -1))
                .hasMessageEndingWith("[BTN-2101]");
    }

    @Test
    void aMissingZnodeIsNamedByWhatTheCallNeeded() {
        assertThat(new NoNodeException(new ErrorContext("getData", "/x", 7), -1))
                .hasMessageStartingWith("getData /x: the znode does not exist [");
        assertThat(new NoNodeException(new ErrorContext("create", "/x/y", 7), -1))
                .hasMessageContaining(
                        "the parent of the znode does not exist; use CreateOptions.DEFAULT.withParents()");
        assertThat(new NoNodeException(new ErrorContext("multi", "/locks/a/1", 7), 0))
                .hasMessageContaining("If this operation is a lock's fence, the lock is lost");
    }
}
