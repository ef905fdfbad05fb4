package dev.baton.spring.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.cli.ExitCode;
import dev.baton.cli.config.Settings;
import dev.baton.cli.main.BatonMain;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** Publishes versions with {@code baton settings} to running applications. */
@Timeout(300)
class PublishedVersionTest {
    private final StringWriter output = new StringWriter();

    @ConfigurationProperties("price")
    public static class Price {
        private volatile int amount;
        private volatile String currency;

        public int getAmount() {
            return amount;
        }

        public void setAmount(int amount) {
            this.amount = amount;
        }

        public String getCurrency() {
            return currency;
        }

        public void setCurrency(String currency) {
            this.currency = currency;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableConfigurationProperties(Price.class)
    static class Shop {}

    @Test
    void aBadVersionReachesNoReaderAndIsTakenBack() throws Exception {
        try (Deployment deployment = new Deployment()) {
            assertThat(publish(deployment, "9", "EUR")).isEqualTo(ExitCode.OK);
            assertThat(output.toString()).contains("No instance is running, or none watches this path.");
            List<ConfigurableApplicationContext> running = List.of(start(deployment, "a"), start(deployment, "b"));
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> deployment
                                    .client()
                                    .getChildren("/settings/shop/acks")
                                    .names()
                                    .size()
                            == 2);
            assertThat(publish(deployment, "10", "USD")).isEqualTo(ExitCode.OK);
            assertThat(output.toString()).contains("Accepted by 2 of 2 instances.");

            Set<String> seen = ConcurrentHashMap.newKeySet();
            AtomicBoolean done = new AtomicBoolean();
            CompletableFuture<Void> reader = CompletableFuture.runAsync(
                    () -> {
                        do {
                            running.forEach(application -> seen.addAll(prices(application)));
                        } while (!done.get());
                    },
                    task -> new Thread(task).start());
            try {
                assertThat(publish(deployment, "1,600", "JPY")).isEqualTo(ExitCode.FAILED);
                assertThat(output.toString())
                        .contains("price.amount: For input string: \"1,600\"", "Restored version 2 as version 4.");
                assertThat(prices(start(deployment, "c"))).containsOnly("10 USD");
            } finally {
                done.set(true);
            }
            reader.join();
            assertThat(seen).containsExactly("10 USD");
            assertThat(get(running.get(0), "baton") + get(running.get(1), "baton"))
                    .contains("price.amount: ");
            assertThat(get(running.get(0), "env")).contains("USD").doesNotContain("JPY");
        }
    }

    private static String get(ConfigurableApplicationContext application, String endpoint) throws Exception {
        URI uri = URI.create(application
                .getEnvironment()
                .resolvePlaceholders("http://127.0.0.1:${local.server.port}/actuator/" + endpoint));
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                .body();
    }

    /** Returns the price according to the bean and to the environment. */
    private static List<String> prices(ConfigurableApplicationContext application) {
        Price price = application.getBean(Price.class);
        return List.of(
                price.getAmount() + " " + price.getCurrency(),
                application.getEnvironment().resolvePlaceholders("${price.amount} ${price.currency}"));
    }

    private static ConfigurableApplicationContext start(Deployment deployment, String id) {
        return deployment
                .application(Starter.BATON, Shop.class)
                .properties(
                        "spring.config.import=baton:/settings/shop",
                        "baton.config.instance-id=" + id,
                        "management.endpoint.env.show-values=always")
                .run();
    }

    private int publish(Deployment deployment, String amount, String currency) {
        output.getBuffer().setLength(0);
        PrintWriter writer = new PrintWriter(output, true);
        String line = "settings publish /settings/shop price.amount=" + amount + " price.currency=" + currency
                + " --reason test --timeout 60s --connect " + deployment.connectString();
        return BatonMain.run(Settings.ofProcess(), writer, writer, line.split(" "));
    }
}
