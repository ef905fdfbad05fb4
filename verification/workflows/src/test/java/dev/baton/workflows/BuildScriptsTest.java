package dev.baton.workflows;

import static dev.baton.workflows.Workflows.ROOT;
import static dev.baton.workflows.Workflows.step;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;

/** Runs the scripts that install the tools, and test and check the code. Stubs replace the programs that they call. */
class BuildScriptsTest extends ScriptSuite {
    private static final String LOCAL_ENGINE = "../shared/docker/make-base-image.sh";
    private static final String REPORT = "testing/containers/target/failsafe-reports/TEST-ComposeFileIT.xml";
    private static final String WITHOUT_ENGINE = """
            <testcase name="startsAnEnsemble" classname="dev.baton.ComposeFileIT" time="0.0">
              <skipped message="no container can start: there is no Docker engine"/>
            </testcase>
            """;
    private static final String OTHER_TESTS = """
            <testcase name="passes" classname="dev.baton.OtherIT" time="1.0"/>
            <testcase name="takesLong" classname="dev.baton.OtherIT" time="0.0">
              <skipped message="System property [baton.full] does not exist"/>
            </testcase>
            <testcase name="mounts" classname="dev.baton.OtherIT" time="0.1">
              <skipped type="org.opentest4j.TestAbortedException"><![CDATA[org.opentest4j.TestAbortedException: Assumption failed: needs root
                at dev.baton.OtherIT.mounts(OtherIT.java:1)
            ]]></skipped>
            </testcase>
            """;

    private void machineWithJdkAndMaven() throws IOException {
        sandbox.stub("javac", "");
        sandbox.stub("mvn", "");
    }

    @Test
    void aPullRequestRunsTheCommandsOfThePages() throws Exception {
        machineWithJdkAndMaven();
        sandbox.write(REPORT, OTHER_TESTS);
        sandbox.run(step("pull-request", ".ci/test")).success();
        sandbox.run(step("pull-request", ".ci/check")).success();

        assertThat(sandbox.calls("mvn")).hasSize(2);
        assertThat(Files.readAllLines(ROOT.resolve("README.md"))).contains("mvn -B -ntp verify");
        assertThat(sandbox.calls("mvn").get(0)).isEqualTo("mvn -B -ntp verify");
        assertThat(sandbox.calls("mvn").get(1)).contains("-Dbaton.check");
        assertThat(ROOT.resolve("CONTRIBUTING.md"))
                .content()
                .contains("`" + sandbox.calls("mvn").get(1) + "`");
    }

    @Test
    void theNightRunsEverything() throws Exception {
        machineWithJdkAndMaven();
        sandbox.run(step("nightly", ".ci/test")).success();
        assertThat(sandbox.calls("mvn")).containsExactly("mvn -B -ntp verify -T1 --fail-at-end -Dbaton.full=true");
    }

    @Test
    void theWorkflowsFailWithoutContainers() throws Exception {
        machineWithJdkAndMaven();
        sandbox.write(REPORT, WITHOUT_ENGINE);
        for (String workflow : new String[] {"pull-request", "nightly", "release"}) {
            assertThat(sandbox.run(step(workflow, ".ci/test")).failure()).contains("requires containers");
        }
    }

    @Test
    void aFailedTestFailsTheBuildAndIsPrinted() throws Exception {
        machineWithJdkAndMaven();
        sandbox.stub("mvn", "exit 1");
        sandbox.write("wire/target/surefire-reports/CodecTest.txt", "CodecTest.reads <<< FAILURE!\nexpected: 1\n");
        assertThat(sandbox.run(".ci/run").failure()).contains("CodecTest.reads <<< FAILURE!\nexpected: 1");
        assertThat(sandbox.calls("mvn")).hasSize(1);
    }

    @Test
    void aFailedCheckFailsTheBuild() throws Exception {
        machineWithJdkAndMaven();
        sandbox.stub("mvn", "[[ $* != *baton.check* ]]");
        sandbox.run(".ci/run").failure();
        assertThat(sandbox.calls("mvn")).hasSize(2);
    }

    @Test
    void aCloneWithoutAnEnginePassesAndNamesTheTests() throws Exception {
        machineWithJdkAndMaven();
        sandbox.write(REPORT, WITHOUT_ENGINE + OTHER_TESTS);
        assertThat(sandbox.run(".ci/run").success()).endsWith("""
                not run: needs root
                    OtherIT.mounts
                not run: no container can start: there is no Docker engine
                    ComposeFileIT.startsAnEnsemble
                tests that did not run: 2
                containers: 0 started
                """);
        assertThat(sandbox.calls("mvn")).hasSize(2).noneMatch(call -> call.contains("baseImage"));
    }

    @Test
    void theTestsGetTheLocalImageAndTheEngineStopsAgain() throws Exception {
        machineWithJdkAndMaven();
        sandbox.stub(LOCAL_ENGINE, "");
        sandbox.run(".ci/run").success();
        assertThat(sandbox.calls("mvn").get(0)).endsWith("verify -Dbaton.test.baseImage=baton-base:jre17");
        assertThat(sandbox.calls("make-base-image.sh"))
                .containsExactly("make-base-image.sh", "make-base-image.sh --stop");
    }

    @Test
    void aRunningEngineStaysAndReportsItsContainers() throws Exception {
        machineWithJdkAndMaven();
        sandbox.stub("docker", "[ $1 = version ] || { printf 'a\\nb\\na\\n'; touch reported; exec sleep 300; }");
        sandbox.stub("mvn", "until [ -e reported ]; do sleep 0.1; done");
        sandbox.stub(LOCAL_ENGINE, "exit 1");
        assertThat(sandbox.run(".ci/run").success()).contains("containers: 2 started");
        assertThat(sandbox.calls("mvn").get(0)).as("there is no local image").endsWith("verify");
        assertThat(sandbox.calls("make-base-image.sh")).containsExactly("make-base-image.sh");
    }

    @Test
    void theTestsFindTheInstalledTools() throws Exception {
        sandbox.stub("id", "echo 1000");
        sandbox.stub("sudo", "\"$@\"");
        sandbox.stub("apt-get", "[[ $* != *promtool ]]");
        sandbox.stub("micromamba", "mkdir -p $5/bin; echo 'echo found' >$5/bin/${5##*/}; chmod +x $5/bin/*");
        sandbox.stub("gpg", "");

        assertThat(sandbox.run(step("pull-request", ".ci/install-tools")).success())
                .isEmpty();
        assertThat(sandbox.calls("sudo")).hasSameSizeAs(sandbox.calls("apt-get"));
        assertThat(String.join("\n", sandbox.calls("apt-get")))
                .containsOnlyOnce("update")
                .contains("openjdk-17-jdk-headless", "maven", "chromium-driver", "prometheus", "shellcheck", "npm")
                .doesNotContain("gnupg");

        sandbox.run(".ci/install-tools").success();
        assertThat(sandbox.calls("micromamba"))
                .as("the second run finds the programs")
                .hasSize(2)
                .allMatch(call -> call.contains("--override-channels -c conda-forge"));
        sandbox.stub("mvn", "actionlint && mkdocs");
        assertThat(sandbox.run(".ci/test").success()).startsWith("found\nfound\n");
    }

    @Test
    void onlyTheMachinesOfGitHubGetUserNamespacesForChromium() throws Exception {
        machineWithJdkAndMaven();
        sandbox.stub("sudo", "");
        sandbox.run(".ci/install-tools").success();
        assertThat(sandbox.calls("sudo")).isEmpty();

        sandbox.environment.put("RUNNER_ENVIRONMENT", "github-hosted");
        sandbox.run(".ci/install-tools").success();
        assertThat(sandbox.calls("sudo")).singleElement().asString().contains("unprivileged_userns=0");
    }

    @Test
    void onlyTheJdkAndMavenAreRequired() throws Exception {
        sandbox.stub("id", "echo 0");
        sandbox.stub("apt-get", "exit 100");
        sandbox.stub("micromamba", "exit 1");
        sandbox.run(".ci/install-tools").failure();

        machineWithJdkAndMaven();
        assertThat(sandbox.run(".ci/install-tools").success())
                .contains("cannot install Chromium", "cannot install gpg", "cannot install actionlint");
    }
}
