package dev.baton.simulation.operator;

import dev.baton.client.event.ConnectionStateChange;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.simulation.client.Program;
import dev.baton.simulation.client.SimClient;
import dev.baton.wire.op.Reconfig;
import java.util.Collection;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Changes the membership with {@code reconfig} requests, retrying until the new membership is active. */
final class ReconfigProgram implements Program {
    private static final String PATH = "/zookeeper/config";
    private static final long ANY_VERSION = -1;

    private final long pauseNanos;
    private int changes;

    /** @param pauseNanos delay before retrying a failed request */
    ReconfigProgram(long pauseNanos) {
        this.pauseNanos = pauseNanos;
    }

    @Override
    public void begin() {}

    @Override
    public void onState(ConnectionStateChange change) {}

    /**
     * Replaces the voters. This supersedes any earlier change, whose last request may still be unanswered.
     *
     * @param whole whether the request contains the full membership instead of an incremental change
     * @param isInForce returns whether the new membership is active
     */
    void change(SimClient client, SortedSet<Long> from, SortedSet<Long> to, boolean whole, BooleanSupplier isInForce) {
        changes++;
        Reconfig.Request request = whole
                ? new Reconfig.Request(null, null, entries(to), ANY_VERSION)
                : new Reconfig.Request(entries(without(to, from)), numbers(without(from, to)), null, ANY_VERSION);
        send(client, request, changes, isInForce);
    }

    private void send(SimClient client, Reconfig.Request request, int change, BooleanSupplier isInForce) {
        if (change != changes || isInForce.getAsBoolean()) {
            return;
        }
        client.submit(request, PATH, (response, zxid, error) -> {
            client.context().print("op", request + ": " + (error == null ? "done" : error));
            client.context().events().after(pauseNanos, () -> send(client, request, change, isInForce));
        });
    }

    private static SortedSet<Long> without(SortedSet<Long> all, Collection<Long> removed) {
        SortedSet<Long> rest = new TreeSet<>(all);
        rest.removeAll(removed);
        return rest;
    }

    private static @Nullable String entries(SortedSet<Long> members) {
        return members.isEmpty()
                ? null
                : members.stream()
                        .map(MemberPlan::entry)
                        .map(EnsembleMember::toString)
                        .collect(Collectors.joining(","));
    }

    private static @Nullable String numbers(SortedSet<Long> members) {
        return members.isEmpty() ? null : members.stream().map(String::valueOf).collect(Collectors.joining(","));
    }
}
