package dev.baton.testing.containers;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.ContainerNetwork;
import dev.baton.server.DataDirectories;
import dev.baton.testing.EnsembleProxy;
import dev.baton.testing.EnsembleProxy.Port;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import org.slf4j.Logger;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.MountableFile;
import org.testcontainers.utility.PathUtils;

/**
 * Runs {@link EnsembleProxy} between the members of an ensemble and their clients. It never restarts, so its host
 * ports never change.
 */
final class ProxyContainer extends GenericContainer<ProxyContainer> {
    /** The proxy's host name, as seen by members and by clients in containers. */
    static final String HOST_NAME = "ensemble";

    private static final String CLASSES = "/proxy/";
    private static final String INITIAL_DATA = "/initial-data";
    private static final String ROOT = "0";
    private static final List<String> COMMAND = List.of(
            "java",
            "-Xmx64m",
            "-XX:TieredStopAtLevel=1",
            "-Dsun.net.inetaddr.ttl=0",
            "-Dsun.net.inetaddr.negative.ttl=0");

    private final List<MemberVolume> disks;
    private final Network clients;
    private final FreePorts hostPorts = new FreePorts();

    /** The directions in which messages are being dropped. The id 0 stands for clients. */
    private final Set<Way> dropped = new HashSet<>();

    private record Way(int from, int to) {}

    /**
     * Creates the proxy's container without starting it.
     *
     * @param disks the members' disks, ordered by member id
     */
    ProxyContainer(DockerImageName image, List<MemberVolume> disks, Network members, Network clients) {
        super(image);
        this.disks = disks;
        this.clients = clients;
        withNetwork(members);
        withNetworkAliases(HOST_NAME);
        addExposedPort(EnsembleProxy.CONTROL_PORT);
        for (int member = 1; member <= disks.size(); member++) {
            addExposedPort(Port.CLIENTS.of(member));
        }
        List<String> command = new ArrayList<>(COMMAND);
        command.addAll(List.of("-cp", copyClasses(), EnsembleProxy.class.getName(), String.valueOf(disks.size())));
        withCreateContainerCmdModifier(create -> prepare(create, command));
        waitingFor(new AnswerWaitStrategy(() -> ask("ping"), EnsembleProxy.DONE::equals));
    }

    @Override
    public void stop() {
        try (hostPorts) {
            super.stop();
        }
    }

    /** Copies the proxy program and its only dependency into the container, and returns the class path there. */
    private String copyClasses() {
        List<String> classPath = new ArrayList<>();
        for (Class<?> needed : List.of(EnsembleProxy.class, Logger.class)) {
            Path place = placeOf(needed);
            String copy = CLASSES + place.getFileName();
            withCopyFileToContainer(MountableFile.forHostPath(place), copy);
            classPath.add(copy);
        }
        return String.join(":", classPath);
    }

    private static Path placeOf(Class<?> type) {
        try {
            return Path.of(
                    type.getProtectionDomain().getCodeSource().getLocation().toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException("cannot locate the JAR or directory that contains " + type, e);
        }
    }

    private void prepare(CreateContainerCmd create, List<String> command) {
        create.withUser(ROOT).withEntrypoint(command).withCmd().withHealthcheck(MemberContainer.NO_HEALTH_CHECK);
        hostPorts.publish(this, create);
        for (int member = 1; member <= disks.size(); member++) {
            disks.get(member - 1).mount(create, EnsembleProxy.diskOf(member));
        }
    }

    /**
     * Joins the second network before starting, because Docker changes the ports of a running container that joins one.
     */
    @Override
    protected void containerIsCreated(String containerId) {
        getDockerClient()
                .connectToNetworkCmd()
                .withContainerId(containerId)
                .withNetworkId(clients.getId())
                .withContainerNetwork(new ContainerNetwork().withAliases(HOST_NAME))
                .exec();
    }

    /** Does not wait, so that the members can start at the same time. {@link #awaitReady} waits instead. */
    @Override
    protected void waitUntilContainerStarted() {}

    /** Writes an empty data tree in a new epoch to every disk; see {@link DataDirectories#initialize}. */
    void initializeDisks() {
        try {
            Path local = Files.createTempDirectory("baton-disk-");
            try {
                DataDirectories.initialize(List.of(local));
                copyFileToContainer(MountableFile.forHostPath(local.resolve("version-2")), INITIAL_DATA);
            } finally {
                PathUtils.recursiveDeleteDir(local);
            }
            for (int member = 1; member <= disks.size(); member++) {
                String disk = EnsembleProxy.diskOf(member);
                String script = String.format(
                        Locale.ROOT,
                        "cp -R %s %s/version-2 && chown -R %d:%3$d %2$s",
                        INITIAL_DATA,
                        disk,
                        MemberVolume.USER);
                ExecResult result = execInContainer("sh", "-c", script);
                if (result.getExitCode() != 0) {
                    throw new IOException(result.getStderr());
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot initialize the disks of the ensemble: " + e.getMessage(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while initializing the disks of the ensemble", e);
        }
    }

    /** Waits until the proxy accepts commands. */
    void awaitReady() {
        getWaitStrategy().waitUntilReady(this);
    }

    /** Returns the address of a member for clients on the test's host. */
    String connectString(int member) {
        return getHost() + ":" + getMappedPort(Port.CLIENTS.of(member));
    }

    /** Drops what {@code from} sends to {@code to} until either is healed. The id 0 stands for clients. */
    void drop(int from, int to) {
        command("drop", from, to);
        dropped.add(new Way(from, to));
    }

    /** Clears all of a member's faults. */
    void heal(int member) {
        command("heal", member);
        dropped.removeIf(way -> way.from() == member || way.to() == member);
    }

    /** Returns whether messages between two members arrive in both directions. */
    boolean connects(int member, int other) {
        return !dropped.contains(new Way(member, other)) && !dropped.contains(new Way(other, member));
    }

    /**
     * Sends a command and waits until the proxy has executed it.
     *
     * @throws IllegalStateException if the command fails; the message gives the reason
     */
    void command(Object... words) {
        String command =
                String.join(" ", List.of(words).stream().map(String::valueOf).toList());
        String answer;
        try {
            answer = ask(command);
        } catch (IOException e) {
            throw new UncheckedIOException("the ensemble's proxy is not responding: " + e.getMessage(), e);
        }
        if (!answer.equals(EnsembleProxy.DONE)) {
            throw new IllegalStateException("the ensemble's proxy cannot execute '" + command + "': " + answer);
        }
    }

    /** Queries a member's state, bypassing any injected faults. */
    SrvrAnswer srvr(int member) throws IOException {
        return new SrvrAnswer(ask("srvr " + member));
    }

    private String ask(String command) throws IOException {
        try (Socket socket = new Socket(getHost(), getMappedPort(EnsembleProxy.CONTROL_PORT))) {
            socket.getOutputStream().write((command + "\n").getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        }
    }
}
