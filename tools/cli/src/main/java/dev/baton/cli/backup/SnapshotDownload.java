package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.net.AdminClient;
import dev.baton.server.backup.Backup;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;

/** Asks the admin HTTP of a server for a snapshot, with the command {@code snapshot} of Apache ZooKeeper. */
final class SnapshotDownload {
    /** A server writes the whole snapshot to its disk before it sends the first byte. */
    private static final Duration WAIT = Duration.ofMinutes(10);

    private static final int TOO_MANY_REQUESTS = 429;

    private SnapshotDownload() {}

    static Backup save(BatonCommand baton, Path target) throws IOException {
        String host = ServerAddress.parse(baton.servers()).get(0).host();
        String url = baton.adminUrls(host).get(0);
        AdminClient admin = new AdminClient(
                url, baton.auth(), baton.tls(), (int) baton.timeout(WAIT).toMillis());
        try {
            HttpURLConnection http = admin.open("GET", "snapshot?streaming=true");
            baton.progress().begin("Waiting for the snapshot", 0, () -> 0);
            int status = http.getResponseCode();
            String zxid = http.getHeaderField("last_zxid");
            if (status != HttpURLConnection.HTTP_OK || zxid == null) {
                throw new CommandException(
                        status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN
                                ? ExitCode.NO_RIGHT
                                : ExitCode.FAILED,
                        url + " sends no snapshot: status " + status + ". "
                                + (status == TOO_MANY_REQUESTS
                                        ? "By default, a server sends one in five minutes. Try again later, or"
                                        : "The command needs a server that allows snapshots, and --auth with the super user or a"
                                                + " user whom the ACL of the root znode names and grants all permissions."
                                                + " Otherwise")
                                + " run it on the machine of a member with --data-dir.");
            }
            try (InputStream snapshot = http.getInputStream()) {
                return Backup.saveSnapshot(
                        snapshot,
                        http.getContentLengthLong(),
                        Source.parseZxid(zxid),
                        target,
                        Instant.now(),
                        baton.progress());
            }
        } catch (ConnectException e) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    url + " does not answer: " + e.getMessage()
                            + ". Set its address with --admin, or name the files of a member with --data-dir.");
        }
    }
}
