package dev.baton.spring.aot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.springframework.aot.hint.predicate.RuntimeHintsPredicates.reflection;
import static org.springframework.aot.hint.predicate.RuntimeHintsPredicates.resource;

import dev.baton.client.BatonClient;
import dev.baton.client.ConnectionDiagnostics;
import dev.baton.client.CreateOptions;
import dev.baton.recipes.scheduler.JobRun;
import dev.baton.spring.TestServer;
import dev.baton.spring.actuator.BatonEndpoint;
import dev.baton.spring.autoconfigure.BatonProperties;
import dev.baton.spring.config.BatonConfigProperties;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;
import org.springframework.aot.hint.TypeReference;
import org.springframework.beans.factory.aot.AotServices;
import org.springframework.boot.SpringApplicationAotProcessor;
import org.springframework.boot.autoconfigure.ssl.SslProperties;
import org.springframework.context.aot.AbstractAotProcessor;

/** Lets Spring process an application ahead of time, checks the hints for a native image, and runs the generated code. */
class AotTest {
    private static final List<String> PROPERTIES = List.of(
            "--spring.main.web-application-type=none",
            "--spring.application.name=shop",
            "--spring.config.import=baton:",
            "--baton.discovery.enabled=true",
            "--management.endpoints.web.exposure.include=baton",
            "--spring.cloud.refresh.enabled=false",
            "--spring.cloud.loadbalancer.eager-load.clients=prices");

    @TempDir
    private static Path dir;

    private static RuntimeHints hints;

    /** Runs AOT processing without a server, as a real build would. */
    @BeforeAll
    static void process() {
        AbstractAotProcessor.Settings settings = AbstractAotProcessor.Settings.builder()
                .sourceOutput(dir.resolve("sources"))
                .resourceOutput(dir.resolve("resources"))
                .classOutput(dir.resolve("classes"))
                .groupId("com.example")
                .artifactId("shop")
                .build();
        String[] arguments = Stream.concat(PROPERTIES.stream(), Stream.of("--baton.connect-string=127.0.0.1:1"))
                .toArray(String[]::new);
        new SpringApplicationAotProcessor(AotApplication.class, settings, arguments) {
            @Override
            protected void writeHints(RuntimeHints generated) {
                hints = generated;
            }
        }.process();
    }

    @Test
    void annotatedMethodsCanBeInvoked() {
        assertThat(hints)
                .matches(reflection().onMethodInvocation(AotApplication.Orders.class, "ship"), "@ClusterLock")
                .matches(reflection().onMethodInvocation(AotApplication.Orders.class, "sendInvoices"), "@LeaderOnly")
                .matches(reflection().onMethodInvocation(AotApplication.Jobs.class, "cleanUp"), "@ClusterScheduled")
                .matches(reflection().onMethodInvocation(AotApplication.Jobs.class, "report"), "a repeated annotation");
    }

    @Test
    void theProxyOfAnAnnotatedBeanIsGenerated() {
        String proxy = AotApplication.Orders.class.getName() + "$$SpringCGLIB$$0";
        assertThat(dir.resolve("classes").resolve(proxy.replace('.', '/') + ".class"))
                .exists();
        assertThat(hints).matches(reflection().onType(TypeReference.of(proxy)));
    }

    @Test
    void theKeyOfALockCanReadItsRoot() throws ClassNotFoundException {
        Class<?> root = Class.forName("dev.baton.spring.lock.ClusterLockInterceptor$Root");
        assertThat(hints).matches(reflection().onMethodInvocation(root, "getMethodName"));
    }

    @Test
    void theEndpointCanWriteItsJson() {
        assertThat(hints)
                .matches(reflection().onMethodInvocation(BatonEndpoint.class, "state"), "the operation")
                .matches(reflection().onMethodInvocation(JobRun.class, "outcome"), "the run of a job")
                .matches(reflection().onMethodInvocation(ConnectionDiagnostics.Entry.class, "event"), "the history");
    }

    @Test
    void theCheckOfTheVersionFindsTheStarter() {
        assertThat(hints).matches(resource().forResource("META-INF/baton-starter"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dev.baton.spring.config.BatonConfigLocationResolver",
                "dev.baton.spring.config.BatonConfigLoader",
                "dev.baton.spring.autoconfigure.BatonStartupFailureAnalyzer",
                "org.springframework.transaction.support.TransactionSynchronizationManager",
                "org.springframework.test.context.transaction.TestTransaction",
                "org.springframework.orm.jpa.JpaTransactionManager"
            })
    void aClassCanBeFoundByItsName(String name) throws ClassNotFoundException {
        assertThat(hints).matches(reflection().onType(Class.forName(name)));
    }

    /**
     * The config import needs reflection hints for its properties even with {@code baton.enabled=false}, when they are
     * not beans.
     */
    @Test
    void theImportCanBindItsPropertiesWithoutBeans() {
        RuntimeHints own = new RuntimeHints();
        AotServices.factories().load(RuntimeHintsRegistrar.class).stream()
                .filter(registrar -> registrar.getClass().getName().startsWith("dev.baton."))
                .forEach(registrar -> registrar.registerHints(own, getClass().getClassLoader()));
        for (Class<?> type : List.of(BatonProperties.class, BatonConfigProperties.class)) {
            assertThat(own)
                    .matches(reflection().onConstructorInvocation(type.getDeclaredConstructors()[0]), type.getName());
        }
        assertThat(own).matches(reflection().onMethodInvocation(SslProperties.class, "getBundle"));
    }

    @Test
    @Tag("extended")
    void theGeneratedCodeCompilesAndRuns() throws Exception {
        String classPath = dir.resolve("classes") + File.pathSeparator + System.getProperty("java.class.path");
        compile(classPath);
        Path output = dir.resolve("output");
        try (TestServer server = TestServer.start(Files.createDirectory(dir.resolve("server")));
                BatonClient client = BatonClient.connect(server.connectString())) {
            client.create("/config/shop/shop.banner", "open".getBytes(UTF_8), CreateOptions.DEFAULT.withParents());
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-XX:+UseSerialGC",
                    "-Dspring.aot.enabled=true",
                    "-cp",
                    classPath,
                    AotApplication.class.getName(),
                    "--baton.connect-string=" + server.connectString(),
                    "--baton.config.read-timeout=60s"));
            command.addAll(PROPERTIES);
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(output.toFile())
                    .start();
            try {
                assertThat(process.waitFor(5, TimeUnit.MINUTES)).isTrue();
            } finally {
                process.destroyForcibly();
            }
        }
        assertThat(Files.readString(output))
                .contains("generated code: true", "imported: open", "locked: true", "led: true", "ran: true")
                .contains(
                        "generated proxy: true",
                        "generated pool: true",
                        "queried: 7",
                        "path=/scopes/shop/jobs/weekly",
                        "instances: BatonInstanceListSupplier");
    }

    private static void compile(String classPath) throws IOException {
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none", "-cp", classPath, "-d", dir.resolve("classes").toString()));
        try (Stream<Path> files = Files.walk(dir.resolve("sources"))) {
            files.filter(Files::isRegularFile).map(Path::toString).forEach(arguments::add);
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int result = ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments.toArray(String[]::new));
        assertThat(result).as(errors.toString(UTF_8)).isZero();
    }
}
