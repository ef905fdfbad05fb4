package dev.baton.cli.console;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.znode.Subtree;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.data.Stat;
import dev.baton.wire.path.ZnodePath;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Lists service instances, and takes them out of service. It works on the JSON in their znodes, so that an edit keeps
 * every field that another library has written. Baton and Curator skip an instance that is not {@code enabled}, while
 * Spring Cloud Zookeeper reads only {@code instance_status}.
 */
final class ServiceAnswers {
    private static final JsonFactory JSON = new JsonFactory();

    // JSON Pointers to the fields that determine an instance's status.
    private static final String ENABLED = "/enabled";
    private static final String OWN_STATE = "/baton/state";
    private static final String SWITCHED_OFF = "/baton/switchedOff";
    private static final String SPRING_STATUS = "/payload/metadata/instance_status";

    private static final String UP = "UP";
    private static final String OUT_OF_SERVICE = "OUT_OF_SERVICE";

    /** The depth of instances below the registry, if the name of their service has up to three path segments. */
    private static final int DEPTH_MAX = 4;

    /**
     * The maximum total length of the JSON Pointers in one document. Each repeats the names of all its ancestors, so
     * those of a single znode could otherwise exhaust the heap.
     */
    private static final int POINTER_CHARS_MAX = 4 << 20;

    private ServiceAnswers() {}

    /** Lists the instances below {@code root}, and the services that have none. */
    static Map<String, Object> list(BatonClient client, ConsoleRequest request)
            throws InterruptedException, IOException {
        String root = request.parameters().getOrDefault("root", "/services");
        List<Object> instances = new ArrayList<>();
        List<String> vacant = new ArrayList<>();
        List<String> damaged = new ArrayList<>();
        Subtree subtree = new Subtree(client, root, /* withContent= */ true);
        subtree.walk(DEPTH_MAX, (node, depth) -> {
            Map<String, String> fields = fieldsOf(node.data());
            if (isInstance(fields)) {
                instances.add(instance(node.path(), node.stat(), fields));
            } else if (depth == 1 && node.stat().numChildren() == 0) {
                vacant.add(ZnodePath.name(node.path()));
            } else if (depth == 2 && (node.owner() != 0 || node.stat().dataLength() > 0)) {
                // An empty persistent znode is part of a service's name. Anything else should be an instance.
                damaged.add(node.path());
            }
        });
        return Map.of(
                "roots",
                List.of(root),
                "instances",
                instances,
                "vacant",
                vacant,
                "refused",
                subtree.refused(),
                "damaged",
                damaged);
    }

    private static boolean isInstance(Map<String, String> fields) {
        return fields.containsKey("/name") && fields.containsKey("/id") && fields.containsKey("/registrationTimeUTC");
    }

    private static Map<String, @Nullable Object> instance(String path, Stat stat, Map<String, String> fields) {
        Map<String, @Nullable Object> instance = new LinkedHashMap<>();
        instance.put("path", path);
        for (String name : List.of("name", "id", "address", "port", "sslPort", "registrationTimeUTC")) {
            instance.put(name, fields.get("/" + name));
        }
        instance.put("registration", registrationOf(stat));
        instance.put("process", fields.get("/baton/process"));
        instance.put("status", statusOf(fields));
        instance.put("ownedByBaton", fields.containsKey(OWN_STATE));
        Map<String, String> metadata = new TreeMap<>();
        // Spring's payload repeats the name and the ID, so only its metadata is of interest.
        String payload = isOfSpring(fields) ? "/payload/metadata" : "/payload";
        fields.forEach((pointer, value) -> {
            if (pointer.equals(payload)) {
                metadata.put("payload", value);
            } else if (pointer.startsWith(payload + "/") && !pointer.equals(SPRING_STATUS)) {
                metadata.put(pointer.substring(payload.length() + 1).replace("~1", "/"), value);
            }
        });
        metadata.remove("@class");
        String zone = fields.getOrDefault("/baton/zone", "");
        if (!zone.isEmpty()) {
            metadata.put("zone", zone);
        }
        instance.put("metadata", metadata);
        return instance;
    }

    /** Tells apart the instances that have had the same ID. */
    private static String registrationOf(Stat stat) {
        return Long.toString(stat.czxid());
    }

    private static boolean isOfSpring(Map<String, String> fields) {
        return fields.getOrDefault("/payload/@class", "").endsWith(".ZookeeperInstance");
    }

    /** Returns {@code OUT_OF_SERVICE} if an operator has disabled the instance, and otherwise its own state. */
    private static String statusOf(Map<String, String> fields) {
        String own = fields.getOrDefault(OWN_STATE, UP);
        String spring = fields.getOrDefault(SPRING_STATUS, "");
        if (!own.equals(UP)) {
            return "true".equals(fields.get(SWITCHED_OFF)) ? OUT_OF_SERVICE : own;
        }
        boolean disabled = "false".equals(fields.get(ENABLED)) || !(spring.isBlank() || spring.equalsIgnoreCase(UP));
        return disabled ? OUT_OF_SERVICE : UP;
    }

    /** Takes the instance at {@code path} out of service, or puts it back, as {@code in_service} says. If a {@code registration} is given, a later one is left alone. */
    static Map<String, Object> setInService(BatonClient client, ConsoleRequest request) throws IOException {
        String path = request.parameter("path");
        boolean inService = Boolean.parseBoolean(request.parameter("in_service"));
        NodeData node = client.getData(path);
        byte[] data = node.data();
        if (data == null || !isInstance(fieldsOf(data))) {
            throw new CommandException(ExitCode.USAGE, path + " does not contain a service instance.");
        }
        String shown = request.parameters().get("registration");
        if (shown != null && !shown.equals(registrationOf(node.stat()))) {
            throw new CommandException(
                    ExitCode.FAILED,
                    "Nothing was changed, because the instance has registered again. Close this dialog and check it.");
        }
        client.setData(path, switched(data, inService), node.stat().version());
        return Map.of("path", path);
    }

    /** Returns the data of an instance after it has been taken out of service, or put back. */
    static byte[] switched(byte[] data, boolean inService) throws IOException {
        Map<String, String> fields = fieldsOf(data);
        String own = fields.getOrDefault(OWN_STATE, UP);
        Map<String, Object> changes = new HashMap<>();
        changes.put(ENABLED, inService && own.equals(UP));
        changes.put(SWITCHED_OFF, !inService);
        if (isOfSpring(fields)) {
            changes.put(SPRING_STATUS, inService ? own : OUT_OF_SERVICE);
        }
        return patched(data, changes);
    }

    /**
     * Returns the values other than null in a JSON document by their JSON Pointers, or none if it is not JSON or is too
     * complex.
     */
    private static Map<String, String> fieldsOf(byte @Nullable [] json) {
        Map<String, String> fields = new HashMap<>();
        int pointerChars = 0;
        try (JsonParser in = JSON.createParser(json == null ? new byte[0] : json)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                if (token.isScalarValue() && token != JsonToken.VALUE_NULL) {
                    String pointer = pointer(in);
                    pointerChars += pointer.length();
                    if (pointerChars > POINTER_CHARS_MAX) {
                        return Map.of();
                    }
                    fields.put(pointer, in.getText());
                }
            }
            return fields;
        } catch (IOException e) {
            return Map.of();
        }
    }

    /** Copies a JSON document with new values for some fields. It adds a missing field if its parent exists. */
    private static byte[] patched(byte[] json, Map<String, Object> changes) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (JsonParser in = JSON.createParser(json);
                JsonGenerator out = JSON.createGenerator(bytes)) {
            for (JsonToken token = in.nextToken(); token != null; token = in.nextToken()) {
                if (token == JsonToken.FIELD_NAME && changes.containsKey(pointer(in))) {
                    in.nextToken();
                    in.skipChildren();
                    continue;
                }
                if (token == JsonToken.END_OBJECT) {
                    for (Map.Entry<String, Object> change : changes.entrySet()) {
                        int slash = change.getKey().lastIndexOf('/');
                        if (change.getKey().substring(0, slash).equals(pointer(in))) {
                            out.writeObjectField(change.getKey().substring(slash + 1), change.getValue());
                        }
                    }
                }
                out.copyCurrentEventExact(in);
            }
        }
        return bytes.toByteArray();
    }

    private static String pointer(JsonParser in) {
        return in.getParsingContext().pathAsPointer().toString();
    }
}
