package dev.baton.integration.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.integration.harness.ClientKind;
import dev.baton.integration.harness.ClientUnderTest;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerProduct;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the commands of "Grow from one server to three" in {@code docs/how-to/run-the-server.md}. Directories and ports
 * replace the machines. The three servers start in a random order.
 */
@Timeout(180)
@Tag("extended")
class GrowFromOneToThreeIT {
    private static final Path PAGE = Path.of("..", "..", "docs", "how-to", "run-the-server.md");
    private static final Pattern SECTION = Pattern.compile("(?ms)^## Grow from one server to three$.*?(?=^## |\\z)");
    private static final Pattern COMMANDS = Pattern.compile("```sh\\n(.*?)```", Pattern.DOTALL);
    private static final int STOP = 0;
    private static final int CONFIGURE = 1;
    private static final int START = 2;
    private static final int CHECK = 3;
    private static final int ZNODES = 20;

    @TempDir
    Path machines;

    private final int[] clientPorts = {0, Ports.free(), Ports.free(), Ports.free()};
    private final String[] addresses = {"", address(), address(), address()};
    private List<String> steps = List.of();

    private static String address() {
        return "127.0.0.1:" + Ports.free() + ":" + Ports.free();
    }

    @BeforeEach
    void readPage() throws IOException {
        List<String> found = new ArrayList<>();
        Matcher section = SECTION.matcher(Files.readString(PAGE));
        assertThat(section.find()).as("the section in %s", PAGE).isTrue();
        Matcher commands = COMMANDS.matcher(section.group());
        while (commands.find()) {
            found.add(commands.group(1));
        }
        steps = found;
        assertThat(steps).hasSize(CHECK + 1);
    }

    @AfterEach
    void stopAll() throws Exception {
        for (int machine = 1; machine <= 3; machine++) {
            if (Files.exists(data(machine).resolve("server.pid"))) {
                run(machine, steps.get(STOP));
            }
        }
    }

    /** Returns the round numbers. Each one seeds a start order. */
    static IntStream rounds() {
        return IntStream.rangeClosed(1, Integer.getInteger("baton.grow.rounds", 1));
    }

    @ParameterizedTest
    @MethodSource("rounds")
    void noZnodeIsLostInAnyOrderOfStarts(int round) throws Exception {
        serveAlone();
        run(1, steps.get(STOP));
        awaitStopped();

        List<Integer> order = new ArrayList<>(List.of(1, 2, 3));
        Collections.shuffle(order, new Random(round));
        for (int machine : order) {
            run(machine, steps.get(CONFIGURE));
        }
        for (int machine : order) {
            run(machine, steps.get(START));
        }
        for (int machine = 1; machine <= 3; machine++) {
            int asked = machine;
            await("service of " + machine + " after starts in order " + order)
                    .atMost(Duration.ofSeconds(60))
                    .until(() -> run(asked, steps.get(CHECK)).matches("(?s).*Mode: (leader|follower).*"));
            try (ClientUnderTest client = ClientKind.BATON.connect("127.0.0.1:" + clientPorts[machine])) {
                client.sync("/");
                assertThat(client.getChildren("/").names())
                        .as("znodes on %s after starts in order %s%s", machine, order, logs())
                        .hasSize(ZNODES + 1);
            }
        }
    }

    private String logs() throws IOException {
        StringBuilder logs = new StringBuilder();
        for (int machine = 1; machine <= 3; machine++) {
            logs.append("\n---- zk").append(machine).append('\n');
            logs.append(Files.readString(data(machine).resolve("server.log")));
        }
        return logs.toString();
    }

    /** Starts the standalone server that the guide begins with. */
    private void serveAlone() throws Exception {
        Files.createDirectories(machines.resolve("1/etc"));
        Files.createDirectories(data(1));
        Files.writeString(
                machines.resolve("1/etc/zoo.cfg"), "dataDir=" + data(1) + "\nclientPort=" + clientPorts[1] + "\n");
        run(1, steps.get(START));
        await().atMost(Duration.ofSeconds(60))
                .until(() -> run(1, steps.get(CHECK)).contains("Mode: standalone"));
        try (ClientUnderTest client = ClientKind.BATON.connect("127.0.0.1:" + clientPorts[1])) {
            for (int i = 0; i < ZNODES; i++) {
                client.create("/znode" + i, "data");
            }
        }
    }

    private void awaitStopped() throws IOException {
        long pid =
                Long.parseLong(Files.readString(data(1).resolve("server.pid")).trim());
        await().atMost(Duration.ofSeconds(30))
                .until(() -> !ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false));
    }

    private Path data(int machine) {
        return machines.resolve(machine + "/data");
    }

    /** Runs commands in the directory of one machine, and returns their output. */
    private String run(int machine, String commands) throws IOException, InterruptedException {
        String here = commands.replace(
                        "/etc/baton", machines.resolve(machine + "/etc").toString())
                .replace("/var/lib/baton", data(machine).toString())
                .replace("2181", String.valueOf(clientPorts[machine]))
                .replace("java -jar baton-server.jar", ServerProduct.BATON.commandLine());
        for (int id = 1; id <= 3; id++) {
            here = here.replace("zk" + id + ":2888:3888", addresses[id]);
        }
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", here).redirectErrorStream(true);
        builder.environment().put("N", String.valueOf(machine));
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor(30, TimeUnit.SECONDS)).isTrue();
        return output;
    }
}
