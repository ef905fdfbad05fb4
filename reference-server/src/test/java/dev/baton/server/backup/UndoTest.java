package dev.baton.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.data.Stat;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class UndoTest {
    private static SortedMap<String, ZnodeState> tree(long czxid, String data) {
        byte[] bytes = data.getBytes(StandardCharsets.UTF_8);
        Stat stat = new Stat(czxid, czxid, 0, 0, 0, 0, 0, 0, bytes.length, 0, czxid);
        return new TreeMap<>(Map.of("/a", new ZnodeState("/a", bytes, List.of(), stat, 0)));
    }

    /** The old and the recreated znode both have version 0, so a version check alone would overwrite the new one. */
    @Test
    void aZnodeThatAnotherClientHasCreatedAgainIsFound() {
        List<Difference> steps = Undo.steps(tree(5, "wrong"), tree(3, "good"));

        assertThat(Undo.findRecreated(steps, tree(5, "wrong"))).isNull();
        assertThat(Undo.findRecreated(steps, tree(7, "new"))).isEqualTo("/a");
        assertThat(Undo.findRecreated(steps, new TreeMap<>())).isNull();
    }
}
