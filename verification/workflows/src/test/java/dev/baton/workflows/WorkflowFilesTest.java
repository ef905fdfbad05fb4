package dev.baton.workflows;

import static dev.baton.workflows.Workflows.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Checks the files in {@code .github}. */
class WorkflowFilesTest extends ScriptSuite {
    private static final List<String> WORKFLOWS = List.of("benchmark", "nightly", "pull-request", "release");

    /** The tests of this package run these scripts, except {@code .ci/release}, which {@code ReleaseIT} runs. */
    private static final List<String> TESTED_SCRIPTS = List.of(
            ".ci/benchmark",
            ".ci/check",
            ".ci/install-tools",
            ".ci/native",
            ".ci/publish-on-github",
            ".ci/publish-site",
            ".ci/release",
            ".ci/simulate",
            ".ci/test");

    @Test
    void eachWorkflowHasItsTrigger() throws IOException {
        assertThat(Workflows.files(".github/workflows"))
                .map(file -> file.getFileName().toString().replace(".yml", ""))
                .isEqualTo(WORKFLOWS);
        assertThat(triggers("pull-request")).containsExactly("pull_request", "push");
        assertThat(triggers("nightly")).containsExactly("schedule", "workflow_dispatch");
        assertThat(triggers("benchmark")).containsExactly("workflow_dispatch");
        assertThat(Workflows.read("release").get("on")).hasToString("{\"push\":{\"tags\":[\"v[0-9]*\"]}}");
    }

    private static List<String> triggers(String workflow) throws IOException {
        List<String> names = new ArrayList<>();
        Workflows.read(workflow).get("on").fieldNames().forEachRemaining(names::add);
        return names;
    }

    @Test
    void aPullRequestIsTestedOnThreeJdks() throws IOException {
        JsonNode job = Workflows.read("pull-request").at("/jobs/test");
        assertThat(job.at("/strategy/matrix/jdk")).hasToString("[17,21,25]");
        assertThat(job.findValuesAsText("java-version")).containsExactly("${{ matrix.jdk }}");
    }

    /** An expression in a command would let the author of its value run code. */
    @Test
    void eachCommandIsOneCallOfATestedScript() throws IOException {
        Set<String> scripts = new TreeSet<>();
        for (String workflow : WORKFLOWS) {
            for (String command : Workflows.read(workflow).findValuesAsText("run")) {
                assertThat(command).matches("\\.ci/[a-z-]+( [\\w.=-]+| \"\\$[A-Z_]+\")*");
                scripts.add(command.split(" ", -1)[0]);
            }
        }
        assertThat(scripts).containsExactlyElementsOf(TESTED_SCRIPTS);
        assertThat(scripts)
                .allSatisfy(script -> assertThat(ROOT.resolve(script)).isExecutable());
    }

    @Test
    void onlyTheJobsThatPublishCanWrite() throws IOException {
        List<String> grants = new ArrayList<>();
        for (String name : WORKFLOWS) {
            JsonNode workflow = Workflows.read(name);
            assertThat(workflow.get("permissions")).hasToString("{\"contents\":\"read\"}");
            for (var job : workflow.get("jobs").properties()) {
                if (job.getValue().has("permissions")) {
                    grants.add(name + " " + job.getKey() + " " + job.getValue().get("permissions"));
                }
                assertThat(job.getValue().findValuesAsText("persist-credentials"))
                        .containsExactly("false");
                assertThat(job.getValue().toString().contains("secrets."))
                        .as("%s uses secrets only in the environment for releases", job.getKey())
                        .isEqualTo(job.getValue().path("environment").asText().equals("release"));
            }
        }
        assertThat(grants)
                .containsExactly(
                        "release github {\"contents\":\"write\",\"packages\":\"write\"}",
                        "release site {\"contents\":\"write\"}");
    }

    @Test
    void aReleasePublishesNothingBeforeTheTestsAndBuildsHavePassed() throws IOException {
        JsonNode jobs = Workflows.read("release").get("jobs");
        assertThat(jobs.get("test").findValuesAsText("run")).contains(".ci/test --require-containers");
        assertThat(jobs.findValuesAsText("needs")).containsExactly("test", "central", "central");
        assertThat(jobs.get("central").findValuesAsText("run"))
                .map(command -> command.replace(" \"$GITHUB_REF_NAME\"", ""))
                .containsExactly(".ci/release stage", ".ci/release image", ".ci/release publish");
    }

    @Test
    void actionlintAcceptsTheWorkflows() throws Exception {
        sandbox.real("actionlint");
        sandbox.environment.put(
                "PATH", sandbox.environment.get("PATH") + ":" + System.getenv("PATH")); // for shellcheck
        sandbox.run("cd '" + ROOT + "' && actionlint .github/workflows/*.yml").success();

        sandbox.write(
                "wrong.yml",
                Files.readString(ROOT.resolve(".github/workflows/pull-request.yml"))
                        .replace("matrix.jdk", "matrix.java"));
        assertThat(sandbox.run("actionlint wrong.yml").failure()).contains("\"java\" is not defined");
    }

    @Test
    void shellcheckAcceptsTheScripts() throws Exception {
        sandbox.real("shellcheck");
        sandbox.run("shellcheck --severity=warning .ci/*").success();
    }

    @Test
    void eachIssueFormAsksForTheOutputOfDoctor() throws IOException {
        List<Path> forms = Workflows.files(".github/ISSUE_TEMPLATE").stream()
                .filter(file -> !file.endsWith("config.yml"))
                .toList();
        assertThat(forms).isNotEmpty();
        for (Path file : forms) {
            JsonNode form = Workflows.yaml(file);
            assertThat(form.fieldNames()).toIterable().contains("name", "description", "body");
            assertThat(form.findValuesAsText("id")).doesNotHaveDuplicates();
            assertThat(form.findValuesAsText("label")).contains("Output of `baton doctor`");
        }
    }

    @Test
    void dependabotWatchesTheBuildsAndTheActions() throws IOException {
        JsonNode configuration = Workflows.yaml(ROOT.resolve(".github/dependabot.yml"));
        assertThat(configuration.findValuesAsText("package-ecosystem")).containsExactly("maven", "github-actions");
        assertThat(configuration.findValue("directories"))
                .isNotEmpty()
                .allSatisfy(folder ->
                        assertThat(Path.of(ROOT + folder.asText(), "pom.xml")).exists());
    }
}
