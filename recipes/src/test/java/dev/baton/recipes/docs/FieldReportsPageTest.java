package dev.baton.recipes.docs;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that the page contains each field report of the catalogue, and that the tests on the page exist. */
class FieldReportsPageTest {
    private static final Path REPOSITORY = Path.of("..");
    private static final Pattern TESTS = Pattern.compile("`(\\w+(?:Test|IT))\\.(\\w+)`");
    private static final Pattern REPORT = Pattern.compile("\\b(CU|GH|KZ|ET|RS|ZK)-\\d+\\b");

    /** The field reports that the page must contain. Add new ones here and on the page. */
    private static final Map<String, String> CATALOGUE = Map.of(
            "CU",
            "18 24 42 45 75 79 126 146 164 171 181 206 211 315 335 337 343 462 465 476 498 518 537 609 "
                    + "620 621 644 645 652 653 671 673 678 690 696 710 720 724 729",
            "ET",
            "10811 11456 16221 17470 19597",
            "GH",
            "245 1246 1248 1264 1277 1290 1292",
            "KZ",
            "170 282 354 430 482 524 543 650 730 732 760",
            "RS",
            "503 562 2224 2543 3580 6878",
            "ZK",
            "2184 3059 3100 3652 3706 4309 4367 4504 4708 4736 5059");

    private static final List<String> MODULES =
            List.of("samples/recipes", "recipes", "verification/conformance", "client-core");

    @Test
    void everyReportHasTestsThatExist() throws IOException {
        List<String> rows = Files.readAllLines(REPOSITORY.resolve("docs/evidence/field-reports.md")).stream()
                .filter(line -> REPORT.matcher(line.split("\\|", -1).length > 2 ? line.split("\\|", -1)[1] : "")
                        .find())
                .toList();
        Map<String, String> sources = sources();
        TreeSet<String> reports = new TreeSet<>();
        for (String row : rows) {
            List<MatchResult> tests = TESTS.matcher(row).results().toList();
            assertThat(tests).as(row).isNotEmpty();
            for (MatchResult test : tests) {
                assertThat(sources).as(row).containsKey(test.group(1) + ".java");
                assertThat(sources.get(test.group(1) + ".java")).as(row).contains("void " + test.group(2) + "(");
            }
            REPORT.matcher(row.split("\\|", -1)[1])
                    .results()
                    .forEach(report -> assertThat(reports.add(report.group()))
                            .as("%s twice", report.group())
                            .isTrue());
        }
        assertThat(reports).containsExactlyElementsOf(catalogue());
    }

    private static TreeSet<String> catalogue() {
        TreeSet<String> ids = new TreeSet<>();
        CATALOGUE.forEach((tracker, numbers) -> {
            for (String number : numbers.split(" ", -1)) {
                ids.add(tracker + "-" + number);
            }
        });
        return ids;
    }

    private static Map<String, String> sources() throws IOException {
        Map<String, String> sources = new HashMap<>();
        for (String module : MODULES) {
            try (Stream<Path> files = Files.walk(
                    REPOSITORY.resolve(module).resolve("src").resolve("test").resolve("java"))) {
                for (Path file :
                        files.filter(path -> path.toString().endsWith(".java")).toList()) {
                    sources.put(file.getFileName().toString(), Files.readString(file));
                }
            }
        }
        return sources;
    }
}
