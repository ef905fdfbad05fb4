package dev.baton.spring.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.Banner;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestTemplate;

/**
 * Runs one application on Spring Cloud Zookeeper and another on Baton. They must discover and call each other and read
 * the same configuration, on both projects' servers.
 */
@Timeout(300)
class SpringCloudZookeeperTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final Path PAGE = Path.of("..", "..", "docs", "spring", "migrate-from-spring-cloud-zookeeper.md");

    @TempDir
    private static Path files;

    /** The application code, which is the same for both libraries. */
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @RestController
    static class Application {
        private final Environment environment;

        Application(Environment environment) {
            this.environment = environment;
        }

        @Bean
        @LoadBalanced
        RestTemplate http() {
            return new RestTemplate();
        }

        @GetMapping("/greeting/{caller}")
        String greeting(@PathVariable String caller) {
            return environment.getProperty("greeting") + " " + caller + ", I am "
                    + environment.getProperty("spring.application.name");
        }
    }

    @Test
    void bothApplicationsWorkTogetherOnBaton() throws Exception {
        try (Deployment server = new Deployment()) {
            applicationsWorkTogether(server.connectString());
        }
    }

    @Test
    void bothApplicationsWorkTogetherOnApacheZooKeeper(@TempDir Path dir) throws Exception {
        try (Deployment server = Deployment.onApacheZooKeeper(dir)) {
            applicationsWorkTogether(server.connectString());
        }
    }

    private static void applicationsWorkTogether(String servers) throws Exception {
        try (BatonClient client = BatonClient.connect(servers)) {
            client.create(
                    "/config/application/greeting",
                    "Hello".getBytes(StandardCharsets.UTF_8),
                    CreateOptions.DEFAULT.withParents());
            try (ConfigurableApplicationContext former = runOnSpringCloudZookeeper("inventory", servers);
                    ConfigurableApplicationContext latter = runOnBaton("orders", servers)) {
                assertThat(call(latter, "inventory")).isEqualTo("Hello orders, I am inventory");
                assertThat(call(former, "orders")).isEqualTo("Hello inventory, I am orders");
                client.setData("/config/application/greeting", "Bye".getBytes(StandardCharsets.UTF_8));
                await().atMost(PATIENCE).until(() -> call(latter, "inventory").startsWith("Bye"));
                await().atMost(PATIENCE).until(() -> call(former, "orders").startsWith("Bye"));
                latter.close();
                await().atMost(PATIENCE)
                        .until(() -> former.getBean(DiscoveryClient.class)
                                .getInstances("orders")
                                .isEmpty());
            }
        }
    }

    private static String call(ConfigurableApplicationContext caller, String service) {
        String name = caller.getEnvironment().getProperty("spring.application.name");
        return caller.getBean(RestTemplate.class).getForObject("http://" + service + "/greeting/" + name, String.class);
    }

    private static ConfigurableApplicationContext runOnSpringCloudZookeeper(String name, String servers)
            throws IOException {
        return run(
                "Spring Cloud Zookeeper",
                "--spring.application.name=" + name,
                "--baton.enabled=false",
                "--spring.cloud.zookeeper.connect-string=" + servers,
                "--spring.cloud.zookeeper.discovery.instance-host=127.0.0.1");
    }

    private static ConfigurableApplicationContext runOnBaton(String name, String servers) throws IOException {
        return run(
                "Baton",
                "--spring.application.name=" + name,
                "--spring.cloud.zookeeper.enabled=false",
                "--baton.connect-string=" + servers,
                "--baton.discovery.enabled=true",
                "--baton.discovery.address=127.0.0.1");
    }

    /**
     * Starts an application with the configuration file from the documentation. Both libraries are on the class path.
     */
    private static ConfigurableApplicationContext run(String library, String... arguments) throws IOException {
        String page = Files.readString(PAGE);
        String mark = "\n" + library + ":\n\n```yaml\n";
        assertThat(page).contains(mark);
        int begin = page.indexOf(mark) + mark.length();
        // Spring Cloud Zookeeper reads the file again at each refresh.
        Path file = files.resolve(library + ".yaml");
        Files.writeString(file, page.substring(begin, page.indexOf("```", begin)));
        return new SpringApplicationBuilder(Application.class)
                .bannerMode(Banner.Mode.OFF)
                .registerShutdownHook(false)
                .properties("spring.config.location=" + file.toUri(), "server.port=0", "server.address=127.0.0.1")
                .run(arguments);
    }
}
