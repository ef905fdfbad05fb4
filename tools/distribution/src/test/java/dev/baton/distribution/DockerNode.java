package dev.baton.distribution;

import com.fasterxml.jackson.databind.JsonNode;
import dev.baton.testing.harness.Leftovers;
import dev.baton.testing.harness.Ports;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stands in for the scheduler, the kubelet and the cluster's DNS. It runs each pod of a {@link ControlPlane} as a Docker
 * container, with the pod's command, environment, volumes, security context, memory limit and probes. As in a cluster,
 * a new pod gets a new address.
 */
final class DockerNode implements AutoCloseable {
    private static final long SYNC_MILLIS = 300;
    private static final Duration RESTART_BACKOFF = Duration.ofSeconds(30);
    private static final Pattern REFERENCE = Pattern.compile("\\$\\$|\\$\\((\\w+)\\)");

    private final ControlPlane api;
    private final Path dir;
    private final String prefix = "baton-" + UUID.randomUUID().toString().substring(0, 8);
    private final String subnet = "10.231." + ThreadLocalRandom.current().nextInt(256) + ".";
    private final AtomicInteger addresses = new AtomicInteger();
    private final ScheduledExecutorService threads = Executors.newScheduledThreadPool(10);
    private final Map<String, RunningPod> pods = new ConcurrentHashMap<>();
    private final Map<String, RunningPod> containerOwners = new ConcurrentHashMap<>();
    private final Map<String, Integer> clientPorts = new ConcurrentHashMap<>();
    private final Set<String> volumes = ConcurrentHashMap.newKeySet();
    private final List<String> logs = new CopyOnWriteArrayList<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    DockerNode(ControlPlane api, Path dir) {
        this.api = api;
        this.dir = dir;
    }

    void start() {
        Leftovers.recordDockerLabel(prefix);
        docker("network", "create", "--label", prefix, "--subnet", subnet + "0/24", prefix);
        repeat(() -> {
            Set<RunningPod> unlisted = new HashSet<>(pods.values());
            for (JsonNode pod : api.get("/api/v1/pods").required("items")) {
                RunningPod listed = pods.computeIfAbsent(pod.at("/metadata/uid").asText(), uid -> {
                    RunningPod added = new RunningPod(pod);
                    repeat(added::sync);
                    return added;
                });
                listed.pod = pod;
                unlisted.remove(listed);
            }
            // A pod that is deleted while it is being bound gets no grace period, although its container starts.
            unlisted.forEach(pod -> pod.vanished = true);
        });
    }

    @SuppressWarnings("FutureReturnValueIgnored") // failures() reports the exceptions
    private void repeat(Runnable task) {
        threads.scheduleWithFixedDelay(
                () -> {
                    try {
                        task.run();
                    } catch (RuntimeException | AssertionError e) {
                        failures.add(e);
                        throw e;
                    }
                },
                0,
                SYNC_MILLIS,
                TimeUnit.MILLISECONDS);
    }

    /** Returns the prefix of the container names, to which the pod's name is appended. */
    String prefix() {
        return prefix + "-";
    }

    /** Returns a local address that forwards to a pod's client port, even after the pod is replaced. */
    String clientAddress(String pod) {
        return "127.0.0.1:" + clientPorts.computeIfAbsent(pod, name -> Ports.free());
    }

    /** Returns the address that pods see for clients on this machine. */
    String gateway() {
        return subnet + 1;
    }

    /** Returns the output of each container that has been deleted, the oldest first. */
    List<String> logsOfDeletedPods() {
        return List.copyOf(logs);
    }

    /** Returns this class's own errors, and any failed liveness or startup probes. */
    List<Throwable> failures() {
        return List.copyOf(failures);
    }

    private static String docker(String... arguments) {
        List<String> command = new ArrayList<>(List.of("docker"));
        command.addAll(List.of(arguments));
        return Programs.run(new ProcessBuilder(command)).success().strip();
    }

    /** The state of one pod. Its methods never run concurrently. */
    private final class RunningPod {
        private final String name;
        private final String uid;
        private final String namespace;
        private final String container;
        private final JsonNode spec;
        private final Map<String, Instant> probeDue = new HashMap<>();
        private final Map<String, Integer> probeFailures = new HashMap<>();
        volatile JsonNode pod;
        volatile boolean vanished;
        private String address = "";
        private Process waiter;
        private Instant restartAt = Instant.MAX;
        private boolean started;
        private boolean ready;
        private boolean finished;
        private boolean deleted;

        RunningPod(JsonNode pod) {
            this.pod = pod;
            name = pod.at("/metadata/name").asText();
            uid = pod.at("/metadata/uid").asText();
            namespace = "/api/v1/namespaces/" + pod.at("/metadata/namespace").asText();
            container = prefix() + name;
            spec = pod.at("/spec/containers/0");
        }

        void sync() {
            if (deleted) {
                return;
            }
            if (vanished || pod.path("metadata").has("deletionTimestamp")) {
                delete();
            } else if (waiter == null) {
                schedule();
            } else if (waiter.isAlive()) {
                probe();
            } else if (!finished) {
                exited();
            }
        }

        private void schedule() {
            if (containerOwners.computeIfAbsent(container, free -> this) != this) {
                // The container of an earlier pod with this name is still stopping.
                return;
            }
            for (JsonNode claim : pod.path("spec").findValues("claimName")) {
                JsonNode metadata = object("persistentvolumeclaims", claim).path("metadata");
                if (!metadata.has("uid") || metadata.has("deletionTimestamp")) {
                    return;
                }
            }
            String binding = "{\"metadata\": {\"name\": \"%s\", \"uid\": \"%s\"}, \"target\": {\"name\": \"docker\"}}";
            if (api.send("POST", namespace + "/pods/" + name + "/binding", binding.formatted(name, uid))
                            .statusCode()
                    != 201) {
                // The pod has been deleted in the meantime.
                return;
            }
            address = subnet + (2 + addresses.getAndIncrement() % 250);
            docker(createCommand().toArray(String[]::new));
            run();
        }

        private JsonNode object(String kind, JsonNode objectName) {
            return api.get(namespace + "/" + kind + "/" + objectName.asText());
        }

        private List<String> createCommand() {
            JsonNode security = pod.at("/spec/securityContext");
            List<String> command = new ArrayList<>(List.of(
                    "create",
                    "--name",
                    container,
                    "--label",
                    prefix,
                    "--network",
                    prefix,
                    "--ip",
                    address,
                    "--hostname",
                    name,
                    "--no-healthcheck",
                    "--user",
                    security.path("runAsUser").asText() + ":"
                            + security.path("runAsGroup").asText(),
                    "--read-only="
                            + spec.at("/securityContext/readOnlyRootFilesystem").asBoolean(),
                    "--security-opt",
                    "no-new-privileges="
                            + !spec.at("/securityContext/allowPrivilegeEscalation")
                                    .asBoolean(true),
                    "--memory",
                    spec.at("/resources/limits/memory").asText().replace("i", "")));
            spec.at("/securityContext/capabilities/drop").forEach(one -> command.add("--cap-drop=" + one.asText()));
            if (pod.path("spec").has("subdomain")) {
                String domain = pod.at("/spec/subdomain").asText() + "."
                        + pod.at("/metadata/namespace").asText() + ".svc.cluster.local";
                command.addAll(List.of("--domainname", domain, "--network-alias", name + "." + domain));
                command.add("--publish=" + clientAddress(name) + ":2181");
            }
            Map<String, String> environment = new HashMap<>();
            for (JsonNode variable : spec.path("env")) {
                environment.put(variable.path("name").asText(), valueOf(variable, environment));
            }
            environment.forEach((key, value) -> command.add("--env=" + key + "=" + value));
            spec.path("volumeMounts").forEach(mount -> command.add(mountOption(mount)));
            command.addAll(List.of(
                    "--entrypoint",
                    spec.at("/command/0").asText(),
                    spec.path("image").asText()));
            for (int i = 1; i < spec.path("command").size(); i++) {
                command.add(expand(spec.path("command").get(i).asText(), environment));
            }
            return command;
        }

        private String valueOf(JsonNode variable, Map<String, String> earlier) {
            JsonNode field = variable.at("/valueFrom/fieldRef/fieldPath");
            JsonNode entry = variable.at("/valueFrom/configMapKeyRef");
            if (!field.isMissingNode()) {
                return pod.at("/" + field.asText().replace('.', '/')).asText();
            }
            return entry.isMissingNode()
                    ? expand(variable.path("value").asText(), earlier)
                    : object("configmaps", entry.path("name"))
                            .path("data")
                            .path(entry.path("key").asText())
                            .asText();
        }

        /** Replaces {@code $(NAME)} and {@code $$}, as the kubelet does. */
        private String expand(String text, Map<String, String> environment) {
            return REFERENCE
                    .matcher(text)
                    .replaceAll(found -> Matcher.quoteReplacement(
                            found.group(1) == null ? "$" : environment.getOrDefault(found.group(1), found.group())));
        }

        private String mountOption(JsonNode mount) {
            String path = mount.path("mountPath").asText();
            for (JsonNode volume : pod.at("/spec/volumes")) {
                if (!volume.path("name").equals(mount.path("name"))) {
                    continue;
                }
                if (volume.has("emptyDir")) {
                    return "--tmpfs=" + path + ":exec,mode=1777";
                }
                if (volume.has("secret")) {
                    return "--volume=" + write(object("secrets", volume.at("/secret/secretName"))) + ":" + path + ":ro";
                }
                JsonNode claim = object("persistentvolumeclaims", volume.at("/persistentVolumeClaim/claimName"));
                return "--volume="
                        + provision(prefix() + claim.at("/metadata/uid").asText()) + ":" + path;
            }
            throw new IllegalStateException("no volume for " + mount);
        }

        private Path write(JsonNode secret) {
            try {
                Path files = Files.createDirectories(
                        dir.resolve(uid).resolve(secret.at("/metadata/name").asText()));
                for (Map.Entry<String, JsonNode> entry : secret.path("data").properties()) {
                    Files.write(
                            files.resolve(entry.getKey()),
                            Base64.getDecoder().decode(entry.getValue().asText()));
                }
                return files;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        /** Prepares a volume like a new file system, which belongs to root and to the pod's fsGroup. */
        private String provision(String volume) {
            if (volumes.add(volume)) {
                String group = pod.at("/spec/securityContext/fsGroup").asText();
                docker("volume", "create", "--label", prefix, volume);
                docker(
                        "run",
                        "--rm",
                        "--network=none",
                        "--user=0",
                        "--volume=" + volume + ":/v",
                        "--entrypoint=sh",
                        spec.path("image").asText(),
                        "-ec",
                        "mkdir /v/lost+found; chown -R 0:" + group + " /v; chmod -R 2770 /v");
            }
            return volume;
        }

        private void run() {
            docker("start", container);
            try {
                waiter = new ProcessBuilder("docker", "wait", container)
                        .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                        .start();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            restartAt = Instant.MAX;
            started = !spec.has("startupProbe");
            probeFailures.clear();
            report("Running", !spec.has("readinessProbe"));
        }

        private void exited() {
            if (pod.at("/spec/restartPolicy").asText().equals("Never")) {
                finished = true;
                report(docker("wait", container).equals("0") ? "Succeeded" : "Failed", false);
            } else if (restartAt.equals(Instant.MAX)) {
                restartAt = Instant.now().plus(RESTART_BACKOFF);
                report("Running", false);
            } else if (Instant.now().isAfter(restartAt)) {
                run();
            }
        }

        private void probe() {
            if (!started) {
                started = passes("startupProbe");
                requireAlive("startupProbe");
            } else if (spec.has("readinessProbe")) {
                boolean now = passes("readinessProbe") || (ready && !hasFailed("readinessProbe"));
                if (now != ready) {
                    report("Running", now);
                }
                passes("livenessProbe");
                requireAlive("livenessProbe");
            }
        }

        private void requireAlive(String probe) {
            if (hasFailed(probe)) {
                throw new IllegalStateException("the kubelet would kill " + name + ", because its " + probe + " fails");
            }
        }

        private boolean hasFailed(String probe) {
            return probeFailures.getOrDefault(probe, 0)
                    >= spec.path(probe).path("failureThreshold").asInt();
        }

        /** Runs a probe if it is due, and returns whether it ran and succeeded. */
        private boolean passes(String kind) {
            JsonNode probe = spec.path(kind);
            if (Instant.now().isBefore(probeDue.getOrDefault(kind, Instant.MIN))) {
                return false;
            }
            probeDue.put(
                    kind, Instant.now().plusSeconds(probe.path("periodSeconds").asInt()));
            boolean passed = isAnswered(probe);
            probeFailures.put(kind, passed ? 0 : probeFailures.getOrDefault(kind, 0) + 1);
            return passed;
        }

        private boolean isAnswered(JsonNode probe) {
            int port = 0;
            for (JsonNode named : spec.path("ports")) {
                if (named.path("name").equals(probe.at("/httpGet/port"))) {
                    port = named.path("containerPort").asInt();
                }
            }
            try {
                URI uri = URI.create("http://" + address + ":" + port
                        + probe.at("/httpGet/path").asText());
                HttpURLConnection http = (HttpURLConnection) uri.toURL().openConnection();
                http.setConnectTimeout(probe.path("timeoutSeconds").asInt() * 1000);
                http.setReadTimeout(http.getConnectTimeout());
                try {
                    return http.getResponseCode() < 400;
                } finally {
                    http.disconnect();
                }
            } catch (IOException e) {
                return false;
            }
        }

        private void report(String phase, boolean isReady) {
            ready = isReady;
            api.send("PATCH", namespace + "/pods/" + name + "/status", """
                    {"metadata": {"uid": "%s"}, "status": {"phase": "%s",
                     "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "%s"}]}}
                    """.formatted(
                            uid, phase, ready ? "True" : "False", Instant.now().truncatedTo(ChronoUnit.SECONDS)));
        }

        private void delete() {
            deleted = true;
            if (waiter != null) {
                docker(
                        "stop",
                        "-t",
                        pod.at("/spec/terminationGracePeriodSeconds").asText(),
                        container);
                Programs.Result log = Programs.run("docker", "logs", container);
                logs.add(name + ":\n" + log.out() + log.err());
                docker("rm", "--force", "--volumes", container);
            }
            containerOwners.remove(container, this);
            api.send(
                    "DELETE",
                    namespace + "/pods/" + name,
                    "{\"gracePeriodSeconds\": 0, \"preconditions\": {\"uid\": \"" + uid + "\"}}");
        }
    }

    @Override
    public void close() {
        threads.shutdown();
        try {
            threads.awaitTermination(2, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        docker("ps", "--all", "--quiet", "--filter", "label=" + prefix)
                .lines()
                .forEach(container -> docker("rm", "--force", "--volumes", container));
        volumes.forEach(volume -> docker("volume", "rm", volume));
        Programs.run("docker", "network", "rm", prefix);
    }
}
