package dev.baton.server.admin;

import dev.baton.server.monitoring.Trends;
import dev.baton.server.zab.wire.SideMessage.Sample;
import dev.baton.server.zab.wire.SideMessage.StateChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reports the recent samples of all members for the {@code trends} command, and the latest sample as metrics. */
final class TrendCommands {
    private static final double MILLI = 1e3;
    private static final double MICRO = 1e6;

    private TrendCommands() {}

    /** Returns each metric as a list with one value per timestamp. */
    static JsonObject json(List<Trends.Member> members) {
        return new JsonObject()
                .with("now", System.currentTimeMillis())
                .with("interval_millis", Trends.INTERVAL_MILLIS)
                .with("members", members.stream().map(TrendCommands::member).toList());
    }

    private static JsonObject member(Trends.Member member) {
        List<Sample> samples = member.samples();
        JsonObject lags = new JsonObject();
        if (!samples.isEmpty()) {
            samples.get(samples.size() - 1).lags().forEach((id, lag) -> lags.with(id.toString(), lag));
        }
        return new JsonObject()
                .with("id", member.id())
                .with("times", values(samples, Sample::wallMillis))
                .with("requests_per_second", values(samples, TrendCommands::requestsPerSecond))
                .with("read_p99_millis", values(samples, sample -> millis(sample.readMicros())))
                .with("write_p99_millis", values(samples, sample -> millis(sample.writeMicros())))
                .with("sync_p99_millis", values(samples, sample -> millis(sample.syncMicros())))
                .with("connections", values(samples, Sample::connectionCount))
                .with(
                        "heap_bytes",
                        values(samples, sample -> known(sample.resources().heapBytes())))
                .with(
                        "heap_max_bytes",
                        values(samples, sample -> known(sample.resources().heapBytesMax())))
                .with(
                        "disk_free_bytes",
                        values(samples, sample -> known(sample.resources().diskFreeBytes())))
                .with("lag_transactions", lags)
                .with(
                        "changes",
                        member.changes().stream().map(TrendCommands::change).toList())
                .with(
                        "unseen",
                        member.unseen().stream().map(TrendCommands::period).toList());
    }

    private static JsonObject period(Trends.Period period) {
        return new JsonObject().with("from", period.fromMillis()).with("to", period.toMillis());
    }

    private static List<@Nullable Number> values(List<Sample> samples, Function<Sample, @Nullable Number> figure) {
        List<@Nullable Number> values = new ArrayList<>();
        samples.forEach(sample -> values.add(figure.apply(sample)));
        return values;
    }

    private static double requestsPerSecond(Sample sample) {
        return sample.requestCount() * MILLI / Trends.INTERVAL_MILLIS;
    }

    private static @Nullable Long known(long bytes) {
        return bytes < 0 ? null : Long.valueOf(bytes);
    }

    private static @Nullable Double millis(long micros) {
        return micros < 0 ? null : Double.valueOf(micros / MILLI);
    }

    private static JsonObject change(StateChange change) {
        return new JsonObject()
                .with("time", change.wallMillis())
                .with("state", change.state().name().toLowerCase(Locale.ROOT))
                .with("leader", change.leader());
    }

    /** Returns this member's latest sample as metrics. They are NaN before the first sample. */
    static List<Metric> metrics(@Nullable Sample last) {
        return List.of(
                Metric.gauge("baton_recent_requests_per_second", last == null ? Double.NaN : requestsPerSecond(last)),
                p99("read", last == null ? Sample.NONE : last.readMicros()),
                p99("write", last == null ? Sample.NONE : last.writeMicros()),
                p99("sync", last == null ? Sample.NONE : last.syncMicros()));
    }

    private static Metric p99(String of, long micros) {
        return Metric.gauge("baton_recent_p99_seconds", micros < 0 ? Double.NaN : micros / MICRO)
                .labeled("of", of);
    }
}
