package dev.baton.spring.interop.features;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that the migration guides show this package's code, which the build compiles. */
class FeaturesPageTest {
    private static final Path SOURCES = Path.of("src/test/java/dev/baton/spring/interop/features");
    private static final Path GUIDE = Path.of("..", "..", "docs", "spring");
    private static final Pattern REGION = Pattern.compile("(?s)// tag::(\\w+)\\[]\n(.*?)\n *// end::\\1\\[]");

    @ParameterizedTest
    @ValueSource(strings = {"WithBaton.java", "WithRedisson.java", "WithShedLock.java", "BothLockProviders.java"})
    void theGuidesShowTheCompiledCode(String source) throws IOException {
        String pages = Files.readString(GUIDE.resolve("migrate-from-redisson.md"))
                + Files.readString(GUIDE.resolve("migrate-from-shedlock.md"));
        assertThat(REGION.matcher(Files.readString(SOURCES.resolve(source))).results())
                .isNotEmpty()
                .allSatisfy(region ->
                        assertThat(pages).contains("```java\n" + region.group(2).stripIndent() + "\n```"));
    }
}
