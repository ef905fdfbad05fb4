package dev.baton.recipes.scheduler;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.baton.recipes.internal.node.Json;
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
        Long cursor = null;
        JobState.Mode mode = JobState.Mode.ACTIVE;
        boolean runRequested = false;
        boolean cancelRequested = false;
        long retry = 0;
        String schedule = "";
        long next = 0;
        long created = 0;
        long unmet = 0;
        JobRun lastSuccess = null;
        JobRun running = null;
        List<JobRun> history = null;
        try (JsonParser in = Json.FACTORY.createParser(json)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not a JSON object");
            }
            for (String member = in.nextFieldName(); member != null; member = in.nextFieldName()) {
                in.nextToken();
                switch (member) {
                    case "cursor" -> cursor = in.getLongValue();
                    case "mode" -> mode = constantOf(JobState.Mode.class, in);
                    case "runRequested" -> runRequested = in.getValueAsBoolean();
                    case "cancelRequested" -> cancelRequested = in.getValueAsBoolean();
                    case "retry" -> retry = in.getValueAsLong();
                    case "schedule" -> schedule = in.getValueAsString("");
                    case "next" -> next = in.getValueAsLong();
                    case "created" -> created = in.getValueAsLong();
                    case "unmet" -> unmet = in.getValueAsLong();
                    case "lastSuccess" -> lastSuccess = readRun(in);
                    case "running" -> running = readRun(in);
                    case "history" -> {
                        history = new ArrayList<>();
                        while (in.nextToken() == JsonToken.START_OBJECT) {
                            history.add(readRun(in));
                        }
                    }
                    default -> in.skipChildren();
                }
            }
        }
        // Require both fields, so that another program's znode is not mistaken for a job's state and overwritten. Some
        // programs also store a "cursor" in a znode named "state".
        if (cursor == null || history == null) {
            throw new IOException("the job state is missing its cursor or history");
        }
        return new JobState(
                cursor,
                running,
                history,
                new JobState.Control(mode, runRequested, cancelRequested, history.isEmpty() ? 0 : retry),
                new JobState.Plan(schedule, next),
                new JobState.Progress(created, lastSuccess, unmet));
    }

    private static JobRun readRun(JsonParser in) throws IOException {
        Instant due = Instant.EPOCH;
        Instant started = Instant.EPOCH;
        Instant ended = Instant.EPOCH;
        long token = 0;
        JobOutcome outcome = JobOutcome.RUNNING;
        String instance = "";
        String message = "";
        boolean manual = false;
        int attempt = 1;
        for (@Nullable String member = in.nextFieldName(); member != null; member = in.nextFieldName()) {
            in.nextToken();
            switch (member) {
                case "due" -> due = Instant.ofEpochMilli(in.getValueAsLong());
                case "started" -> started = Instant.ofEpochMilli(in.getValueAsLong());
                case "ended" -> ended = Instant.ofEpochMilli(in.getValueAsLong());
                case "token" -> token = in.getValueAsLong();
                case "outcome" -> outcome = constantOf(JobOutcome.class, in);
                case "manual" -> manual = in.getValueAsBoolean();
                case "attempt" -> attempt = in.getValueAsInt();
                case "instance" -> instance = in.getValueAsString("");
                case "message" -> message = in.getValueAsString("");
                default -> in.skipChildren();
            }
        }
        return new JobRun(due, started, ended, outcome, instance, token, message, manual, attempt);
    }

    private static <E extends Enum<E>> E constantOf(Class<E> type, JsonParser in) throws IOException {
        String name = in.getValueAsString("");
        try {
            return Enum.valueOf(type, name);
        } catch (IllegalArgumentException e) {
            throw new IOException("unknown " + type.getSimpleName() + " " + name, e);
        }
    }
}
