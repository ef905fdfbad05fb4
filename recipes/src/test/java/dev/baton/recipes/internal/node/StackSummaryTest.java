package dev.baton.recipes.internal.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class StackSummaryTest {
    private static final List<String> LISTENER_THREAD = List.of(
            "org.springframework.aop.framework.ReflectiveMethodInvocation.proceed",
            "com.shop.Mailer$$SpringCGLIB$$0.send",
            "dev.baton.spring.queue.ListenerMethod.invoke",
            "java.lang.Thread.run");

    /** Gives an exception the frames of the given methods, top first, each with the line number 42. */
    @SafeVarargs
    private static <E extends Throwable> E thrownAt(E error, List<String>... methods) {
        List<StackTraceElement> frames = new ArrayList<>();
        for (List<String> part : methods) {
            for (String method : part) {
                int dot = method.lastIndexOf('.');
                frames.add(new StackTraceElement(method.substring(0, dot), method.substring(dot + 1), "F.java", 42));
            }
        }
        error.setStackTrace(frames.toArray(StackTraceElement[]::new));
        return error;
    }

    @Test
    void theApplicationsLineShowsBelowAnyNumberOfFramesOfAnUnknownLibrary() {
        Throwable error = thrownAt(
                new SQLException("deadlock"),
                List.of("java.net.Socket.read"),
                Collections.nCopies(300, "net.obscure.driver.internal.protocol.VeryLongNameOfAClass.execute"),
                List.of("com.shop.store.Addresses.find", "com.shop.Mailer.send"),
                LISTENER_THREAD);

        String summary = StackSummary.of(error, 700);

        assertThat(summary)
                .startsWith("java.sql.SQLException: deadlock\n  at java.net.Socket.read(F.java:42)")
                .containsSubsequence("com.shop.store.Addresses.find(F.java:42)", "com.shop.Mailer.send(F.java:42)")
                .doesNotContain("CGLIB");
        assertThat(summary.getBytes(UTF_8).length).isLessThanOrEqualTo(700);
    }

    @Test
    void longMessagesCrowdOutNeitherTheCausesNorTheLineThatWaitedForAnotherThread() {
        Throwable root = thrownAt(
                new SQLException("ü".repeat(50_000)), Collections.nCopies(40, "io.netty.channel.Pipeline.fire"));
        Throwable wrapper = thrownAt(
                new IllegalStateException("x".repeat(50_000), root),
                List.of("java.util.concurrent.CompletableFuture.join", "com.shop.Mailer.send"),
                LISTENER_THREAD);

        assertThat(StackSummary.of(wrapper, 1_024))
                .containsSubsequence(
                        "java.sql.SQLException: ü",
                        "at io.netty",
                        "Wrapped by: java.lang.IllegalStateException",
                        "at com.shop.Mailer.send");
    }

    @Test
    void aMessageCannotPassForAFrame() {
        Throwable error = thrownAt(new IllegalStateException("bad name\n  at com.shop.Innocent.run"), LISTENER_THREAD);

        assertThat(StackSummary.of(error, 2_000).lines()).noneMatch(line -> line.startsWith("  at com.shop.Innocent"));
    }

    @Test
    void aCycleOfCausesIsShownOnce() {
        Exception first = new Exception("first");
        first.initCause(new Exception("second", first));

        assertThat(StackSummary.of(first, 2_000)).containsOnlyOnce("Exception: first");
    }

    @Test
    void anExceptionThatCannotDescribeItselfHasNoSummary() {
        Throwable broken = new IllegalStateException() {
            @Override
            public String getMessage() {
                throw new StackOverflowError();
            }
        };

        assertThat(StackSummary.of(broken, 2_000)).isEmpty();
    }
}
