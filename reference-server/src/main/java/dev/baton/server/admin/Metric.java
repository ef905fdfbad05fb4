package dev.baton.server.admin;

import dev.baton.server.stats.Summary;
import org.jspecify.annotations.Nullable;

/**
 * A metric with its current value.
 *
 * @param name the name that Apache ZooKeeper uses, or a name that begins with {@code baton_}
 * @param label the metric's label, or null if it has none
 * @param value a string, a number, a {@link Summary}, {@link Seconds} or a {@link Total}
 */
record Metric(String name, Type type, @Nullable Label label, Object value) {
    /** The type of a metric. */
    enum Type {
        /** A string, which Prometheus does not support. */
        TEXT,
        GAUGE,
        /** A number that only increases while the process is running. */
        COUNTER,
        SUMMARY
    }

    /** A summary of durations in microseconds, which is exported to Prometheus in seconds. */
    record Seconds(Summary micros) {
        static final double PER_MICRO = 1e-6;
    }

    /** A summary without quantiles. */
    record Total(long count, double sum) {}

    /** A label, which distinguishes metrics with the same name. */
    record Label(String name, String value) {}

    static Metric text(String name, String value) {
        return new Metric(name, Type.TEXT, null, value);
    }

    static Metric gauge(String name, Number value) {
        return new Metric(name, Type.GAUGE, null, value);
    }

    static Metric counter(String name, Number value) {
        return new Metric(name, Type.COUNTER, null, value);
    }

    static Metric summary(String name, Summary value) {
        return new Metric(name, Type.SUMMARY, null, value);
    }

    static Metric seconds(String name, Summary micros) {
        return new Metric(name, Type.SUMMARY, null, new Seconds(micros));
    }

    static Metric total(String name, Total value) {
        return new Metric(name, Type.SUMMARY, null, value);
    }

    Metric labeled(String labelName, String labelValue) {
        return new Metric(name, type, new Label(labelName, labelValue), value);
    }
}
