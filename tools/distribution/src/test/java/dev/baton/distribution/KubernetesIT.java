package dev.baton.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.baton.client.BatonClient;
import dev.baton.client.ClientOptions;
import dev.baton.client.error.BatonException;
import dev.baton.client.error.NoAuthException;
import dev.baton.data.Acl;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs the chart with Helm on a real {@link ControlPlane}, whose pods a {@link DockerNode} runs. So Kubernetes
 * itself validates the manifests, enforces the "restricted" Pod Security level, and orders the rollouts. The commands
 * come from the runbook.
 */
@EnabledIfSystemProperty(named = "baton.full", matches = "true")
@Timeout(value = 40, unit = TimeUnit.MINUTES)
@Tag("extended")
class KubernetesIT {
    private static final Duration LIMIT = Duration.ofMinutes(4);
    private static final Duration INTERVAL = RunbookPage.INTERVAL;
    private static final String IMAGE_TAG = "chart-" + ProcessHandle.current().pid();
    private static final String ROLLOUT = "kubectl rollout status statefulset/baton --timeout 8m";
    private static final String UPGRADE = "helm upgrade baton $CHART --reuse-values ";

    /** The install command. It sets only the image, the clients and two settings that shorten the test. */
    private static final String INSTALL = "helm install baton $CHART --set image.tag=" + IMAGE_TAG
            + " --set 'networkPolicy.clientsFrom[0].ipBlock.cidr=10.0.0.0/8'"
            + " --set minReadySeconds=1 --set jvmOptions={-XX:TieredStopAtLevel=1} ";

    @TempDir
    private static Path dir;

    private static ControlPlane api;
    private static DockerNode node;

    /** The commands in each section of the runbook's page on Kubernetes. */
    private final Map<String, List<String>> sections = new LinkedHashMap<>();

    private final Set<String> sectionsRun = new HashSet<>();
    private final Map<String, String> examples = new LinkedHashMap<>();

    @BeforeAll
    static void startCluster() throws IOException, GeneralSecurityException {
        Stream.concat(ControlPlane.PROGRAMS.stream(), Stream.of("helm", "docker"))
                .forEach(program -> assumeTrue(
                        Programs.isInstalled(program),
                        "no container can start: " + program + " is not installed, see .ci/install-tools --full"));
        assumeTrue(Programs.run("docker", "version").code() == 0, "no container can start without a Docker engine");
        String base = System.getProperty("baton.test.baseImage");
        Programs.run(
                        "sh",
                        "-c",
                        "cd ../.. && docker build -q -t baton:" + IMAGE_TAG + " -f reference-server/Dockerfile "
                                + (base == null ? "." : "--build-arg JDK=" + base + " --build-arg BASE=" + base + " ."))
                .success();
        Files.copy(
                Path.of("src/test/kubectl"),
                Files.createDirectory(dir.resolve("bin")).resolve("kubectl"),
                StandardCopyOption.COPY_ATTRIBUTES);
        api = new ControlPlane(dir.resolve("api"));
        api.start();
        node = new DockerNode(api, dir.resolve("node"));
        node.start();
    }

    @AfterAll
    static void stopCluster() {
        if (api == null) {
            return;
        }
        try {
            if (node != null) {
                node.close();
            }
        } finally {
            api.close();
            Programs.run("docker", "rmi", "baton:" + IMAGE_TAG);
        }
    }

    @BeforeEach
    void createNamespace() throws IOException {
        for (String section : RunbookPage.text("kubernetes").split("(?m)^#+ ")) {
            List<String> commands = Pattern.compile("(?ms)^```sh\n(.*?)^```")
                    .matcher(section)
                    .results()
                    .flatMap(block -> block.group(1).replace("\\\n", "").lines())
                    .filter(line -> !line.startsWith("export "))
                    .toList();
            if (!commands.isEmpty()) {
                sections.put(section.lines().findFirst().orElseThrow(), commands);
            }
        }
        run("kubectl create namespace baton --dry-run=client -o yaml | kubectl apply -f -");
        run(
                "kubectl label namespace baton pod-security.kubernetes.io/enforce=restricted pod-security.kubernetes.io/warn=restricted");
        follow("Kubernetes");
    }

    @AfterEach
    void uninstall() throws IOException {
        Path reports = Files.createDirectories(Path.of("target/failsafe-reports"));
        shell("helm uninstall baton; kubectl delete jobs,pods,pvc,secrets --all --timeout 2m");
        Files.write(reports.resolve("KubernetesIT-pods.txt"), node.logsOfDeletedPods());
        assertThat(node.failures()).isEmpty();
    }

    private static Programs.Result shell(String line) {
        ProcessBuilder builder = new ProcessBuilder(
                "bash",
                "-o",
                "pipefail",
                "-c",
                "REAL_KUBECTL=$(command -v kubectl); export REAL_KUBECTL PATH=" + dir.resolve("bin")
                        + File.pathSeparator + "$PATH; " + line);
        builder.directory(dir.toFile())
                .environment()
                .putAll(Map.of(
                        "KUBECONFIG", api.kubeconfig().toString(),
                        "KUBECACHEDIR", dir.resolve("cache").toString(),
                        "CONTAINER_PREFIX", node.prefix(),
                        "CHART", ChartIT.CHART));
        System.out.println(Instant.now() + " $ " + line);
        return Programs.run(builder);
    }

    private static String run(String line) {
        return shell(line).success();
    }

    private static void awaitOutput(String line, String... expected) {
        await(line)
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(INTERVAL)
                .untilAsserted(() -> assertThat(run(line + " 2>&1 || true")).contains(expected));
    }

    private static String inPod(int ordinal, String line) {
        return "kubectl exec baton-" + ordinal + " -- sh -c '" + line.replace("'", "'\\''") + "'";
    }

    /** Runs the commands in a section of the runbook's page on Kubernetes, and returns their output. */
    private String follow(String section) {
        sectionsRun.add(section);
        StringBuilder output = new StringBuilder();
        for (String command : sections.get(section)) {
            output.append(run(withExamples(command)));
        }
        return output.toString();
    }

    private String withExamples(String command) {
        String line = command;
        for (Map.Entry<String, String> example : examples.entrySet()) {
            line = line.replace(example.getKey(), example.getValue());
        }
        return line;
    }

    private static void awaitMembers(int count) {
        run(ROLLOUT);
        awaitOutput("kubectl get pods -l app.kubernetes.io/component=server -o name | wc -l", count + "\n");
        awaitOutput(
                inPod(0, "baton status"),
                count == 1 ? "leader" : count == 3 ? "tolerates one failure" : "tolerates two failures");
        // Check the member list on disk too. It determines the quorum, whereas the status shows the list in zoo.cfg.
        awaitOutput(inPod(0, "grep -c ^server /var/lib/baton/version-2/baton-ensemble"), count + "\n");
    }

    private static void createBackupClaim() {
        run("""
                kubectl create -f - <<END
                {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": {"name": "backups"},
                 "spec": {"accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Gi"}}}}
                END""");
    }

    @Test
    void theRunbookWorksAndNoWriteIsLost() throws IOException {
        run(INSTALL + "--wait --timeout 8m");
        String secret = run("kubectl get secret baton-auth -o jsonpath={.data}");
        awaitMembers(3);

        try (Load load = new Load()) {
            clientsCannotAdministerTheRoot(load.client);
            assertThat(follow("Run a command")).contains("leader", "listening");
            runTheOtherPages(load.client);

            long session = load.client.sessionId();
            load.during("rolling update", 3, () -> follow("Restart all members"));
            assertThat(node.logsOfDeletedPods())
                    .as("hand-overs")
                    .anyMatch(log -> log.matches("(?s).*leader moved to=\\d(.{0,2000})stopped address.*"));
            assertThat(load.client.sessionId()).isEqualTo(session);

            assertThat(shell(UPGRADE + "--set members=7").failure()).contains("Refusing to change members from 3 to 7");
            load.during("3 to 5", 5, () -> follow("Grow"));
            load.during("5 to 3 in one step", 3, () -> run(UPGRADE + "--set members=3"));
            load.during("3 to 5 on old volumes", 5, () -> follow("Grow"));
            load.during("5 to 3 in two steps", 3, () -> follow("Shrink"));
            load.during("new volume", 3, () -> follow("Replace a volume"));

            run("kubectl scale statefulset baton --replicas 4");
            awaitOutput("kubectl logs baton-3", "The Helm chart owns the membership", "--set members=N");
            run("kubectl scale statefulset baton --replicas 3");

            assertThat(shell(UPGRADE + "--set storage.size=20Gi").failure()).contains("Forbidden");
            // Only a bound claim of a storage class can grow, and this cluster has no storage driver.
            examples.put("kubectl patch pvc", "echo");
            follow("Enlarge the volumes");

            createBackupClaim();
            load.during("new options", 3, () -> follow("Change options or memory"));
            load.during("backups", 3, () -> follow("Take a backup"));
            assertThat(follow("If backups fail")).contains("backup-now");
        }
        assertThat(run("kubectl get secret baton-auth -o jsonpath={.data}")).isEqualTo(secret);

        run(inPod(1, "baton create /after-backup"));
        follow("Stop the servers");
        examples.put(
                "baton-20261220-130000.zip",
                run("kubectl exec baton-backups -- ls /backups | grep 'zip$'").strip());
        follow("Restore from a backup");
        follow("Start with the restored data");
        awaitMembers(3);
        assertThat(run(inPod(2, "baton ls /"))).contains("load").doesNotContain("after-backup");

        // Mark this runbook section as covered, since the other test in this class runs it.
        sectionsRun.add("Restore from a member's files");
        assertThat(sectionsRun).containsExactlyInAnyOrderElementsOf(sections.keySet());
    }

    private static void clientsCannotAdministerTheRoot(BatonClient client) {
        assertThatThrownBy(() -> client.setAcl("/", Acl.OPEN, -1)).isInstanceOf(NoAuthException.class);
        assertThat(shell(inPod(0, "BATON_AUTH=digest:thief:x baton backup save /tmp"))
                        .failure())
                .contains("403");
        // Pinot and Kafka create and delete top-level znodes without credentials.
        client.create("/pinot", null);
        client.delete("/pinot");
    }

    /** Runs each {@code baton} command from the other runbook pages verbatim, rotating through the pods. */
    private void runTheOtherPages(BatonClient client) throws IOException {
        client.create("/jobs", null);
        client.create("/orders", null);
        Instant before =
                Instant.ofEpochMilli(client.create("/orders/1", null).stat().ctime() + 1);
        await().until(() -> Instant.now().isAfter(before));
        client.delete("/orders/1");
        examples.put("2026-12-20T12:30Z", before.toString());
        examples.put("zk1:2181", "baton-0.baton-members.baton.svc.cluster.local:2181");
        examples.put("baton undo", "baton undo --yes");
        examples.put("baton kick 10.0.7.12", "baton kick --dry-run " + node.gateway());
        examples.put(" --to /restored", " --to /tmp/restored");

        int turn = 0;
        for (String command : commandsOfOtherPages()) {
            String line = inPod(turn++ % 3, withExamples(command));
            if (command.startsWith("baton member")) {
                assertThat(shell(line).failure()).contains("The Helm chart manages the membership", "--set members=N");
            } else if (command.contains("certificate_expiry")) {
                // Expect this command to fail, since there is no certificate by default. The other test in this class
                // runs it with TLS.
                assertThat(shell(line).failure()).contains("baton_certificate_expiry_seconds");
            } else if (!command.startsWith("baton restart")) {
                // A command can fail while a leader move from the previous command is still in progress.
                await(command)
                        .atMost(LIMIT)
                        .pollDelay(Duration.ZERO)
                        .pollInterval(Duration.ofSeconds(10))
                        .untilAsserted(() -> run(line));
            }
        }
        assertThat(client.exists("/orders/1")).isPresent();
        assertThat(run(inPod(1, "baton doctor"))).doesNotContain("WARN");
    }

    private static List<String> commandsOfOtherPages() throws IOException {
        List<String> commands = new ArrayList<>();
        for (String page : RunbookPage.names()) {
            Pattern.compile("(?m)^((?:baton|du|curl) .+)$|`(baton [^`\n]+)`")
                    .matcher(RunbookPage.text(page))
                    .results()
                    .forEach(found -> commands.add(found.group(found.group(1) == null ? 2 : 1)));
        }
        assertThat(commands).hasSizeGreaterThan(30);
        return commands.stream().distinct().toList();
    }

    @Test
    void oneMemberWithTlsGrowsOnlyThroughARestore() {
        run("openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt -subj /CN=baton"
                + " -addext 'subjectAltName=DNS:*.baton-members.baton.svc.cluster.local,DNS:localhost'");
        run(
                "kubectl create secret generic certificates --from-file tls.key --from-file tls.crt --from-file ca.crt=tls.crt");
        run(
                "kubectl create secret generic mine --from-literal sessionSecret=0123456789abcdef --from-literal 'superPassword=a\\b $c\n'");
        createBackupClaim();
        // The API server has no definitions for the resources of cert-manager and the Prometheus Operator.
        run("helm template other $CHART --values "
                + Path.of("src/test/chart/everything.yaml").toAbsolutePath()
                + " --set monitoring.serviceMonitor.enabled=false,monitoring.prometheusRule.enabled=false"
                + " --set tls.certManager.issuerRef=null,tls.certManager.extraDnsNames=null,tls.existingSecret=x"
                + " | kubectl create --dry-run=server --validate=strict --warnings-as-errors -f -");
        run(INSTALL
                + "--set members=1,storage.log.enabled=true,auth.existingSecret=mine,backup.enabled=true,backup.claimName=backups"
                + " --set tls.enabled=true,tls.existingSecret=certificates,tls.clientAuth=need");
        awaitMembers(1);
        run(inPod(0, "baton create /written"));

        assertThat(shell(UPGRADE + "--set members=3").failure()).contains("Refusing to change members from 1 to 3");
        // Argo CD renders the chart without access to the cluster.
        String first = run("kubectl get pod baton-0 -o jsonpath={.metadata.uid}");
        run("helm get values baton -o yaml | helm template baton $CHART --values - --set members=3"
                + " | kubectl apply --server-side --field-manager helm --force-conflicts -f -");
        awaitOutput("kubectl logs baton-2", "Refusing to change the number of members from 1 to 3", "helm rollback");
        run(inPod(0, "baton create --connect localhost:2181 /still-serving"));
        run("helm rollback baton 1");
        awaitMembers(1);
        assertThat(run("kubectl get pod baton-0 -o jsonpath={.metadata.uid}")).isEqualTo(first);

        examples.put("maintenance=true", "maintenance=true --set members=3");
        examples.put(" --at 2026-12-20T12:30Z", " --from-logs /var/lib/baton-log");
        follow("Stop the servers");
        follow("Restore from a member's files");
        follow("Start with the restored data");
        awaitMembers(3);
        assertThat(run(inPod(2, "baton ls /"))).contains("written", "still-serving");
        run(inPod(1, "baton leader move && baton sessions && baton metrics baton_certificate_expiry_seconds"));
        run(
                "kubectl create job now --from cronjob/baton-backup && kubectl wait job/now --for condition=complete --timeout 4m");
    }

    /** Writes continuously through all pods, and remembers the writes that were acknowledged. */
    private static final class Load implements AutoCloseable {
        final BatonClient client =
                BatonClient.connect(ClientOptions.of(addresses(5)).withSessionTimeout(Duration.ofSeconds(40)));
        private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
        private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();
        private final AtomicLong longestPauseNanos = new AtomicLong();
        private final Future<?> writing;
        private long lastNanos = System.nanoTime();
        private int count;

        Load() {
            client.create("/load", null);
            writing = writer.scheduleWithFixedDelay(this::write, 0, 50, TimeUnit.MILLISECONDS);
        }

        private static String addresses(int pods) {
            return IntStream.range(0, pods)
                    .mapToObj(i -> node.clientAddress("baton-" + i))
                    .collect(Collectors.joining(","));
        }

        private void write() {
            String name = Integer.toString(count++);
            try {
                client.create("/load/" + name, null);
            } catch (BatonException e) {
                // The outcome is unknown, so the znode may or may not exist.
                return;
            }
            acknowledged.add(name);
            longestPauseNanos.accumulateAndGet(System.nanoTime() - lastNanos, Math::max);
            lastNanos = System.nanoTime();
        }

        /** Makes a change, and checks that each member has every acknowledged write afterwards. */
        void during(String title, int members, Runnable change) {
            longestPauseNanos.set(0);
            change.run();
            awaitMembers(members);
            int before = acknowledged.size();
            await().atMost(LIMIT).until(() -> acknowledged.size() > before || writing.isDone());
            assertThat(writing).isNotDone();
            Set<String> expected = Set.copyOf(acknowledged);
            for (int i = 0; i < members; i++) {
                try (BatonClient reader = BatonClient.connect(node.clientAddress("baton-" + i))) {
                    reader.sync("/load");
                    Set<String> lost = new HashSet<>(expected);
                    reader.getChildren("/load").names().forEach(lost::remove);
                    assertThat(lost)
                            .as("writes that baton-%d lacks after %s", i, title)
                            .isEmpty();
                }
            }
            System.out.printf(
                    "%s: %d writes so far, longest pause %d ms%n",
                    title, expected.size(), longestPauseNanos.get() / 1_000_000);
        }

        @Override
        public void close() {
            writer.shutdownNow();
            client.close();
        }
    }
}
