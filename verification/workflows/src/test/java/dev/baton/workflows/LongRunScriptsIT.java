package dev.baton.workflows;

import static dev.baton.workflows.Workflows.ROOT;
import static dev.baton.workflows.Workflows.step;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Runs the scripts for the simulator, the benchmarks and the native images. The first two start the real jars. */
class LongRunScriptsIT extends ScriptSuite {
    private static final String SHIPMENTS = "[{\"instance\":\"orders-1\",\"token\":7}]";
    private static final String RUNS_UNTIL_STOPPED =
            "trap 'kill $!; touch stopped-${0##*/}; exit' TERM; sleep 300 & touch started-${0##*/}; wait";

    private void realJava() throws IOException {
        sandbox.real("java");
        sandbox.environment.put("JAVA_TOOL_OPTIONS", "-XX:TieredStopAtLevel=1");
    }

    @Test
    void eachNightHasTheNextTenThousandSeeds() throws Exception {
        sandbox.stub("mvn", "");
        sandbox.stub("java", "");
        for (String night : new String[] {"2027-01-01T02:17:00Z", "2027-01-02T03:40:00Z"}) {
            sandbox.stub("date", "echo " + Instant.parse(night).getEpochSecond());
            sandbox.run(step("nightly", ".ci/simulate")).success();
        }
        assertThat(sandbox.calls("java"))
                .map(call -> call.substring(call.indexOf("--")))
                .containsExactly("--from 208190000 --seeds 10000", "--from 208200000 --seeds 10000");
    }

    /** The seed is fixed, because a new one could find a bug that has nothing to do with the tested change. */
    @Test
    void theSimulatorRunsAndItsFailureFailsTheStep() throws Exception {
        realJava();
        sandbox.mavenBuilds("verification/simulation", "baton-simulation.jar");
        String step = step("nightly", ".ci/simulate");
        assertThat(sandbox.run(step + " --from 1 --seeds 1 --once").success()).contains("1 seeds", "reached: ");
        assertThat(sandbox.run(step + " --wrong").failure()).contains("--wrong is no option");
    }

    @Test
    void theBenchmarkComparesBothServersAndItsFailureFailsTheStep() throws Exception {
        realJava();
        sandbox.mavenBuilds("verification/benchmarks", "benchmarks.jar");
        sandbox.environment.put("GITHUB_STEP_SUMMARY", "summary.md");
        sandbox.environment.put("MEMBERS", "1");
        sandbox.environment.put("WORKLOADS", "ping");
        String step = step("benchmark", ".ci/benchmark") + " --warmup 0 --rounds 1 --seconds 1 --connections 2";

        sandbox.run(step).success();
        String uploaded = Workflows.read("benchmark").findValue("path").asText();
        assertThat(sandbox.checkout.resolve(uploaded + "benchmarks.json"))
                .content()
                .contains("ping");
        assertThat(sandbox.checkout.resolve("summary.md"))
                .content()
                .containsIgnoringCase("apache")
                .contains("ping");

        sandbox.environment.put("WORKLOADS", "no such; workload");
        assertThat(sandbox.run(step).failure()).contains("no such; workload");
    }

    /** Stubs replace GraalVM, the programs that it builds, and the requests to them. */
    private void nativeShop(String orders) throws IOException {
        sandbox.stub("mvn", "");
        sandbox.stub("java", RUNS_UNTIL_STOPPED);
        sandbox.stub("samples/shop/inventory/target/inventory", RUNS_UNTIL_STOPPED);
        sandbox.stub("samples/shop/orders/target/orders", orders);
        sandbox.stub(
                "curl", "[ -e started-java -a -e started-inventory -a -e started-orders ] && echo '" + SHIPMENTS + "'");
    }

    @Test
    void theNativeShopMustShipAnOrder() throws Exception {
        nativeShop(RUNS_UNTIL_STOPPED);
        assertThat(sandbox.run(step("nightly", ".ci/native")).success()).contains("has shipped an order");

        assertThat(sandbox.calls("mvn")).hasSize(3).first().asString().endsWith("install");
        for (String service : new String[] {"inventory", "orders"}) {
            assertThat(sandbox.calls("mvn"))
                    .anyMatch(
                            call -> call.matches(".*/" + service + "/pom.xml -Pnative .*native-maven-plugin:compile"));
            assertThat(sandbox.checkout.resolve("stopped-" + service)).exists();
        }
        assertThat(sandbox.checkout.resolve("stopped-java")).exists();
        assertThat(sandbox.calls("curl")).last().asString().endsWith("/shipments");
        assertThat(ROOT.resolve("samples/shop/orders/src/main/java/com/example/orders/OrderController.java"))
                .content()
                .contains("@PostMapping(\"/orders\")", "@GetMapping(\"/shipments\")");

        realJava();
        String server = sandbox.calls("java").get(0).replace("-jar ", "-jar '" + ROOT + "'/");
        assertThat(sandbox.run(server + " --strict --print-config").success())
                .as("the real server accepts the arguments")
                .contains("12181");
    }

    @Test
    void aNativeServiceThatEndsFailsTheStep() throws Exception {
        nativeShop("echo 'a class is missing'; exit 1");
        assertThat(sandbox.run(step("nightly", ".ci/native")).failure())
                .contains("a class is missing", "The shop does not work");
    }
}
