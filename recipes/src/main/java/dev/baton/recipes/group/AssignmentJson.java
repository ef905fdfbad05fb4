package dev.baton.recipes.group;

import dev.baton.recipes.internal.json.Json;
import dev.baton.recipes.internal.json.JsonValue;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Reads and writes an assignment as a JSON object that maps partitions to member ids. A field whose value is not a
 * string belongs to a later release.
 */
final class AssignmentJson {
    private AssignmentJson() {}

    /** Writes an assignment that replaces the given data, which must be valid or empty. */
    static byte[] write(SortedMap<String, String> assignment, byte[] replaced) {
        return Json.object(out -> {
            for (var entry : assignment.entrySet()) {
                out.writeStringField(entry.getKey(), entry.getValue());
            }
            Set<String> partitions = new HashSet<>(read(replaced).keySet());
            partitions.addAll(assignment.keySet());
            parse(replaced).writeFieldsExcept(partitions, out);
        });
    }

    /**
     * Reads an assignment. Empty data yields an empty assignment.
     *
     * @throws IOException if the data is not a valid assignment
     */
    static SortedMap<String, String> read(byte[] json) throws IOException {
        SortedMap<String, String> assignment = new TreeMap<>();
        for (var field : parse(json).fields().entrySet()) {
            if (field.getValue().isString()) {
                assignment.put(field.getKey(), field.getValue().asText());
            }
        }
        return assignment;
    }

    private static JsonValue parse(byte[] json) throws IOException {
        return json.length == 0 ? JsonValue.NULL : JsonValue.parseObject(json);
    }
}
