package dev.baton.server.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.baton.server.backup.History;
import dev.baton.server.backup.PastTree;
import dev.baton.server.backup.Restore;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.server.DataTree;
import org.apache.zookeeper.server.EphemeralType;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.apache.zookeeper.server.persistence.FileSnap;
import org.apache.zookeeper.server.persistence.SnapStream;
import org.apache.zookeeper.server.persistence.SnapStream.StreamMode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reads snapshots that the classes of Apache ZooKeeper wrote with each switch that changes the format. */
class ApacheSnapshotsTest {
    private static final long SESSION = 0x100000000000001L;
    private static final byte[] DATA = "some data".getBytes(StandardCharsets.UTF_8);

    @TempDir
    Path dir;

    @AfterEach
    void useDefaults() {
        ZooKeeperServer.setDigestEnabled(true);
        ZooKeeperServer.setSerializeLastProcessedZxidEnabled(true);
        SnapStream.setStreamMode(StreamMode.DEFAULT_MODE);
    }

    /**
     * Versions before 3.6 wrote neither a digest nor the last zxid, and versions before 3.9 did not write the last
     * zxid.
     */
    @ParameterizedTest
    @CsvSource({
        "true, true, CHECKED",
        "true, false, CHECKED",
        "false, true, CHECKED",
        "false, false, CHECKED",
        "true, true, GZIP",
        "false, true, GZIP",
        "true, true, SNAPPY",
        "false, true, SNAPPY"
    })
    void eachFormatIsReadable(boolean digest, boolean lastZxid, StreamMode mode) throws Exception {
        ZooKeeperServer.setDigestEnabled(digest);
        ZooKeeperServer.setSerializeLastProcessedZxidEnabled(lastZxid);
        SnapStream.setStreamMode(mode);
        Path files = Files.createDirectory(dir.resolve("version-2"));
        Path snapshot = files.resolve("snapshot.5" + mode.getFileExtension());
        new FileSnap(files.toFile()).serialize(tree(), Map.of(SESSION, 30_000), snapshot.toFile(), true);

        try (History history = History.open(dir, dir)) {
            PastTree read = history.at(5);
            assertThat(read.find("/plain").data()).isEqualTo(DATA);
            assertThat(read.find("/plain/child").data()).isNull();
            assertThat(read.find("/session").owner()).isEqualTo(SESSION);
            assertThat(read.find("/container").owner()).isEqualTo(Long.MIN_VALUE);
            assertThat(read.find("/ttl").owner()).isEqualTo(EphemeralType.TTL.toEphemeralOwner(5_000));
        }
    }

    /**
     * Apache ZooKeeper rejects a snapshot with a digest that it does not expect, which
     * {@code baton doctor --for apache} reports.
     */
    @Test
    void apacheRefusesADigestThatItDoesNotExpect() throws Exception {
        Path copy = dir.resolve("copy");
        Files.createDirectory(dir.resolve("version-2"));
        new FileSnap(dir.resolve("version-2").toFile())
                .serialize(tree(), Map.of(), dir.resolve("version-2/snapshot.5").toFile(), true);
        try (History history = History.open(dir, dir)) {
            Restore.standalone(history.at(5), copy, new NewHistory(1, 1));
        }
        FileSnap written = new FileSnap(copy.resolve("version-2").toFile());
        assertThat(written.deserialize(new DataTree(), new HashMap<>())).isEqualTo(1L << 32);
        ZooKeeperServer.setDigestEnabled(false);
        assertThatThrownBy(() -> written.deserialize(new DataTree(), new HashMap<>()))
                .hasMessageContaining("Not able to find valid snapshots");
    }

    private static DataTree tree() throws Exception {
        DataTree tree = new DataTree();
        tree.createNode("/plain", DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, 0, 1, 1, 1);
        tree.createNode("/plain/child", null, ZooDefs.Ids.READ_ACL_UNSAFE, 0, 1, 2, 1);
        tree.createNode("/session", DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, SESSION, 2, 3, 1);
        tree.createNode("/container", DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, Long.MIN_VALUE, 3, 4, 1);
        tree.createNode("/ttl", DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, EphemeralType.TTL.toEphemeralOwner(5_000), 4, 5, 1);
        tree.lastProcessedZxid = 5;
        return tree;
    }
}
