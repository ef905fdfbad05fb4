package dev.baton.server.start;

import dev.baton.server.file.RecoveryCheck;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.storage.RecoveredState;
import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.util.Set;

/**
 * Lets tools run the checks that a server performs after loading its options. The checks modify no files and open no
 * ports.
 */
public final class StartChecks {
    private StartChecks() {}

    /**
     * Checks the settings and files for TLS and authentication. Providers that are not built in are skipped, because
     * only the server has their classes.
     *
     * @throws InvalidOptionException if the server would refuse to start
     */
    public static void checkSecurity(ServerOptions options) {
        OptionMapper.http(options);
        ClientTls.material(options);
        if (ClientAuth.providerClasses(options).isEmpty()) {
            ClientAuth.checkRequired(options, Set.of());
        }
        ClientSasl.mechanism(options);
        if (options.ensembleConfig().isPresent()) {
            PeerSecurityMapper.security(options);
        }
    }

    /**
     * Checks that the server may use the data that it would recover.
     *
     * @throws StorageException if the server would refuse to start
     */
    public static void checkData(ServerOptions options, RecoveryCheck recovery) throws IOException {
        ServerOptions effective = DirectoryOwner.withForcedMembers(options);
        DirectoryOwner.requireDirectories(effective);
        RecoveredState state =
                recovery.awaitsData() ? DirectoryOwner.awaitData(effective, recovery.state()) : recovery.state();
        ChartMembership.checkStored(effective, DirectoryOwner.check(effective, state));
    }
}
