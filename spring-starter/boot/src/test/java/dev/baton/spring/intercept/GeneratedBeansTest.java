package dev.baton.spring.intercept;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.baton.spring.annotation.ClusterLock;
import dev.baton.spring.autoconfigure.BatonConfigurationException;
import dev.baton.spring.lock.LockTemplate;
import dev.baton.spring.lock.RecordedLocks;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.spi.ToolProvider;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;

/** Compiles random beans and runs them. Startup must refuse exactly those in which a call really misses its lock. */
class GeneratedBeansTest {
    @TempDir
    Path directory;

    @Test
    void aBeanIsRefusedIfItMissesALock() throws Exception {
        check(0, 60);
    }

    @Test
    @Tag("extended")
    void manyMoreBeansAreRefusedIfTheyMissALock() throws Exception {
        check(60, 3000);
    }

    private void check(int from, int to) throws Exception {
        List<GeneratedBean> beans =
                IntStream.range(from, to).mapToObj(GeneratedBean::new).toList();
        compile(beans);
        int refused = 0;
        try (var loader = new URLClassLoader(
                new URL[] {directory.toUri().toURL()}, getClass().getClassLoader())) {
            for (GeneratedBean bean : beans) {
                Class<?> type = loader.loadClass(bean.name);
                var methods = new AnnotatedMethods<>(ClusterLock.class).in(type).keySet();
                var refusal = catchThrowableOfType(
                        BatonConfigurationException.class,
                        () -> SelfInvocations.check(
                                new DefaultListableBeanFactory(), type, methods, ClusterLock.class, true));

                assertThat(refusal != null)
                        .as("the refusal (%s) of%n%s", refusal, bean.source)
                        .isEqualTo(missesALock(type, bean.entry));
                refused += refusal == null ? 0 : 1;
            }
        }
        assertThat(refused).as("both verdicts are common").isBetween(beans.size() / 4, beans.size() * 3 / 4);
    }

    private void compile(List<GeneratedBean> beans) throws IOException {
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-d", directory.toString(), "-cp", System.getProperty("java.class.path")));
        arguments.add(write("Base", GeneratedBean.BASE));
        for (GeneratedBean bean : beans) {
            arguments.add(write(bean.name, bean.source));
        }
        var errors = new StringWriter();
        var output = new PrintWriter(errors);
        int status =
                ToolProvider.findFirst("javac").orElseThrow().run(output, output, arguments.toArray(String[]::new));
        assertThat(status).as(errors::toString).isZero();
    }

    private String write(String name, String source) throws IOException {
        return Files.writeString(directory.resolve(name + ".java"), GeneratedBean.IMPORTS + source)
                .toString();
    }

    private static boolean missesALock(Class<?> type, GeneratedBean.Entry entry) throws Exception {
        var calls = (AtomicInteger) type.getField("calls").get(null);
        var misses = (AtomicInteger) type.getField("misses").get(null);
        Object bean = type.getConstructor().newInstance();
        var work = type.getMethod("work", long.class, long.class, boolean.class);
        for (boolean flag : List.of(true, false)) {
            RecordedLocks.TEMPLATE.callChecked(
                    entry.name(), LockTemplate.keys(entry.keys()), () -> work.invoke(bean, 1, 2, flag));
            assertThat(calls.getAndSet(0)).as("the calls of %s", type).isPositive();
        }
        return misses.getAndSet(0) > 0;
    }
}
