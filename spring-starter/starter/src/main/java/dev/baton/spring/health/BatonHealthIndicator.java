package dev.baton.spring.health;

import dev.baton.client.BatonClient;
import dev.baton.spring.actuator.ConnectionReport;
import dev.baton.spring.recipes.RecipeSource;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.springframework.boot.health.contributor.AbstractHealthIndicator;
import org.springframework.boot.health.contributor.Health;

/**
 * Reports UP while the client has a session and none of this application's service registrations is being rejected, and
 * DOWN otherwise. Reconnecting within the session counts as UP, as does a read-only server if the application allows such
 * servers; the {@code state} detail shows the difference. Thread-safe.
 *
 * <p>The details are those of {@link ConnectionReport}.
 */
public final class BatonHealthIndicator extends AbstractHealthIndicator {
    private final BatonClient client;
    private final Supplier<Stream<RecipeSource>> recipes;

    /**
     * Creates an indicator for a client.
     *
     * @param recipes supplies the beans that may hold service registrations
     */
    public BatonHealthIndicator(BatonClient client, Supplier<Stream<RecipeSource>> recipes) {
        super("Baton health check failed");
        this.client = client;
        this.recipes = recipes;
    }

    @Override
    protected void doHealthCheck(Health.Builder builder) {
        ConnectionReport report = ConnectionReport.of(client, recipes.get());
        (report.isUp() ? builder.up() : builder.down()).withDetails(report.details());
    }
}
