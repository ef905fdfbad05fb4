package dev.baton.testing.containers;

import dev.baton.testing.TestEnsemble;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.utility.DockerImageName;

/**
 * A container that runs a standalone ZooKeeper-compatible server. This class is not thread-safe.
 *
 * <p>Unlike with most containers, the host port stays the same when the server restarts, because clients keep the
 * addresses they were given. {@link #stop()} deletes the container and its data; {@link #terminate()}, {@link #kill()}
 * and {@link #restart()} keep both.
 *
 * <p>Configure the server with {@link #withOption} or through the environment variables of the official ZooKeeper
 * image, for example {@code withEnv("ZOO_TICK_TIME", "2000")}. By default, {@code SERVER_JVMFLAGS} favors fast startup
 * over throughput; set it to the empty string for performance tests.
 *
 * @param <SELF> the type of the container, for method chaining
 */
public abstract class ServerContainer<SELF extends ServerContainer<SELF>> extends GenericContainer<SELF> {
    /** The client port inside the container. */
    public static final int CLIENT_PORT = 2181;

    static final String EXTRA_OPTIONS = "ZOO_CFG_EXTRA";
    private static final int STOP_SECONDS_MAX = 30;

    /**
     * Reduces JIT compilation, because a test server runs only briefly. A collector here would conflict with one in
     * {@code JVMFLAGS} or {@code JAVA_TOOL_OPTIONS}.
     */
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    private final FreePorts hostPorts = new FreePorts();

    ServerContainer(DockerImageName imageName) {
        super(imageName);
        withExposedPorts(CLIENT_PORT);
        withEnv("SERVER_JVMFLAGS", QUICK_START);
        waitingFor(new AnswerWaitStrategy(() -> srvr().text(), answer -> new SrvrAnswer(answer).serves()));
        withCreateContainerCmdModifier(create -> hostPorts.publish(this, create));
    }

    /**
     * Starts the server and waits until it is serving clients.
     *
     * @throws IllegalStateException if containers cannot be started here; the message names any image that
     *     Testcontainers is missing
     */
    @Override
    public void start() {
        DockerEngine.check();
        super.start();
    }

    /** Deletes the container and its data, and releases its host ports. */
    @Override
    public void stop() {
        try (hostPorts) {
            super.stop();
        }
    }

    /**
     * Adds a line to the server's configuration file, through the {@code ZOO_CFG_EXTRA} variable.
     *
     * @throws IllegalArgumentException if the line contains a space, because the image splits options at spaces
     */
    public SELF withOption(String key, String value) {
        String line = optionLine(key, value);
        String before = getEnvMap().get(EXTRA_OPTIONS);
        return withEnv(EXTRA_OPTIONS, before == null ? line : before + " " + line);
    }

    static String optionLine(String key, String value) {
        String line = key + "=" + value;
        if (line.chars().anyMatch(Character::isWhitespace)) {
            throw new IllegalArgumentException("invalid option '" + line
                    + "': it must not contain whitespace, which the image uses to separate options");
        }
        return line;
    }

    /** Returns the connect string for clients on the test's host. It does not change after the first start. */
    public String getConnectString() {
        return getHost() + ":" + getMappedPort(CLIENT_PORT);
    }

    /** Kills the server with SIGKILL and waits until it has exited. The container keeps its data. */
    public void kill() {
        if (isRunning()) {
            getDockerClient()
                    .killContainerCmd(getContainerId())
                    .withSignal("KILL")
                    .exec();
            awaitExit();
        }
    }

    /**
     * Shuts the server down gracefully with SIGTERM and waits until it has exited. The container keeps its data.
     *
     * @return the exit code: 143 after SIGTERM, or 137 if Docker had to kill the server after 30 s
     */
    public int terminate() {
        if (isRunning()) {
            resume();
            getDockerClient()
                    .stopContainerCmd(getContainerId())
                    .withTimeout(STOP_SECONDS_MAX)
                    .exec();
        }
        return awaitExit();
    }

    private int awaitExit() {
        Integer code = getDockerClient()
                .waitContainerCmd(getContainerId())
                .start()
                .awaitStatusCode(STOP_SECONDS_MAX, TimeUnit.SECONDS);
        return code;
    }

    /**
     * Starts the server with its existing data and waits until it is serving clients. A running server is stopped
     * first.
     */
    public void restart() {
        terminate();
        startAgain();
        awaitServing();
    }

    /** Starts the stopped server with its data. */
    final void startAgain() {
        getDockerClient().startContainerCmd(getContainerId()).exec();
    }

    /** Waits until the server is serving clients. */
    final void awaitServing() {
        getWaitStrategy().waitUntilReady(this);
    }

    /**
     * Freezes the server until {@link #resume} is called. Its connections stay open, and it still counts as running.
     */
    public void pause() {
        getDockerClient().pauseContainerCmd(getContainerId()).exec();
    }

    /** Resumes a paused server. Has no effect if the server is not paused. */
    public void resume() {
        if (isPaused()) {
            getDockerClient().unpauseContainerCmd(getContainerId()).exec();
        }
    }

    final boolean isPaused() {
        return Boolean.TRUE.equals(getCurrentContainerInfo().getState().getPaused());
    }

    /** Queries the server's state. */
    SrvrAnswer srvr() throws IOException {
        return SrvrAnswer.of(getHost(), getMappedPort(CLIENT_PORT));
    }

    /** Expires a session through this server, and returns whether it existed. */
    final boolean expireSession(long sessionId) {
        return new ContainerSessions(words -> execInContainer(words).getStdout()).expire(getConnectString(), sessionId);
    }

    /** Returns this container as an ensemble with one member. Closing the ensemble deletes the container. */
    public TestEnsemble asEnsemble() {
        return new StandaloneServer(this);
    }
}
