package dev.baton.recipes.discovery;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.baton.recipes.discovery.ServiceInstance.Builder;
import dev.baton.recipes.internal.node.Json;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the JSON format of Curator's service discovery: one object with the fields {@code name, id, address,
 * port, sslPort, payload, registrationTimeUTC, serviceType, uriSpec, enabled}. Baton's extensions are in the field
 * {@code baton}. Unknown fields are skipped.
 */
final class InstanceJson {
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
            out.writeEndObject();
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
        try (JsonParser in = Json.FACTORY.createParser(json)) {
            if (in.nextToken() == null) {
                throw new IOException(name + " is empty");
            }
            out.copyCurrentStructure(in);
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
        return readEntry(json, new Switches());
    }

    /** Returns whether the instance was written by Baton rather than by Curator or a library built on it. */
    static boolean hasExtensions(byte[] json) throws IOException {
        Switches switches = new Switches();
        readEntry(json, switches);
        return !switches.state.isEmpty();
    }

    private static Entry readEntry(byte[] json, Switches switches) throws IOException {
        Builder builder = new Builder();
        try (JsonParser in = Json.FACTORY.createParser(json)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not a JSON object");
            }
            for (String member = in.nextFieldName(); member != null; member = in.nextFieldName()) {
                JsonToken value = in.nextToken();
                readMember(builder, switches, member, value, in);
            }
        }
        try {
            builder.state = switches.ownState();
            return new Entry(builder.build(), switches.isDisabled());
        } catch (IllegalArgumentException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    private static void readMember(Builder builder, Switches switches, String member, JsonToken value, JsonParser in)
            throws IOException {
        switch (member) {
            case "name" -> builder.name = in.getValueAsString("");
            case "id" -> builder.id = in.getValueAsString("");
            case "address" -> builder.address = in.getValueAsString("");
            case "port" -> builder.port = value == JsonToken.VALUE_NULL ? null : in.getValueAsInt();
            case "sslPort" -> builder.sslPort = value == JsonToken.VALUE_NULL ? null : in.getValueAsInt();
            case "payload" -> builder.payload = copy(value, in);
            case "registrationTimeUTC" -> builder.registrationTimeMillis = in.getValueAsLong();
            case "serviceType" -> builder.type = type(in.getValueAsString(""));
            case "uriSpec" -> builder.uriSpec = copy(value, in);
            case "enabled" -> switches.enabled = in.getValueAsBoolean(true);
            case "baton" -> readExtension(builder, switches, value, in);
            default -> in.skipChildren();
        }
    }

    private static void readExtension(Builder builder, Switches switches, JsonToken value, JsonParser in)
            throws IOException {
        if (value != JsonToken.START_OBJECT) {
            in.skipChildren();
            return;
        }
        for (String member = in.nextFieldName(); member != null; member = in.nextFieldName()) {
            in.nextToken();
            switch (member) {
                case "state" -> switches.state = in.getValueAsString("");
                case "zone" -> builder.zone = in.getValueAsString("");
                case "switchedOff" -> switches.switchedOff = in.getValueAsBoolean(false);
                case "weight" -> builder.weight = in.getValueAsInt(ServiceInstance.WEIGHT_DEFAULT);
                default -> in.skipChildren();
            }
        }
    }

    private static @Nullable String copy(JsonToken value, JsonParser in) throws IOException {
        if (value == JsonToken.VALUE_NULL) {
            return null;
        }
        return Json.text(out -> out.copyCurrentStructure(in));
    }

    private static ServiceType type(String name) {
        for (ServiceType type : ServiceType.values()) {
            if (type.name().equals(name)) {
                return type;
            }
        }
        return ServiceType.DYNAMIC;
    }

    /** The JSON fields that together determine an instance's state. */
    private static final class Switches {
        boolean enabled = true;
        String state = "";
        boolean switchedOff;

        /** Returns whether an operator has set {@code enabled} to false, which takes precedence over the state. */
        boolean isDisabled() {
            return !enabled && (switchedOff || ownState() == InstanceState.UP);
        }

        /** Returns the state that the owner of the instance has set. */
        InstanceState ownState() {
            if (!enabled && state.equals(InstanceState.STARTING.name())) {
                return InstanceState.STARTING;
            }
            return !enabled && state.equals(InstanceState.DRAINING.name()) ? InstanceState.DRAINING : InstanceState.UP;
        }
    }
}
