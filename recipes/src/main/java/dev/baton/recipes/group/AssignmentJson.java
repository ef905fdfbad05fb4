package dev.baton.recipes.group;

import dev.baton.recipes.internal.json.Json;
import dev.baton.recipes.internal.json.JsonValue;
import java.io.IOException;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads and writes an assignment as a JSON object that maps partitions to member ids. */
final class AssignmentJson {
    private AssignmentJson() {}

    static byte[] write(SortedMap<String, String> assignment) {
        return Json.object(out -> {
            for (var entry : assignment.entrySet()) {
                out.writeStringField(entry.getKey(), entry.getValue());
            }
        });
    }

    /**
     * Reads an assignment. Empty data yields an empty assignment.
     *
     * @throws IOException if the data is not a valid assignment
     */
    static SortedMap<String, String> read(byte[] json) throws IOException {
        return json.length == 0 ? new TreeMap<>() : JsonValue.parseObject(json).asTextMap();
    }
}
