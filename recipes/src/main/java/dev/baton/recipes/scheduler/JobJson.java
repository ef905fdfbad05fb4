package dev.baton.recipes.scheduler;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.baton.recipes.internal.json.Json;
import dev.baton.recipes.internal.json.JsonValue;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and writes the state of a job as JSON. */
final class JobJson {
    static final int MESSAGE_CHARS_MAX = 500;

    private JobJson() {}

    static byte[] write(JobState state) {
        return Json.object(out -> {
            out.writeNumberField("cursor", state.cursorMillis());
            out.writeStringField("mode", state.control().mode().name());
            out.writeBooleanField("runRequested", state.control().runRequested());
            out.writeBooleanField("cancelRequested", state.control().cancelRequested());
            out.writeNumberField("retry", state.control().retryMillis());
            out.writeStringField("schedule", state.plan().schedule());
            out.writeNumberField("next", state.plan().nextMillis());
            out.writeNumberField("created", state.progress().createdMillis());
            out.writeNumberField("unmet", state.progress().unmetMillis());
            writeField(out, "running", state.running());
            writeField(out, "lastSuccess", state.progress().lastSuccess());
            out.writeArrayFieldStart("history");
            for (JobRun run : state.history()) {
                write(out, run);
            }
            out.writeEndArray();
        });
    }

    private static void writeField(JsonGenerator out, String name, @Nullable JobRun run) throws IOException {
        if (run != null) {
            out.writeFieldName(name);
            write(out, run);
        }
    }

    private static void write(JsonGenerator out, JobRun run) throws IOException {
        String message = run.message();
        out.writeStartObject();
        out.writeNumberField("due", run.due().toEpochMilli());
        out.writeNumberField("started", run.started().toEpochMilli());
        out.writeNumberField("ended", run.ended().toEpochMilli());
        out.writeStringField("outcome", run.outcome().name());
        out.writeStringField("instance", run.instance());
        out.writeNumberField("token", run.fencingToken());
        out.writeBooleanField("manual", run.manual());
        out.writeNumberField("attempt", run.attempt());
        out.writeStringField(
                "message", message.length() <= MESSAGE_CHARS_MAX ? message : message.substring(0, MESSAGE_CHARS_MAX));
        out.writeEndObject();
    }

    /**
     * Reads a state.
     *
     * @throws IOException if the data is not a valid state
     */
    static JobState read(byte[] json) throws IOException {
        JsonValue root = JsonValue.parseObject(json);
        // Require both fields, so that another program's znode is not mistaken for a job's state and overwritten. Some
        // programs also store a "cursor" in a znode named "state".
        if (!root.get("cursor").isNumber() || root.get("history").isNull()) {
            throw new IOException("the job state is missing its cursor or history");
        }
        List<JobRun> history = new ArrayList<>();
        for (JsonValue run : root.get("history").elements()) {
            history.add(readRun(run));
        }
        return new JobState(
                root.get("cursor").asLong(0),
                readOptionalRun(root.get("running")),
                history,
                new JobState.Control(
                        constantOf(root.get("mode"), JobState.Mode.ACTIVE),
                        root.get("runRequested").asBoolean(false),
                        root.get("cancelRequested").asBoolean(false),
                        history.isEmpty() ? 0 : root.get("retry").asLong(0)),
                new JobState.Plan(
                        root.get("schedule").asText(), root.get("next").asLong(0)),
                new JobState.Progress(
                        root.get("created").asLong(0),
                        readOptionalRun(root.get("lastSuccess")),
                        root.get("unmet").asLong(0)));
    }

    private static @Nullable JobRun readOptionalRun(JsonValue run) throws IOException {
        return run.isNull() ? null : readRun(run);
    }

    private static JobRun readRun(JsonValue value) throws IOException {
        JsonValue run = value.requireObject();
        return new JobRun(
                Instant.ofEpochMilli(run.get("due").asLong(0)),
                Instant.ofEpochMilli(run.get("started").asLong(0)),
                Instant.ofEpochMilli(run.get("ended").asLong(0)),
                constantOf(run.get("outcome"), JobOutcome.RUNNING),
                run.get("instance").asText(),
                run.get("token").asLong(0),
                run.get("message").asText(),
                run.get("manual").asBoolean(false),
                run.get("attempt").asInt(1));
    }

    private static <E extends Enum<E>> E constantOf(JsonValue value, E fallback) throws IOException {
        Class<E> type = fallback.getDeclaringClass();
        String name = value.asText();
        try {
            return value.isNull() ? fallback : Enum.valueOf(type, name);
        } catch (IllegalArgumentException e) {
            throw new IOException("unknown " + type.getSimpleName() + " " + name, e);
        }
    }
}
