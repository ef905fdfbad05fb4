package dev.baton.recipes.group;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import dev.baton.recipes.internal.node.Json;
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
        SortedMap<String, String> assignment = new TreeMap<>();
        if (json.length == 0) {
            return assignment;
        }
        try (JsonParser in = Json.FACTORY.createParser(json)) {
            if (in.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("not a JSON object");
            }
            for (String partition = in.nextFieldName(); partition != null; partition = in.nextFieldName()) {
                in.nextToken();
                assignment.put(partition, in.getValueAsString(""));
            }
        }
        return assignment;
    }
}
