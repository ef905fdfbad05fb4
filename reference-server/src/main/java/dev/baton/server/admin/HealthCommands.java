package dev.baton.server.admin;

import dev.baton.server.health.Condition;
import dev.baton.server.health.Verdict;
import dev.baton.server.statemachine.ServerView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reports this member's {@link Verdict} and conditions: as the {@code health} command, as metrics, and in {@code srvr}. */
final class HealthCommands {
    private HealthCommands() {}

    static JsonObject json(Verdict verdict) {
        return new JsonObject()
                .with("level", verdict.level().label())
                .with("spare_voters", verdict.spare())
                .with(
                        "findings",
                        verdict.findings().stream().map(HealthCommands::finding).toList());
    }

    private static JsonObject finding(Verdict.Finding finding) {
        Condition condition = finding.condition();
        return new JsonObject()
                .with("level", finding.level().label())
                .with("sentence", finding.sentence())
                .with("detail", finding.detail())
                .with("condition", condition == null ? null : condition.label());
    }

    static List<Metric> metrics(ServerView view) {
        Verdict verdict = view.verdict();
        Integer spare = verdict.spare();
        List<Metric> metrics = new ArrayList<>();
        metrics.add(Metric.gauge("baton_health", verdict.level().ordinal()));
        metrics.add(Metric.gauge("baton_spare_voters", spare == null ? Double.NaN : spare.doubleValue()));
        Set<Condition> conditions = view.conditions();
        for (Condition condition : Condition.all()) {
            metrics.add(Metric.gauge("baton_condition", conditions.contains(condition) ? 1 : 0)
                    .labeled("condition", condition.label()));
        }
        return metrics;
    }

    /**
     * Returns the lines about conditions and the network for {@code srvr}. There are none on a healthy member, so that
     * the normal output matches Apache ZooKeeper's.
     */
    static String lines(ServerView view) {
        Set<Condition> conditions = view.conditions();
        String network = view.networkProblem();
        return (conditions.isEmpty() ? "" : "Conditions: " + String.join(" ", labelsOf(conditions)) + "\n")
                + (network == null ? "" : "Network: " + network + "\n");
    }

    /** Returns the names of the conditions, or null if they are unknown. */
    static @Nullable List<String> labels(@Nullable Set<Condition> conditions) {
        return conditions == null ? null : labelsOf(conditions);
    }

    private static List<String> labelsOf(Set<Condition> conditions) {
        return conditions.stream().map(Condition::label).toList();
    }
}
