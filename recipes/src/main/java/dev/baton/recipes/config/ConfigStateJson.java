package dev.baton.recipes.config;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.baton.recipes.internal.node.Json;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a {@link ConfigState} as JSON: the active version plus up to two more fields, {@code last} and
 * {@code staged}. A reader that only understands versions sees the active version.
 */
final class ConfigStateJson {
    private ConfigStateJson() {}

    static byte[] write(ConfigState state) {
        StagedVersion staged = state.staged();
        return Json.object(out -> {
            VersionJson.writeMembers(out, state.current());
            if (state.last() != state.current().number()) {
                out.writeNumberField("last", state.last());
            }
            if (staged != null) {
                out.writeObjectFieldStart("staged");
                VersionJson.writeMembers(out, staged.version());
                writeAudience(out, staged.audience());
                out.writeEndObject();
            }
        });
    }

    private static void writeAudience(JsonGenerator out, Audience audience) throws IOException {
        out.writeObjectFieldStart("audience");
        out.writeNumberField("percent", audience.percent());
        writeLabels(out, audience.labels());
        out.writeEndObject();
    }

    private static void writeLabels(JsonGenerator out, Set<String> labels) throws IOException {
        out.writeArrayFieldStart("labels");
        for (String label : labels) {
            out.writeString(label);
        }
        out.writeEndArray();
    }

    /**
     * Reads a state. Empty data yields a state with no version.
     *
     * @throws IOException if the data is not a valid state
     */
    static ConfigState read(byte[] json) throws IOException {
        if (json.length == 0) {
            return ConfigState.NONE;
        }
        try (JsonParser in = Json.FACTORY.createParser(json)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not a JSON object");
            }
            Extras extras = new Extras();
            ConfigVersion current = VersionJson.readMembers(in, extras);
            return new ConfigState(current, Math.max(current.number(), extras.last), extras.staged);
        }
    }

    /** The JSON fields that are not part of the active version. */
    private static final class Extras implements VersionJson.Others {
        long last;

        @Nullable
        StagedVersion staged;

        @Override
        public void read(String member, JsonParser in) throws IOException {
            switch (member) {
                case "last" -> last = in.getValueAsLong();
                case "staged" -> {
                    StagedExtras audience = new StagedExtras();
                    ConfigVersion version = VersionJson.readMembers(in, audience);
                    staged = new StagedVersion(version, audience.toAudience());
                }
                default -> in.skipChildren();
            }
        }
    }

    private static final class StagedExtras implements VersionJson.Others {
        int percent;
        Set<String> labels = Set.of();

        /**
         * Converts the fields to an audience, ignoring blank labels. If all labels are blank, the audience is empty,
         * because an empty label set would match every instance.
         */
        Audience toAudience() {
            Set<String> valid = new TreeSet<>(labels);
            valid.removeIf(String::isBlank);
            return new Audience(valid, valid.isEmpty() && !labels.isEmpty() ? 0 : percent);
        }

        @Override
        public void read(String member, JsonParser in) throws IOException {
            if (!member.equals("audience")) {
                in.skipChildren();
                return;
            }
            for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
                in.nextToken();
                if (name.equals("percent")) {
                    percent = Math.max(0, Math.min(100, in.getValueAsInt()));
                } else if (name.equals("labels")) {
                    labels = readLabels(in);
                } else {
                    in.skipChildren();
                }
            }
        }
    }

    private static Set<String> readLabels(JsonParser in) throws IOException {
        Set<String> labels = new TreeSet<>();
        while (in.nextToken() != JsonToken.END_ARRAY && in.currentToken() != null) {
            labels.add(in.getValueAsString(""));
        }
        return labels;
    }

    static byte[] writeAcknowledgement(Acknowledgement acknowledgement) {
        return Json.object(out -> {
            out.writeNumberField("number", acknowledgement.number());
            out.writeBooleanField("applied", acknowledgement.applied());
            out.writeStringField("message", acknowledgement.message());
            writeLabels(out, acknowledgement.instance().labels());
        });
    }

    /**
     * Reads an instance's acknowledgement.
     *
     * @throws IOException if the data is not a valid acknowledgement
     */
    static Acknowledgement readAcknowledgement(String id, byte[] json) throws IOException {
        long number = 0;
        boolean applied = false;
        String message = "";
        Set<String> labels = Set.of();
        try (JsonParser in = Json.FACTORY.createParser(json)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not a JSON object");
            }
            for (String member = in.nextFieldName(); member != null; member = in.nextFieldName()) {
                in.nextToken();
                switch (member) {
                    case "number" -> number = in.getValueAsLong();
                    case "applied" -> applied = in.getValueAsBoolean();
                    case "message" -> message = in.getValueAsString("");
                    case "labels" -> labels = readLabels(in);
                    default -> in.skipChildren();
                }
            }
        }
        return new Acknowledgement(new ConfigInstance(id, labels), number, applied, message);
    }
}
