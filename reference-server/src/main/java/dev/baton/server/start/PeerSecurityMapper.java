package dev.baton.server.start;

import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.net.peer.PeerSecurity;
import dev.baton.server.net.sasl.JaasSection;
import dev.baton.server.net.sasl.SaslLogin;
import dev.baton.server.net.tls.MemberCertificateCheck;
import dev.baton.server.net.tls.TlsMaterial;
import dev.baton.server.net.tls.TlsSettings.ClientAuth;
import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.PeerOptions;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOption;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.options.TlsOptionGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Checks the options for TLS and SASL between members, and converts them into transport settings. */
final class PeerSecurityMapper {
    private PeerSecurityMapper() {}

    private static boolean usesTls(ServerOptions options) {
        return options.get(PeerOptions.SSL_QUORUM) || options.get(PeerOptions.PORT_UNIFICATION);
    }

    /**
     * Checks the options without reading any file. A standalone server needs none of them.
     *
     * @throws InvalidOptionException if options contradict each other; the message names them
     */
    static void check(ServerOptions options) {
        if (options.ensembleConfig().isEmpty()) {
            return;
        }
        if (usesTls(options)) {
            require(
                    options,
                    PeerOptions.TLS.keyStore.location(),
                    "a file with the key and the certificates of this member");
            require(options, PeerOptions.TLS.trustStore.location(), "a file with the certificates to trust");
            TlsMapper.file(options, PeerOptions.TLS.keyStore);
            TlsMapper.file(options, PeerOptions.TLS.trustStore);
        }
        if (!options.get(PeerOptions.SASL)) {
            refuse(options, PeerOptions.LEARNER_REQUIRES_SASL, PeerOptions.SASL);
            refuse(options, PeerOptions.SERVER_REQUIRES_SASL, PeerOptions.SASL);
            return;
        }
        if (!options.get(PeerOptions.LEARNER_REQUIRES_SASL)) {
            refuse(options, PeerOptions.SERVER_REQUIRES_SASL, PeerOptions.LEARNER_REQUIRES_SASL);
        }
        if (options.get(SecurityOptions.JAAS_CONFIG).isEmpty()) {
            throw new InvalidOptionException("Option " + SecurityOptions.JAAS_CONFIG + ": it is empty, but "
                    + PeerOptions.SASL + " needs it. Expected a JAAS file with the sections '"
                    + options.get(PeerOptions.SERVER_SECTION) + "' and '" + options.get(PeerOptions.LEARNER_SECTION)
                    + "'.");
        }
    }

    private static void require(ServerOptions options, ServerOption<String> option, String allowed) {
        if (options.get(option).isEmpty()) {
            throw new InvalidOptionException("Option " + option + ": it is empty, but " + PeerOptions.SSL_QUORUM
                    + " or " + PeerOptions.PORT_UNIFICATION + " needs it. Expected " + allowed + ".");
        }
    }

    private static void refuse(ServerOptions options, ServerOption<Boolean> on, ServerOption<Boolean> off) {
        if (options.get(on)) {
            throw new InvalidOptionException("Options " + on + " and " + off + ": " + on + " is true, but " + off
                    + " is false. Set both to true, or both to false.");
        }
    }

    /**
     * Returns the TLS and SASL settings for connections between members. This method reads each file once to check it.
     *
     * @throws InvalidOptionException if a file cannot be used; the message names its option
     */
    static PeerSecurity security(ServerOptions options, Consumer<String> warnings) {
        return new PeerSecurity(
                usesTls(options) ? tls(options, warnings) : null, options.get(PeerOptions.SASL) ? sasl(options) : null);
    }

    private static PeerSecurity.Tls tls(ServerOptions options, Consumer<String> warnings) {
        ClientAuth auth = TlsMapper.MEMBERS.clientAuth(options);
        TlsMaterial accepting = TlsMapper.MEMBERS.accepting(options, auth);
        TlsMaterial connecting =
                TlsMapper.MEMBERS.material(options, clientKey(options), PeerOptions.TLS.trustStore, auth);
        TlsStores.refusedByMembers(options)
                .forEach((option, problem) -> warnings.accept("Option " + option + ": " + problem));
        boolean checksHosts = options.get(PeerOptions.HOSTNAME_VERIFICATION);
        return new PeerSecurity.Tls(
                accepting,
                connecting,
                options.get(PeerOptions.SSL_QUORUM),
                options.get(PeerOptions.PORT_UNIFICATION),
                checksHosts,
                checksHosts && options.get(PeerOptions.CLIENT_HOSTNAME_VERIFICATION),
                // The Helm chart trusts one CA for both members and clients, so require unlisted members to present the
                // members' shared certificate. Otherwise a client could connect as an observer with its own
                // certificate, and receive all data regardless of the ACLs.
                ChartMembership.applies(options),
                options.get(PeerOptions.TLS.detectionTimeout));
    }

    private static TlsOptionGroup.Store clientKey(ServerOptions options) {
        return PeerOptions.CLIENT_KEY_STORE.isSet(options) ? PeerOptions.CLIENT_KEY_STORE : PeerOptions.TLS.keyStore;
    }

    /** Returns the check of this member's certificates, or null if it does not use TLS with other members. */
    static @Nullable MemberCertificateCheck certificateCheck(ServerOptions options) {
        if (options.ensembleConfig().isEmpty() || !usesTls(options)) {
            return null;
        }
        EnsembleMember self = options.ensembleConfig().orElseThrow().member(options.serverId());
        // An entry with the wildcard address does not say under which name the others know this member.
        boolean named = self.addresses().stream().noneMatch(EnsembleMember.Address::isWildcard);
        List<String> hosts = named && options.get(PeerOptions.HOSTNAME_VERIFICATION) ? self.hosts() : List.of();
        ClientAuth auth = TlsMapper.MEMBERS.clientAuth(options);
        return new MemberCertificateCheck(
                TlsMapper.MEMBERS.settings(
                        options, PeerOptions.TLS.keyStore, TlsMapper.MEMBERS.acceptingTrust(options), auth),
                TlsMapper.MEMBERS.settings(options, clientKey(options), PeerOptions.TLS.trustStore, auth),
                hosts,
                options.get(PeerOptions.CLIENT_HOSTNAME_VERIFICATION) ? hosts : List.of());
    }

    private static PeerSecurity.Sasl sasl(ServerOptions options) {
        Path file = ClientSasl.file(options.get(SecurityOptions.JAAS_CONFIG));
        try {
            @Nullable
            SaslLogin login = options.get(PeerOptions.LEARNER_REQUIRES_SASL)
                    ? JaasSection.login(
                            file, options.get(PeerOptions.LEARNER_SECTION), options.get(PeerOptions.SERVICE_PRINCIPAL))
                    : null;
            return new PeerSecurity.Sasl(
                    login,
                    JaasSection.members(file, options.get(PeerOptions.SERVER_SECTION)),
                    options.get(PeerOptions.SERVER_REQUIRES_SASL));
        } catch (IllegalArgumentException e) {
            throw new InvalidOptionException("Option " + SecurityOptions.JAAS_CONFIG + ": " + e.getMessage() + ".");
        }
    }
}
