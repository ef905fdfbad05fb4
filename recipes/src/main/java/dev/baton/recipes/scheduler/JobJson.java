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
    private static final int MESSAGE_CHARS_MAX = 500;

    private JobJson() {}

    static byte[] write(JobMachine.State state) {
        return Json.object(out -> {
            out.writeNumberField("cursor", state.cursorMillis());
            JobRun running = state.running();
            if (running != null) {
                out.writeFieldName("running");
                write(out, running);
            }
            out.writeArrayFieldStart("history");
            for (JobRun run : state.history()) {
                write(out, run);
            }
            out.writeEndArray();
        });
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
        out.writeStringField(
                "message", message.length() <= MESSAGE_CHARS_MAX ? message : message.substring(0, MESSAGE_CHARS_MAX));
        out.writeEndObject();
    }

    /**
     * Reads a state.
     *
     * @throws IOException if the data are not a state
     */
    static JobMachine.State read(byte[] json) throws IOException {
        long cursor = 0;
        JobRun running = null;
        List<JobRun> history = new ArrayList<>();
        try (JsonParser in = Json.FACTORY.createParser(json)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not a JSON object");
            }
            for (String member = in.nextFieldName(); member != null; member = in.nextFieldName()) {
                in.nextToken();
                switch (member) {
                    case "cursor" -> cursor = in.getValueAsLong();
                    case "running" -> running = readRun(in);
                    case "history" -> {
                        while (in.nextToken() == JsonToken.START_OBJECT) {
                            history.add(readRun(in));
                        }
                    }
                    default -> in.skipChildren();
                }
            }
        }
        return new JobMachine.State(cursor, running, history);
    }

    private static JobRun readRun(JsonParser in) throws IOException {
        Instant due = Instant.EPOCH;
        Instant started = Instant.EPOCH;
        Instant ended = Instant.EPOCH;
        long token = 0;
        JobOutcome outcome = JobOutcome.RUNNING;
        String instance = "";
        String message = "";
        for (@Nullable String member = in.nextFieldName(); member != null; member = in.nextFieldName()) {
            in.nextToken();
            switch (member) {
                case "due" -> due = Instant.ofEpochMilli(in.getValueAsLong());
                case "started" -> started = Instant.ofEpochMilli(in.getValueAsLong());
                case "ended" -> ended = Instant.ofEpochMilli(in.getValueAsLong());
                case "token" -> token = in.getValueAsLong();
                case "outcome" -> outcome = outcomeOf(in.getValueAsString(""));
                case "instance" -> instance = in.getValueAsString("");
                case "message" -> message = in.getValueAsString("");
                default -> in.skipChildren();
            }
        }
        return new JobRun(due, started, ended, outcome, instance, token, message);
    }

    private static JobOutcome outcomeOf(String name) throws IOException {
        for (JobOutcome outcome : JobOutcome.values()) {
            if (outcome.name().equals(name)) {
                return outcome;
            }
        }
        throw new IOException("unknown outcome " + name);
    }
}
