package dev.baton.recipes.discovery;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.baton.client.internal.Arguments;
import dev.baton.recipes.internal.json.Json;
import dev.baton.recipes.internal.json.JsonValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Expands Curator's template for the address of an instance: a JSON object whose {@code parts} are text or names of
 * variables. In the text form, braces enclose the variables.
 */
final class UriTemplate {
    /** The variables that {@link #valueOf} supports. The last two are Curator's escapes for braces. */
    private static final List<String> VARIABLES = List.of(
            "scheme", "name", "id", "address", "port", "ssl-port", "registration-time-utc", "service-type", "[", "]");

    private UriTemplate() {}

    /**
     * Converts an application-supplied template from text to JSON. Templates read from the registry are not validated.
     */
    static String parse(String template) {
        Arguments.notBlank("URI template", template);
        byte[] json = Json.object(out -> {
            out.writeArrayFieldStart("parts");
            int at = 0;
            while (at < template.length()) {
                boolean variable = template.charAt(at) == '{';
                int end = template.indexOf(variable ? '}' : '{', at);
                if (variable && (end < 0 || template.substring(at + 1, end).indexOf('{') >= 0)) {
                    throw new IllegalArgumentException("unclosed brace in '" + template + "'");
                }
                end = end < 0 ? template.length() : end;
                String part = template.substring(variable ? at + 1 : at, end);
                if (variable && !VARIABLES.contains(part.strip())) {
                    throw new IllegalArgumentException("unknown variable '" + part + "' in the URI template '"
                            + template + "': expected one of " + String.join(", ", VARIABLES));
                }
                writePart(out, variable ? part.strip() : part, variable);
                at = variable ? end + 1 : end;
            }
            out.writeEndArray();
        });
        return new String(json, StandardCharsets.UTF_8);
    }

    private static void writePart(JsonGenerator out, String value, boolean variable) throws IOException {
        out.writeStartObject();
        out.writeStringField("value", value);
        out.writeBooleanField("variable", variable);
        out.writeEndObject();
    }

    /**
     * Replaces the variables in a template with the values of an instance.
     *
     * @throws IllegalArgumentException if the JSON is not a template
     */
    static String expand(String json, ServiceInstance instance) {
        StringBuilder text = new StringBuilder();
        try {
            for (JsonValue part :
                    JsonValue.parse(json).requireObject().get("parts").elements()) {
                String value = part.get("value").asText();
                text.append(part.get("variable").asBoolean(false) ? valueOf(value, instance) : value);
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("invalid URI template: " + json, e);
        }
        return text.toString();
    }

    /** Returns "" for an unknown variable, and for a value that the instance does not have. */
    private static String valueOf(String variable, ServiceInstance instance) {
        return switch (variable) {
            case "scheme" -> instance.sslPort() == null ? "http" : "https";
            case "name" -> instance.name();
            case "id" -> instance.id();
            case "address" -> instance.hostInUri();
            case "port" -> text(instance.port());
            case "ssl-port" -> text(instance.sslPort());
            case "registration-time-utc" -> String.valueOf(instance.registrationTimeMillis());
            case "service-type" -> instance.type().name().toLowerCase(Locale.ROOT);
            case "[" -> "{";
            case "]" -> "}";
            default -> "";
        };
    }

    private static String text(@Nullable Integer port) {
        return port == null ? "" : port.toString();
    }
}
