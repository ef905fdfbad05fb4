package dev.baton.client.error;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.ErrorCode;
import java.io.IOException;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that each error has a unique number, a cause and a remedy, and that the error reference lists all of them. */
class ErrorAdviceTest {
    private static final Path PAGE = Path.of("..", "docs", "errors.md");

    private static List<String> rows() {
        List<String> rows = new ArrayList<>();
        for (Class<?> kind : BatonException.class.getPermittedSubclasses()) {
            if (kind != ServerErrorException.class && !Modifier.isAbstract(kind.getModifiers())) {
                rows.add(row(kind.getSimpleName(), ErrorAdvice.ofKind(kind.asSubclass(BatonException.class))));
            }
        }
        for (ErrorCode code : ErrorCode.values()) {
            if (code != ErrorCode.OK) {
                String type = ServerErrorException.of(code, new ErrorContext("x", null, 0))
                        .getClass()
                        .getSimpleName();
                rows.add(row(
                        type.equals("ServerErrorException") ? "ServerErrorException " + code : type,
                        ErrorAdvice.ofCode(code)));
            }
        }
        rows.add("| BTN-3000 | RecipeException | see the message | see the message |");
        rows.sort(null);
        return rows;
    }

    private static String row(String type, ErrorAdvice advice) {
        return "| " + advice.id() + " | " + type + " | " + advice.likelyCause() + " | " + advice.remedy() + " |";
    }

    @Test
    void numbersAreUniqueAndNoTextIsEmpty() {
        List<String> ids =
                rows().stream().map(row -> row.split("\\|")[1].strip()).toList();
        assertThat(ids).doesNotHaveDuplicates().allMatch(id -> id.matches("BTN-\\d{4}"));
        assertThat(rows()).allSatisfy(row -> assertThat(row.split("\\|")).noneMatch(cell -> cell.equals("  ")));
    }

    @Test
    void thePageListsAllErrors() throws IOException {
        List<String> onPage = Files.readAllLines(PAGE).stream()
                .filter(line -> line.startsWith("| BTN-"))
                .toList();
        assertThat(onPage).as("rows of " + PAGE).isEqualTo(rows());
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
        assertThat(error.advice().remedy()).contains("read the data to find out");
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
