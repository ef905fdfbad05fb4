package dev.baton.server.net.admin;

import dev.baton.server.statemachine.ServerView;
import dev.baton.server.statemachine.ServerView.EnsembleStats;
import dev.baton.server.statemachine.ServerView.MemberStatus;
import java.util.List;
import java.util.Locale;

/**
 * Says whether clients can read and write through this server. A leader with {@code leaderServes=no} is ready too,
 * because a rolling restart must not wait for it. Its answer says that it accepts no clients.
 *
 * @param ready whether they can
 * @param json the answer for operators. It has the reason if they cannot
 */
public record Readiness(boolean ready, JsonObject json) {
    static Readiness of(ServerView view) {
        EnsembleStats ensemble = view.ensemble();
        boolean ready = ensemble.isReady();
        JsonObject json = new JsonObject()
                .with("ready", ready)
                .with("mode", ensemble.mode().name().toLowerCase(Locale.ROOT).replace('_', '-'));
        if (view.refusesClients()) {
            json.with("accepts_clients", false);
        }
        if (!ready) {
            json.with("phase", ensemble.phase().name())
                    .with("reachable", reachable(view))
                    .with("unreachable", unreachable(view))
                    .with("needed", List.copyOf(ensemble.neededVoters()));
        }
        return new Readiness(ready, json);
    }

    private static List<Long> reachable(ServerView view) {
        return view.members().stream()
                .filter(member -> member.problem() == null)
                .map(MemberStatus::id)
                .toList();
    }

    private static JsonObject unreachable(ServerView view) {
        JsonObject problems = new JsonObject();
        for (MemberStatus member : view.members()) {
            if (member.problem() != null) {
                problems.with(Long.toString(member.id()), member.problem());
            }
        }
        return problems;
    }
}
