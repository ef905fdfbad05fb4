package dev.baton.server.start;

import dev.baton.server.file.RecoveryCheck;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.PeerOptions;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.storage.StorageException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Lets tools run the checks that a server performs after loading its options. The checks modify no files and open no
 * ports.
 */
public final class StartChecks {
    private StartChecks() {}

    /** Returns a warning for each option that turns off a protection of the data. */
    public static List<String> unsafeOptions(ServerOptions options) {
        List<String> warnings = new ArrayList<>();
        if (!options.get(OptionTable.FORCE_SYNC)) {
            warnings.add("Option forceSync: it is off, so a machine crash can lose acknowledged writes.");
        }
        if (options.get(OptionTable.SKIP_ACL)) {
            warnings.add("Option skipACL: it is on, so any client can read and change every znode.");
        }
        if (options.get(PeerOptions.SSL_QUORUM) && options.get(PeerOptions.PORT_UNIFICATION)) {
            warnings.add(
                    "Option portUnification: anyone can still connect as a member without TLS. Remove it once all members use TLS.");
        }
        if (options.get(PeerOptions.SSL_QUORUM) && !options.get(PeerOptions.HOSTNAME_VERIFICATION)) {
            warnings.add(
                    "Option ssl.quorum.hostnameVerification: it is off, so any trusted certificate can pose as any member.");
        }
        if (options.get(OptionTable.FORCE_MEMBERS)) {
            warnings.add("Option forceMembers: each start with it overrides the stored member list and the protection"
                    + " against lost disks, which can lose acknowledged writes."
                    + (options.get(OptionTable.RECONFIG_ENABLED) ? " It also disables reconfigEnabled." : "")
                    + " Remove it once all members are serving.");
        }
        if (options.get(OptionTable.SNAPSHOT_TRUST_EMPTY)) {
            warnings.add("Option snapshot.trust.empty: if the snapshots are lost, the server starts without their"
                    + " data. Remove it once the server has written a snapshot.");
        }
        return warnings;
    }

    /**
     * Checks the settings and files for TLS and authentication. Providers that are not built in are skipped, because
     * only the server has their classes.
     *
     * @param warnings receives the warnings that the server would log
     * @throws InvalidOptionException if the server would refuse to start
     */
    public static void checkSecurity(ServerOptions options, Consumer<String> warnings) {
        OptionMapper.http(options);
        ClientTls.material(options, warnings);
        if (ClientAuth.providerClasses(options).isEmpty()) {
            ClientAuth.checkRequired(options, Set.of());
        }
        ClientSasl.mechanism(options, warnings);
        if (options.ensembleConfig().isPresent()) {
            PeerSecurityMapper.security(options, warnings);
        }
    }

    /** Checks the providers that {@link #checkSecurity} skips, and reports in the same way. */
    public static void checkProviders(ServerOptions options, Consumer<String> warnings) {
        ClientAuth.checkRequired(
                options, ClientAuth.providers(options, warnings).keySet());
    }

    /**
     * Checks that the server may use the data that it would recover.
     *
     * @throws StorageException if the server would refuse to start
     */
    public static void checkData(ServerOptions options, RecoveryCheck recovery) throws IOException {
        DataChecks.requireDirectories(options);
        DataChecks.check(ActiveMembers.withForcedMembers(options), recovery.state(), recovery.awaitsData());
    }
}
