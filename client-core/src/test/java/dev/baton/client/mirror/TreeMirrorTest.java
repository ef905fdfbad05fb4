package dev.baton.client.mirror;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.client.stream.StreamItem;
import dev.baton.client.stream.StreamItem.Change;
import dev.baton.client.stream.StreamItem.ChangeType;
import dev.baton.data.Stat;
import dev.baton.data.WatchEventType;
import dev.baton.wire.path.ZnodePath;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests what single changes carry. {@link TreeMirrorSimTest} covers their order. */
class TreeMirrorTest {
    private final TreeMirror mirror = new TreeMirror("/r", TreeMirror.Scope.SUBTREE);
    private final Map<String, Stat> server = new TreeMap<>();
    private final List<StreamItem> items = new ArrayList<>();
    private long zxid;

    private void write(String path, int version) {
        zxid++;
        Stat before = server.get(path);
        server.put(path, new Stat(before == null ? zxid : before.czxid(), zxid, 0, 0, version, 0, 0, 0, 0, 0, 0));
    }

    private void step(TreeMirrorInput input) {
        List<TreeMirrorOutput> out = new ArrayList<>();
        mirror.step(input, out);
        for (TreeMirrorOutput output : out) {
            if (output instanceof TreeMirrorOutput.Emit(StreamItem item)) {
                items.add(item);
            } else if (output instanceof TreeMirrorOutput.Ask ask) {
                Stat stat = server.get(ask.path());
                byte[] data = stat == null ? null : (ask.path() + "@" + stat.version()).getBytes(UTF_8);
                List<String> names = server.keySet().stream()
                        .filter(path -> ZnodePath.parent(path).equals(ask.path()))
                        .map(ZnodePath::name)
                        .toList();
                step(new TreeMirrorInput.Answer(ask, stat, data, names, zxid, false, false));
            }
        }
    }

    /** Loads znodes that are each the only child of the one before. */
    private void load(String... paths) {
        for (String path : paths) {
            write(path, 0);
        }
        server.replaceAll((path, stat) -> {
            int children = path.equals(paths[paths.length - 1]) ? 0 : 1;
            return new Stat(stat.czxid(), stat.mzxid(), 0, 0, 0, children, 0, 0, 0, children, 0);
        });
        step(new TreeMirrorInput.Up(true));
    }

    private void reconnect() {
        step(new TreeMirrorInput.Down());
        step(new TreeMirrorInput.Up(true));
    }

    private List<String> deletions() {
        List<String> found = new ArrayList<>();
        for (StreamItem item : items) {
            if (item instanceof Change change && change.type() == ChangeType.DELETED) {
                found.add(new String(Objects.requireNonNull(change.data()), UTF_8) + " version "
                        + Objects.requireNonNull(change.stat()).version());
            }
        }
        return found;
    }

    @Test
    void aDeletionCarriesTheLastCachedState() {
        load("/r", "/r/a");
        write("/r/a", 1);
        step(new TreeMirrorInput.Event(WatchEventType.NODE_DATA_CHANGED, "/r/a", zxid));
        server.remove("/r/a");
        step(new TreeMirrorInput.Event(WatchEventType.NODE_DELETED, "/r/a", ++zxid));

        assertThat(deletions()).containsExactly("/r/a@1 version 1");
    }

    @Test
    void soDoesEachDeletionInASubtreeThatAResyncFindsGone() {
        load("/r", "/r/a", "/r/a/b");
        server.keySet().removeAll(List.of("/r/a", "/r/a/b"));
        reconnect();

        assertThat(deletions()).containsExactly("/r/a/b@0 version 0", "/r/a@0 version 0");
    }

    @Test
    void theDeletionOfAReplacedZnodeCarriesTheOldOne() {
        load("/r", "/r/a");
        server.remove("/r/a");
        write("/r/a", 7);
        reconnect();

        assertThat(deletions()).containsExactly("/r/a@0 version 0");
    }

    @ParameterizedTest
    @CsvSource({"-2, 0, false", "-2, -1, false", "-1, 0, false", "2147483647, -2147483648, false", "-2, 1, true"})
    void aVersionThatWrapsAroundIsNoGap(int before, int after, boolean gap) {
        for (boolean connected : List.of(true, false)) {
            write("/r", before);
            reconnect();
            items.clear();
            write("/r", after);
            if (connected) {
                step(new TreeMirrorInput.Event(WatchEventType.NODE_DATA_CHANGED, "/r", zxid));
            } else {
                reconnect();
            }

            assertThat(items.stream().anyMatch(StreamItem.Gap.class::isInstance))
                    .isEqualTo(gap);
        }
    }
}
