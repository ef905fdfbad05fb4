package dev.baton.integration.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.baton.data.ErrorCode;
import dev.baton.integration.harness.RawConnection;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.ServerSettings;
import dev.baton.testing.harness.ServerUnderTest;
import dev.baton.wire.io.WireWriter;
import dev.baton.wire.op.SetData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Checks how many bytes a server writes to disk, using Linux's per-process I/O counters. */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class DiskTrafficIT {
    private static final SetData.Request WRITE = new SetData.Request("/", new byte[1024], -1);
    private static final int RECORD_BYTES = 1_094;
    private static final int PAGE_BYTES = 4096;
    private static final int KIB = 1024;

    @Test
    void theDiskGetsLittleMoreThanTheRecords() throws IOException {
        assumeTrue(Files.isReadable(Path.of("/proc/self/io")), "needs the I/O counters of Linux");
        assumeTrue(number("/proc/self/smaps", "KernelPageSize:") * KIB == PAGE_BYTES, "needs pages of 4 KiB");
        ServerSettings settings =
                ServerSettings.forSuites().inOwnProcess().withProperty("zookeeper.preAllocSize", "65536");
        try (ServerUnderTest server = ServerProduct.BATON.server(settings).start();
                RawConnection connection = RawConnection.session(server)) {
            assumeTrue(writtenBytes(server) > 0, "needs a file system with a disk");

            // Allow some slack: Linux counts the page with the file's inode again whenever another process has synced
            // the disk.
            assertThat(bytesPerWrite(server, connection, 500, 1))
                    .as("single writes: the record, the zeros of the next file, and two pages for the sync")
                    .isBetween(RECORD_BYTES, 5 * RECORD_BYTES + 2 * PAGE_BYTES);
            assertThat(bytesPerWrite(server, connection, 20_000, 200))
                    .as("writes that share syncs: the record, and no zeros")
                    .isBetween(RECORD_BYTES, RECORD_BYTES * 4 / 3);
        }
    }

    private static int bytesPerWrite(ServerUnderTest server, RawConnection connection, int writes, int together)
            throws IOException {
        long before = writtenBytes(server);
        WireWriter frames = new WireWriter();
        for (int done = 0; done < writes; done += together) {
            frames.clear();
            for (int i = 0; i < together; i++) {
                int mark = frames.beginFrame();
                frames.writeInt(connection.nextXid());
                frames.writeInt(WRITE.op().code());
                WRITE.writeTo(frames);
                frames.endFrame(mark);
            }
            connection.sendBytes(frames.toByteArray());
            for (int i = 0; i < together; i++) {
                assertThat(Objects.requireNonNull(connection.readReply()).error())
                        .isEqualTo(ErrorCode.OK);
            }
        }
        return (int) ((writtenBytes(server) - before) / writes);
    }

    private static long writtenBytes(ServerUnderTest server) throws IOException {
        return number("/proc/" + server.pid() + "/io", "write_bytes:");
    }

    /** Returns the number in the first line of a file that starts with the given name. */
    private static long number(String file, String name) throws IOException {
        return Files.readAllLines(Path.of(file)).stream()
                .filter(line -> line.startsWith(name))
                .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")))
                .findFirst()
                .orElseThrow();
    }
}
