package dev.baton.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Tracks a runbook page while a test runs its commands: each line of its code blocks, and each inline command in a
 * sentence or table. The test fails if it skips any of them.
 */
final class RunbookPage implements AutoCloseable {
    private static final Path DIRECTORY = Path.of("../../docs/runbook");

    /** The page about restoring is a section of the guide to backups. */
    private static final String RESTORE = "restore";

    private static final Path BACKUP_GUIDE = Path.of("../../docs/how-to/back-up-and-restore.md");
    private static final Pattern RESTORE_SECTION = Pattern.compile("(?ms)^## Restore$.*?(?=^## |\\z)");

    /** The delay before a command is repeated. Each CLI run takes half a second of CPU time. */
    static final Duration INTERVAL = Duration.ofSeconds(1);

    /**
     * The timeout for expected output. It is longer than the time for which {@code baton status} keeps reporting a disk
     * as slow.
     */
    private static final Duration LIMIT = Duration.ofMinutes(3);

    /** Matches a code block with its language, or an inline command. */
    private static final Pattern CODE =
            Pattern.compile("(?ms)^```(\\w*)\n(.*?)^```|`((?:baton|curl|journalctl|systemctl) [^`\n]+)`");

    private final String name;
    private final Machines machines;
    private final Deque<String> commands = new ArrayDeque<>();
    private final Map<String, String> values = new LinkedHashMap<>();
    private String settings = "";
    private String exports = "";

    RunbookPage(String name, Machines machines) throws IOException {
        this.name = name;
        this.machines = machines;
        if (!name.equals("README")) {
            try (RunbookPage start = new RunbookPage("README", machines)) {
                exports = start.exports;
                start.commands.clear();
            }
        }
        CODE.matcher(text(name)).results().forEach(this::add);
    }

    /** Returns the sorted names of all pages except the one about Kubernetes, which has no commands for machines. */
    static List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            Stream<String> names =
                    files.map(file -> file.getFileName().toString().replace(".md", ""));
            return Stream.concat(names, Stream.of(RESTORE))
                    .filter(name -> !name.equals("kubernetes"))
                    .sorted()
                    .toList();
        }
    }

    /** Returns the Markdown of a page. */
    static String text(String name) throws IOException {
        if (!name.equals(RESTORE)) {
            return Files.readString(DIRECTORY.resolve(name + ".md"));
        }
        Matcher section = RESTORE_SECTION.matcher(Files.readString(BACKUP_GUIDE));
        assertThat(section.find()).as("the section Restore in %s", BACKUP_GUIDE).isTrue();
        return section.group();
    }

    private void add(MatchResult code) {
        if (code.group(3) != null) {
            commands.add(code.group(3));
        } else if (code.group(1).equals("properties")) {
            settings += code.group(2);
        } else {
            assertThat(code.group(1)).as("language of a code block in " + name).isEqualTo("sh");
            code.group(2).lines().filter(line -> !line.isBlank()).forEach(line -> {
                if (line.startsWith("export ")) {
                    exports += line + "; ";
                } else {
                    commands.add(line);
                }
            });
        }
    }

    /** Replaces a placeholder in the following commands with a value that only the test knows, such as a timestamp. */
    void replace(String example, String value) {
        values.put(example, value);
    }

    /** Returns the operator's environment variables as a command line prefix. */
    String exports() {
        return exports;
    }

    /** Returns the zoo.cfg lines shown on the page. */
    String settings() {
        return settings;
    }

    /** Runs the next commands on a machine. They must succeed. */
    void succeeds(String machine, int count) {
        onEach(List.of(machine), count);
    }

    /** Runs the next commands on several machines. They must succeed. */
    void onEach(List<String> names, int count) {
        for (int i = 0; i < count; i++) {
            String line = take();
            for (String machine : names) {
                Machines.Result result = machines.run(machine, exports + line);
                assertThat(result.code())
                        .as(name + " on " + machine + ": " + line + "\n" + result.output())
                        .isZero();
            }
        }
    }

    /** Runs the next command on a machine until it prints all these texts, and returns its output. */
    String prints(String machine, String... expected) {
        String line = take();
        return await(name + ": " + line)
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(INTERVAL)
                .until(
                        () -> machines.run(machine, exports + line).output(),
                        output -> Stream.of(expected).allMatch(output::contains));
    }

    private String take() {
        String line = commands.remove();
        for (Map.Entry<String, String> value : values.entrySet()) {
            line = line.replace(value.getKey(), value.getValue());
        }
        return line;
    }

    @Override
    public void close() {
        assertThat(commands).as("commands of " + name + " that no test runs").isEmpty();
    }
}
