package dev.baton.server.admin;

import dev.baton.server.admin.contract.MemberReport;
import dev.baton.server.admin.contract.MemberSummary;
import dev.baton.server.admin.contract.Members;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.health.Condition;
import dev.baton.server.health.Verdict;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.zab.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Reports this member's {@link Verdict} and conditions: in {@code member_summary}, as metrics, and in {@code srvr}. */
final class HealthCommands {
    private HealthCommands() {}

    /** Describes this member and its view of the ensemble, for {@code baton status}. */
    static MemberSummary summary(AdminContext context) {
        EnsembleConfig config = context.view().ensembleConfig();
        Members members = config == null ? null : EnsembleCommands.members(EnsembleCommands.ensemble(context));
        Verdict verdict = context.view().verdict();
        return new MemberSummary(
                context.info().serverId(),
                System.currentTimeMillis(),
                report(context),
                null,
                context.clientPort(false),
                context.clientPort(true),
                config == null ? "" : config.text(),
                context.info().fileConfiguration(),
                verdict.spare(),
                verdict.findings(),
                members == null ? null : members.leader(),
                members == null ? null : members.members());
    }

    /** Reports what {@code srvr} does, so that the tool shows the same through either port. */
    private static MemberReport report(AdminContext context) {
        ServerView view = context.view();
        boolean serving = context.isServing();
        Wait wait = view.ensemble().waiting();
        return new MemberReport(
                view.ensemble().mode(),
                serving ? context.info().version() : null,
                serving ? view.serverStats().lastZxid() : -1,
                serving ? Long.valueOf(view.serverStats().connectionCount()) : null,
                view.conditions(),
                !serving && view.isCatchingUp(),
                wait == null ? null : wait.text(),
                view.dataProblem(),
                view.networkProblem());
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
        String labels = conditions.stream().map(Condition::label).collect(Collectors.joining(" "));
        return (conditions.isEmpty() ? "" : "Conditions: " + labels + "\n")
                + (network == null ? "" : "Network: " + network + "\n");
    }
}
