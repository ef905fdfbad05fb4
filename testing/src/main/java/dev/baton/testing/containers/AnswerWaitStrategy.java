package dev.baton.testing.containers;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.wait.strategy.AbstractWaitStrategy;

/**
 * Waits until the program in a container gives the expected response. An open port does not prove that it is ready,
 * because Docker's proxy accepts connections before the program starts.
 */
final class AnswerWaitStrategy extends AbstractWaitStrategy {
    private static final int LOG_CHARS_MAX = 4_000;
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Question question;
    private final Predicate<String> isReady;

    /** A readiness probe for the program in the container. */
    interface Question {
        String ask() throws IOException;
    }

    AnswerWaitStrategy(Question question, Predicate<String> isReady) {
        this.question = question;
        this.isReady = isReady;
    }

    @Override
    protected void waitUntilReady() {
        long deadline = System.nanoTime() + startupTimeout.toNanos();
        String said = "nothing";
        while (System.nanoTime() - deadline < 0) {
            String answer = ask();
            if (isReady.test(answer)) {
                return;
            }
            said = answer.isBlank() ? said : "'" + answer.strip() + "'";
            if (!waitStrategyTarget.isRunning()) {
                throw new ContainerLaunchException("the server stopped with exit code " + exitCode() + ":\n" + logs());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
        throw new ContainerLaunchException("the server was not ready within " + startupTimeout.toSeconds()
                + " s. Its last answer: " + said + ". Its log:\n" + logs());
    }

    private String ask() {
        try {
            return question.ask();
        } catch (IOException notReady) {
            return "";
        }
    }

    private @Nullable Long exitCode() {
        return waitStrategyTarget.getCurrentContainerInfo().getState().getExitCodeLong();
    }

    /** Returns the tail of the container's log, which may include lines from earlier starts. */
    private String logs() {
        String logs = waitStrategyTarget.getLogs();
        return logs.length() <= LOG_CHARS_MAX ? logs : logs.substring(logs.length() - LOG_CHARS_MAX);
    }
}
