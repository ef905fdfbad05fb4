package dev.baton.server.admin;

import dev.baton.server.health.Presence;
import dev.baton.server.statemachine.ServerView;
import dev.baton.server.stats.EnsembleStats;
import dev.baton.server.stats.MemberStatus;
import dev.baton.server.zab.Wait;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Whether clients can read and write through this server. A leader with {@code leaderServes=no} is ready too, because a
 * rolling restart must not wait for it. Its response says that it accepts no clients.
 *
 * @param ready whether the server is ready
 * @param json the response, which includes the reason if it is not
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
            Wait wait = ensemble.waiting();
            json.with("phase", ensemble.phase().name())
                    .with("reachable", withReachability(view, true))
                    .with("unreachable", unreachable(view))
                    .with("unknown", withReachability(view, null))
                    .with("needed", wait == null ? List.of() : List.copyOf(wait.members()));
            if (wait != null) {
                json.with("waiting", wait.text());
            }
        }
        return new Readiness(ready, json);
    }

    private static List<Long> withReachability(ServerView view, @Nullable Boolean reachable) {
        return view.members().stream()
                .filter(member -> Objects.equals(member.reachable(), reachable))
                .map(MemberStatus::id)
                .toList();
    }

    private static JsonObject unreachable(ServerView view) {
        JsonObject problems = new JsonObject();
        for (MemberStatus member : view.members()) {
            if (member.presence() == Presence.MISSING) {
                problems.with(Long.toString(member.id()), member.problem());
            }
        }
        return problems;
    }
}
