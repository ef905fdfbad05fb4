package dev.baton.cli.backup;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.net.AdminClient;
import dev.baton.client.AuthInfo;
import dev.baton.server.backup.Backup;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.net.ssl.SSLException;

/** Downloads a snapshot from a server's admin HTTP endpoint, using Apache ZooKeeper's {@code snapshot} command. */
final class SnapshotDownload {
    /** The default timeout. It is long because a server writes the whole snapshot to disk before it sends any of it. */
    private static final Duration WAIT = Duration.ofMinutes(10);

    private static final int TOO_MANY_REQUESTS = 429;

    private SnapshotDownload() {}

    static Backup save(BatonCommand baton, Path target) throws IOException {
        List<ServerAddress> servers = ServerAddress.parse(baton.access().servers());
        String url = baton.access().adminUrls(servers.get(0).host()).get(0);
        try {
            return save(baton, url, target);
        } catch (CommandException e) {
            // By default, a member accepts admin commands only on its loopback address. If one of the servers is on
            // this machine, retry through localhost.
            String local = baton.access().adminUrls("localhost").get(0);
            boolean unreachable = e.exitCode() == ExitCode.NO_RIGHT || e.exitCode() == ExitCode.NOT_CONNECTED;
            if (!unreachable || local.equals(url) || servers.stream().noneMatch(ServerAddress::hasLoopbackAlias)) {
                throw e;
            }
            baton.output().printNote("Cannot get a snapshot from " + url + ". Trying the member on this machine.");
            return save(baton, local, target);
        }
    }

    private static Backup save(BatonCommand baton, String url, Path target) throws IOException {
        AuthInfo auth = baton.access().auth();
        // The snapshot command requires an Authorization header. Without credentials, send the ip scheme, which claims
        // no identity. With TLS, the client certificate is the identity.
        AdminClient admin = AdminClient.of(baton.access(), url, WAIT)
                .withAuth(auth == null && baton.access().tls() == null ? AuthInfo.of("ip", new byte[] {'-'}) : auth);
        if (auth != null && !admin.maySendCredentials()) {
            throw new CommandException(
                    ExitCode.NO_RIGHT, "Cannot get a snapshot from " + url + ". " + admin.adviceOnCredentials());
        }
        try {
            baton.output().progress().begin("Waiting for a snapshot from " + url);
            HttpURLConnection http = admin.open("GET", "snapshot?streaming=true");
            int status = http.getResponseCode();
            String zxid = http.getHeaderField("last_zxid");
            if (status != HttpURLConnection.HTTP_OK || zxid == null) {
                throw new CommandException(
                        status == HttpURLConnection.HTTP_UNAUTHORIZED || status == HttpURLConnection.HTTP_FORBIDDEN
                                ? ExitCode.NO_RIGHT
                                : ExitCode.FAILED,
                        url + " did not send a snapshot: HTTP status " + status + ". "
                                + (status == TOO_MANY_REQUESTS
                                        ? "By default, a server allows one snapshot every five minutes."
                                                + " Try again later, or"
                                        : "The server must allow snapshots, and --auth must identify the super user or,"
                                                + " if the server has protectRoot=true, a user to whom the root ACL explicitly grants all permissions."
                                                + " Alternatively,")
                                + " run this command on a member's machine with --data-dir.");
            }
            try (InputStream snapshot = http.getInputStream()) {
                return Backup.saveSnapshot(
                        snapshot,
                        http.getContentLengthLong(),
                        Source.parseZxid(zxid),
                        target,
                        Instant.now(),
                        baton.output().progress());
            }
        } catch (SocketException | SSLException e) {
            throw new CommandException(
                    ExitCode.NOT_CONNECTED,
                    admin.explain(e) + " You can also back up a member's files with --data-dir.");
        }
    }
}
