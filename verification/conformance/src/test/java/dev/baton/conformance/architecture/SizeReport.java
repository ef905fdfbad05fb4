package dev.baton.conformance.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Describes the size of the server in a checkout: a table of figures, and the names behind each figure.
 *
 * <p>{@link Walks} measures forms and classes in running servers. The other rows search the sources. Their patterns
 * know the names of older versions too, so that the figures of two versions are comparable.
 */
final class SizeReport {
    /** The packages of tests that run an ensemble of state machines by a script. */
    private static final String[] TEST_ENSEMBLES = {
        "server-core/src/test/java/dev/baton/server/zab/sim",
        "server-core/src/test/java/dev/baton/server/statemachine/sim",
        "simulation/src/test/java/dev/baton/simulation/ensemble",
        "verification/simulation/src/test/java/dev/baton/simulation/ensemble"
    };

    /** The types whose records travel between core, state machine and driver. Each record is one kind. */
    private static final Pattern TYPE_OF_VALUES =
            Pattern.compile("\\binterface (?:ServerInput|ZabInput|ZabOutput|PeerCommand|StorageOp)\\b");

    private static final Pattern KIND = Pattern.compile("(?m)^    record \\w+\\(");

    /** Finds a class that knows the layout of the body. It takes bytes in parts, or reads from a stream. */
    private static final Pattern SNAPSHOT_PARSER =
            Pattern.compile("(?s)\\bclass Snapshot(?:Stream|Parser)\\b|\\bSnapshotInput in\\b.*\\bin\\.readCount\\(");

    /** Finds code that goes through the records of single files. The callers of {@code LogFiles} share its loop. */
    private static final Pattern LOG_LOOP = Pattern.compile("\\bLogReader\\.open\\(|\\bclass LogFiles\\b");

    private static final Pattern CONFIG_PARSING = Pattern.compile("\\bEnsembleConfig(?:\\.parse\\(|::parse\\b)");

    private final Path checkout;
    private final StringBuilder table = new StringBuilder("| | measured |\n|---|---:|\n");
    private final StringBuilder details = new StringBuilder();

    private SizeReport(Path checkout) {
        this.checkout = checkout;
    }

    /** Returns the report in Markdown. Fails if a figure is 0, since then a pattern has missed a new name. */
    static String of(Path checkout, Walks walks) throws IOException {
        SizeReport report = new SizeReport(checkout);
        for (String module : List.of("server-core", "reference-server", "simulation")) {
            report.lines(
                    "`" + module + "`: main lines (files)",
                    module + "/src/main",
                    "verification/" + module + "/src/main");
        }
        report.lines("test ensembles: lines (files)", TEST_ENSEMBLES);

        Map<Path, String> server = report.sources("server-core/src/main", "reference-server/src/main");
        Map<Path, String> values = new TreeMap<>(server);
        values.values().removeIf(TYPE_OF_VALUES.asPredicate().negate());
        report.matches("kinds of values, in " + values.size() + " types", values, KIND);
        report.forms(walks);
        report.row("classes that this write uses", walks.classesOfWrite().size(), walks.classesOfWrite());
        report.matches("parsers of a snapshot's body", server, SNAPSHOT_PARSER);
        report.matches("loops over the records of the log", server, LOG_LOOP);
        report.matches("calls that parse the configuration of an ensemble", server, CONFIG_PARSING);
        return report.table.toString() + report.details;
    }

    private void lines(String title, String... folders) throws IOException {
        Collection<String> texts = sources(folders).values();
        long lines = texts.stream().flatMap(String::lines).count();
        assertThat(lines).as(title).isPositive();
        table.append("| " + title + " | " + lines + " (" + texts.size() + ") |\n");
    }

    private void forms(Walks walks) {
        List<String> follower = walks.formsAtFollower();
        List<String> leader = walks.formsAtLeader();
        int total = follower.size() + leader.size();
        table.append("| forms that carry one `setData` through a follower | " + total + " |\n");
        row("forms at the follower", follower.size(), follower);
        row("forms at the leader", leader.size(), leader);
    }

    private void matches(String title, Map<Path, String> sources, Pattern pattern) {
        List<String> places = new ArrayList<>();
        long total = 0;
        for (Map.Entry<Path, String> source : sources.entrySet()) {
            long count = pattern.matcher(source.getValue()).results().count();
            if (count > 0) {
                places.add(source.getKey().getFileName().toString().replace(".java", " " + count));
                total += count;
            }
        }
        row(title, total, places);
    }

    private void row(String title, long count, Collection<String> names) {
        assertThat(count).as(title).isPositive();
        table.append("| " + title + " | " + count + " |\n");
        details.append("\n" + title + ": " + String.join(", ", names) + "\n");
    }

    /** Reads the Java files below folders. A folder may be missing. */
    private Map<Path, String> sources(String... folders) throws IOException {
        Map<Path, String> sources = new TreeMap<>();
        for (String folder : folders) {
            if (Files.isDirectory(checkout.resolve(folder))) {
                try (Stream<Path> files = Files.walk(checkout.resolve(folder))) {
                    for (Path file : files.filter(each -> each.toString().endsWith(".java"))
                            .toList()) {
                        sources.put(file, Files.readString(file));
                    }
                }
            }
        }
        return sources;
    }
}
