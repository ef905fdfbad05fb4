package dev.baton.spring.discovery;

import dev.baton.recipes.internal.json.Json;
import dev.baton.recipes.internal.json.JsonValue;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The payload of an instance in the format of Spring Cloud Zookeeper: a JSON object with the id, the name and the
 * metadata. The metadata entry {@code instance_status} says whether the load balancer of Spring Cloud Zookeeper uses the
 * instance.
 */
final class ZookeeperPayload {
    static final String STATUS = "instance_status";
    private static final String UP = "UP";
    private static final String TYPE = "org.springframework.cloud.zookeeper.discovery.ZookeeperInstance";

    private ZookeeperPayload() {}

    static String write(String id, String name, Map<String, String> metadata, String status) {
        Map<String, String> all = new TreeMap<>(metadata);
        all.put(STATUS, status);
        return Json.text(out -> {
            out.writeStartObject();
            out.writeStringField("@class", TYPE);
            out.writeStringField("id", id);
            out.writeStringField("name", name);
            out.writeObjectFieldStart("metadata");
            for (Map.Entry<String, String> entry : all.entrySet()) {
                out.writeStringField(entry.getKey(), entry.getValue());
            }
            out.writeEndObject();
            out.writeEndObject();
        });
    }

    /** Returns whether the metadata allows a load balancer to use the instance. */
    static boolean isInService(Map<String, String> metadata) {
        return UP.equalsIgnoreCase(status(metadata));
    }

    /** Returns the status in the metadata. A missing or blank one means {@code UP}. */
    static String status(Map<String, String> metadata) {
        String status = metadata.getOrDefault(STATUS, UP);
        return status.isBlank() ? UP : status;
    }

    /** Returns the metadata of a payload. The result is empty if the payload has another format. */
    static Map<String, String> metadata(@Nullable String payload) {
        Map<String, String> metadata = new TreeMap<>();
        if (payload == null) {
            return metadata;
        }
        try {
            for (var entry : JsonValue.parse(payload).get("metadata").fields().entrySet()) {
                if (entry.getValue().isScalar()) {
                    metadata.put(entry.getKey(), entry.getValue().asText());
                }
            }
        } catch (IOException otherFormat) {
            return new TreeMap<>();
        }
        return metadata;
    }
}
