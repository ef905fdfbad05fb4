package dev.baton.recipes.scheduler;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.baton.recipes.internal.json.Json;
import dev.baton.recipes.internal.json.JsonValue;
import dev.baton.recipes.scheduler.JobState.Mode;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads and writes the state of a job as JSON. A write keeps the fields and constants that this version does not know. */
final class JobJson {
    static final int MESSAGE_CHARS_MAX = 500;
    static final int STACK_TRACE_BYTES_MAX = 1_500;

    // List each field that is written below. Otherwise its stored value is copied after the new one, and replaces it.
    private static final Set<String> STATE_FIELDS = Set.of(
            ("cursor mode runRequested cancelRequested retry schedule next waiting created unmet running lastSuccess"
                            + " history pauseHistory")
                    .split(" "));
    private static final Set<String> RUN_FIELDS =
            Set.of("due started ended outcome instance token manual attempt message stackTrace".split(" "));
    private static final Set<String> PAUSE_FIELDS = Set.of("time", "paused");

    private JobJson() {}

    /** Writes a state that replaces the given data. */
    static byte[] write(JobState state, byte[] replaced) {
        JsonValue stored = stateOrNull(replaced);
        return Json.object(out -> {
            Mode mode = state.control().mode();
            out.writeNumberField("cursor", state.cursorMillis());
            out.writeStringField(
                    "mode", mode == Mode.UNKNOWN ? stored.get("mode").asText() : mode.name());
            out.writeBooleanField("runRequested", state.control().runRequested());
            out.writeBooleanField("cancelRequested", state.control().cancelRequested());
            out.writeNumberField("retry", state.control().retryMillis());
            out.writeStringField("schedule", state.plan().schedule());
            out.writeNumberField("next", state.plan().nextMillis());
            out.writeNumberField("waiting", state.plan().waitingMillis());
            out.writeNumberField("created", state.progress().createdMillis());
            out.writeNumberField("unmet", state.progress().unmetMillis());
            writeField(out, "running", state.running(), stored);
            writeField(out, "lastSuccess", state.progress().lastSuccess(), stored);
            List<JsonValue> storedRuns = new ArrayList<>(stored.get("history").elements());
            storedRuns.add(stored.get("running")); // it may have ended since
            out.writeArrayFieldStart("history");
            for (JobRun run : state.history()) {
                write(out, run, removeMatch(run, storedRuns));
            }
            out.writeEndArray();
            writePauseHistory(out, state.pauseHistory(), stored.get("pauseHistory"));
            stored.writeFieldsExcept(STATE_FIELDS, out);
        });
    }

    private static void writePauseHistory(JsonGenerator out, List<JobPauseEvent> events, JsonValue stored)
            throws IOException {
        List<JobPauseEvent> storedEvents = readPauseHistory(stored);
        out.writeArrayFieldStart("pauseHistory");
        for (JobPauseEvent event : events) {
            out.writeStartObject();
            out.writeNumberField("time", event.time().toEpochMilli());
            out.writeBooleanField("paused", event.paused());
            int index = storedEvents.indexOf(event);
            if (index >= 0) {
                stored.elements().get(index).writeFieldsExcept(PAUSE_FIELDS, out);
            }
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private static JsonValue stateOrNull(byte[] json) {
        try {
            read(json);
            return JsonValue.parseObject(json);
        } catch (IOException e) {
            return JsonValue.NULL; // keep nothing of data that is not a job's state
        }
    }

    private static void writeField(JsonGenerator out, String name, @Nullable JobRun run, JsonValue stored)
            throws IOException {
        if (run != null) {
            out.writeFieldName(name);
            write(out, run, removeMatch(run, new ArrayList<>(List.of(stored.get(name)))));
        }
    }

    /** Removes and returns the first stored record of an attempt, whether or not it had ended, or a JSON null. */
    private static JsonValue removeMatch(JobRun run, List<JsonValue> storedRuns) throws IOException {
        for (int i = 0; i < storedRuns.size(); i++) {
            JobRun other = readOptionalRun(storedRuns.get(i));
            if (other != null && other.isSameAttemptAs(run)) {
                return storedRuns.remove(i);
            }
        }
        return JsonValue.NULL;
    }

    private static void write(JsonGenerator out, JobRun run, JsonValue stored) throws IOException {
        JobOutcome outcome = run.outcome();
        String message = run.message();
        // A later release may allow longer messages.
        boolean whole = message.length() <= MESSAGE_CHARS_MAX
                || message.equals(stored.get("message").asText());
        out.writeStartObject();
        out.writeNumberField("due", run.due().toEpochMilli());
        out.writeNumberField("started", run.started().toEpochMilli());
        out.writeNumberField("ended", run.ended().toEpochMilli());
        out.writeStringField(
                "outcome", outcome == JobOutcome.UNKNOWN ? stored.get("outcome").asText() : outcome.name());
        out.writeStringField("instance", run.instance());
        out.writeNumberField("token", run.fencingToken());
        out.writeBooleanField("manual", run.manual());
        out.writeNumberField("attempt", run.attempt());
        out.writeStringField("message", whole ? message : message.substring(0, MESSAGE_CHARS_MAX));
        if (!run.stackTrace().isEmpty()) {
            out.writeStringField("stackTrace", run.stackTrace());
        }
        stored.writeFieldsExcept(RUN_FIELDS, out);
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
                        constantOf(root.get("mode"), Mode.ACTIVE, Mode.UNKNOWN),
                        root.get("runRequested").asBoolean(false),
                        root.get("cancelRequested").asBoolean(false),
                        history.isEmpty() ? 0 : root.get("retry").asLong(0)),
                new JobState.Plan(
                        root.get("schedule").asText(),
                        root.get("next").asLong(0),
                        root.get("waiting").asLong(0)),
                new JobState.Progress(
                        root.get("created").asLong(0),
                        readOptionalRun(root.get("lastSuccess")),
                        root.get("unmet").asLong(0)),
                readPauseHistory(root.get("pauseHistory")));
    }

    private static List<JobPauseEvent> readPauseHistory(JsonValue array) throws IOException {
        List<JobPauseEvent> events = new ArrayList<>();
        for (JsonValue event : array.elements()) {
            events.add(new JobPauseEvent(
                    Instant.ofEpochMilli(event.get("time").asLong(0)),
                    event.get("paused").asBoolean(false)));
        }
        return events;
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
                constantOf(run.get("outcome"), JobOutcome.RUNNING, JobOutcome.UNKNOWN),
                run.get("instance").asText(),
                run.get("token").asLong(0),
                run.get("message").asText(),
                run.get("manual").asBoolean(false),
                run.get("attempt").asInt(1),
                run.get("stackTrace").asText());
    }

    private static <E extends Enum<E>> E constantOf(JsonValue value, E missing, E unknown) throws IOException {
        try {
            return value.isNull() ? missing : Enum.valueOf(missing.getDeclaringClass(), value.asText());
        } catch (IllegalArgumentException e) {
            return unknown;
        }
    }
}
