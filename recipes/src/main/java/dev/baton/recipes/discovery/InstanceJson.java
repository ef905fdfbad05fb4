package dev.baton.recipes.discovery;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.baton.recipes.discovery.ServiceInstance.Builder;
import dev.baton.recipes.internal.json.Json;
import dev.baton.recipes.internal.json.JsonValue;
import dev.baton.recipes.lock.LockOwner;
import java.io.IOException;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the JSON format of Curator's service discovery: one object with the fields {@code name, id, address,
 * port, sslPort, payload, registrationTimeUTC, serviceType, uriSpec, enabled}. Baton's extensions are in the field
 * {@code baton}. Unknown fields are skipped.
 */
final class InstanceJson {
    private static final Set<String> FIELDS = Set.of(
            "name id address port sslPort payload registrationTimeUTC serviceType uriSpec enabled baton".split(" "));
    private static final Set<String> BATON_FIELDS = Set.of("state", "zone", "weight", "switchedOff", "process");

    private InstanceJson() {}

    /**
     * The content of a znode.
     *
     * @param instance the instance, with the state that its owner has set
     * @param disabled whether an operator has set {@code enabled} to false, which takes precedence over the state
     */
    record Entry(ServiceInstance instance, boolean disabled) {
        /** Returns the instance with its effective state, which takes an operator's override into account. */
        ServiceInstance effective() {
            return disabled && instance.state() == InstanceState.UP
                    ? instance.withState(InstanceState.DRAINING)
                    : instance;
        }

        /** Returns a copy of this entry with the changes from {@code before} to {@code after} applied to it. */
        Entry edited(Entry before, Entry after) {
            return new Entry(
                    merged(before.instance, after.instance),
                    before.disabled == after.disabled ? disabled : after.disabled);
        }

        private ServiceInstance merged(ServiceInstance before, ServiceInstance after) {
            return instance.with(builder -> {
                builder.address = changed(ServiceInstance::host, before, after);
                builder.port = changed(ServiceInstance::port, before, after);
                builder.sslPort = changed(ServiceInstance::sslPort, before, after);
                builder.payload = changed(ServiceInstance::payload, before, after);
                builder.registrationTimeMillis = changed(ServiceInstance::registrationTimeMillis, before, after);
                builder.uriSpec = changed(ServiceInstance::uriSpec, before, after);
                builder.state = changed(ServiceInstance::state, before, after);
                builder.zone = changed(ServiceInstance::zone, before, after);
                builder.weight = changed(ServiceInstance::weight, before, after);
            });
        }

        private <T extends @Nullable Object> T changed(
                Function<ServiceInstance, T> member, ServiceInstance before, ServiceInstance after) {
            T now = member.apply(after);
            return Objects.equals(member.apply(before), now) ? member.apply(instance) : now;
        }
    }

    static byte[] write(ServiceInstance instance) {
        return write(new Entry(instance, false));
    }

    static byte[] write(Entry entry) {
        return write(entry, JsonValue.NULL);
    }

    /** Writes an entry together with the unknown fields of the JSON that it replaces. */
    static byte[] write(Entry entry, JsonValue stored) {
        ServiceInstance instance = entry.instance();
        return Json.object(out -> {
            out.writeStringField("name", instance.name());
            out.writeStringField("id", instance.id());
            out.writeStringField("address", instance.host());
            writeNumber(out, "port", instance.port());
            writeNumber(out, "sslPort", instance.sslPort());
            writeJson(out, "payload", instance.payload());
            out.writeNumberField("registrationTimeUTC", instance.registrationTimeMillis());
            out.writeStringField("serviceType", instance.type().name());
            writeJson(out, "uriSpec", instance.uriSpec());
            out.writeBooleanField("enabled", instance.state() == InstanceState.UP && !entry.disabled());
            out.writeObjectFieldStart("baton");
            out.writeStringField("state", instance.state().name());
            out.writeStringField("zone", instance.zone());
            out.writeNumberField("weight", instance.weight());
            if (entry.disabled()) {
                out.writeBooleanField("switchedOff", true);
            }
            // For operators only. An instance without a session outlives the process that has registered it.
            if (instance.type() == ServiceType.DYNAMIC || instance.type() == ServiceType.DYNAMIC_SEQUENTIAL) {
                out.writeStringField("process", LockOwner.currentProcess());
            }
            stored.get("baton").writeFieldsExcept(BATON_FIELDS, out);
            out.writeEndObject();
            stored.writeFieldsExcept(FIELDS, out);
        });
    }

    private static void writeNumber(JsonGenerator out, String name, @Nullable Integer value) throws IOException {
        out.writeFieldName(name);
        if (value == null) {
            out.writeNull();
        } else {
            out.writeNumber(value.intValue());
        }
    }

    private static void writeJson(JsonGenerator out, String name, @Nullable String json) throws IOException {
        out.writeFieldName(name);
        if (json == null) {
            out.writeNull();
            return;
        }
        try {
            JsonValue.parse(json).writeTo(out);
        } catch (IOException e) {
            throw new IllegalArgumentException("payload or uriSpec is not JSON: " + e.getMessage(), e);
        }
    }

    /**
     * Reads an instance with its effective state, which takes an operator's override into account.
     *
     * @throws IOException if the data is not a valid instance
     */
    static ServiceInstance read(byte[] json) throws IOException {
        return readEntry(json).effective();
    }

    /**
     * Reads an instance together with whether an operator has disabled it.
     *
     * @throws IOException if the data is not a valid instance
     */
    static Entry readEntry(byte[] json) throws IOException {
        JsonValue root = JsonValue.parseObject(json);
        JsonValue extensions = root.get("baton");
        Builder builder = new Builder();
        builder.name = root.get("name").asText();
        builder.id = root.get("id").asText();
        builder.address = root.get("address").asText();
        builder.port = port(root.get("port"));
        builder.sslPort = port(root.get("sslPort"));
        builder.payload = copy(root.get("payload"));
        builder.registrationTimeMillis = root.get("registrationTimeUTC").asLong(0);
        builder.type = type(root.get("serviceType").asText());
        builder.uriSpec = copy(root.get("uriSpec"));
        builder.zone = extensions.get("zone").asText();
        builder.weight = extensions.get("weight").asInt(ServiceInstance.WEIGHT_DEFAULT);

        // An operator may have changed only "enabled", so it takes precedence over the state that the owner has set.
        // As in Curator, a missing field means true, but null means false.
        boolean enabled = root.get("enabled").asBoolean(!root.fields().containsKey("enabled"));
        builder.state =
                enabled ? InstanceState.UP : state(extensions.get("state").asText());
        boolean disabled = !enabled
                && (builder.state == InstanceState.UP
                        || extensions.get("switchedOff").asBoolean(false));
        try {
            return new Entry(builder.build(), disabled);
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Returns whether the instance was written by Baton rather than by Curator or a library built on it. */
    static boolean hasExtensions(byte[] json) throws IOException {
        return !JsonValue.parseObject(json).get("baton").get("state").asText().isEmpty();
    }

    private static @Nullable Integer port(JsonValue value) throws IOException {
        return value.isNull() ? null : value.asInt(0);
    }

    private static @Nullable String copy(JsonValue value) {
        return value.isNull() ? null : value.toJson();
    }

    private static InstanceState state(String name) {
        return switch (name) {
            case "STARTING" -> InstanceState.STARTING;
            case "UP", "" -> InstanceState.UP;
            // An unknown state is the owner's too, and must not look like an operator's override, which survives
            // restarts.
            default -> InstanceState.DRAINING;
        };
    }

    private static ServiceType type(String name) {
        for (ServiceType type : ServiceType.values()) {
            if (type.name().equals(name)) {
                return type;
            }
        }
        return ServiceType.DYNAMIC;
    }
}
