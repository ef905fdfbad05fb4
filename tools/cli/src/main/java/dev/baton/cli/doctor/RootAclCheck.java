package dev.baton.cli.doctor;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.ServerAddress;
import dev.baton.cli.net.Problem;
import dev.baton.cli.net.ShortSession;
import dev.baton.client.AuthInfo;
import dev.baton.data.Acl;
import dev.baton.data.AclId;
import dev.baton.data.Perms;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Checks whether any client can take over the root znode. */
final class RootAclCheck {
    private static final String NAME = "root ACL";
    private static final Duration WAIT = Duration.ofSeconds(5);

    private RootAclCheck() {}

    /** Reads the ACL from the first of the given servers that provides it. */
    static Finding of(BatonCommand baton, List<ServerAddress> servers) {
        String problem = "no server is serving clients";
        AuthInfo auth = baton.access().auth();
        int millis = (int) baton.access().timeout(WAIT).toMillis();
        for (ServerAddress server : servers) {
            try (ShortSession session = ShortSession.open(server, baton.access().tls(), millis)) {
                if (auth != null) {
                    session.authenticate(auth);
                }
                return of(session.rootAcl());
            } catch (IOException e) {
                problem = Problem.of(e).text();
            }
        }
        return Finding.skipped(NAME, "Cannot read the ACL of /: " + problem + ".");
    }

    static Finding of(List<Acl> acl) {
        boolean open = acl.isEmpty()
                || acl.stream()
                        .anyMatch(entry -> entry.id().equals(AclId.ANYONE) && (entry.perms() & Perms.ADMIN) != 0);
        return open
                ? Finding.warn(
                        NAME,
                        "Any client can change the ACL of /, and so keep others from creating top-level znodes. Define"
                                + " a super user (see 'baton digest'), then set protectRoot=true.")
                : Finding.ok(NAME, "Anonymous clients cannot change the ACL of /.");
    }
}
