package dev.baton.server.runtime;

import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.ensemble.EnsembleMember.ClientAddress;
import dev.baton.server.net.Endpoint;
import dev.baton.server.net.NameLookup;
import dev.baton.server.net.ServerEventLoop;
import dev.baton.server.net.client.ClientAcceptor;
import dev.baton.server.net.peer.PeerNetwork;
import dev.baton.server.options.OptionTable;
import dev.baton.server.options.SecurityOptions;
import dev.baton.server.options.ServerOptions;
import dev.baton.server.start.OptionMapper;
import dev.baton.server.zab.EnsembleConfigChange;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebinds this member's ports after a reconfiguration that changes its address. Existing connections stay open,
 * unless their port is removed. Other members make their next connections to the new address.
 *
 * <p>The first configuration of an ensemble does not change an address. It is taken from one member's file, which may
 * use a different name for the same host.
 */
public final class AddressChangeHandler implements Consumer<EnsembleConfigChange> {
    private static final Logger LOG = LoggerFactory.getLogger(AddressChangeHandler.class);

    private final ServerOptions options;
    private final ServerEventLoop eventLoop;
    private final ClientAcceptor clients;
    private EnsembleMember own;
    private boolean plainOpen;
    private boolean secureOpen;
    private long version;
    private @Nullable PeerNetwork peers;

    public AddressChangeHandler(
            ServerOptions options, ServerEventLoop eventLoop, ClientAcceptor clients, EnsembleConfig started) {
        this.options = options;
        this.eventLoop = eventLoop;
        this.clients = clients;
        this.own = started.member(options.serverId());
        this.plainOpen = options.hasPlainPort();
        this.secureOpen = options.secureClientPort() != SecurityOptions.NO_PORT;
        this.version = started.version();
    }

    /** Sets the peer network whose ports are rebound. Call this before the first configuration arrives. */
    public void attach(PeerNetwork network) {
        peers = network;
    }

    @Override
    public void accept(EnsembleConfigChange change) {
        if (change.active().version() <= version) {
            return;
        }
        version = change.active().version();
        EnsembleConfig config = change.active();
        if (!config.members().containsKey(options.serverId())) {
            return;
        }
        EnsembleMember before = own;
        own = config.member(options.serverId());
        if (config.isFromTransaction()) {
            move(before);
        }
    }

    private void move(EnsembleMember before) {
        PeerNetwork network = peers;
        if (network == null) {
            return;
        }
        if (!own.addresses().equals(before.addresses())) {
            LOG.info("binding the ports of a new address from={} to={}", before, own);
            List<Endpoint> election = OptionMapper.electionEndpoints(options, own);
            List<Endpoint> quorum = OptionMapper.quorumEndpoints(options, own);
            eventLoop.executor().execute(() -> network.move(election, quorum));
        }
        List<Endpoint> observers = OptionMapper.observerEndpoints(options, own);
        if (!observers.isEmpty()) {
            eventLoop.executor().execute(() -> network.listenForObservers(observers));
        }
        // A list without client addresses leaves the ports to the options.
        if (own.anyClient().isPresent()) {
            moveClientPort(/* secure= */ false, before.client(), own.client(), network.names());
            moveClientPort(/* secure= */ true, before.secureClient(), own.secureClient(), network.names());
        }
    }

    private void moveClientPort(boolean secure, ClientAddress from, ClientAddress to, NameLookup names) {
        boolean open = secure ? secureOpen : plainOpen;
        if (to.equals(from) || !open && !to.isPresent()) {
            return;
        }
        if (!open) {
            // The server chooses its keys and authentication schemes at startup, from the ports that it has then.
            LOG.warn(
                    "restart this member with its new entry to open the client port address={} tls={}",
                    to.text(),
                    secure);
        } else if (to.isPresent()) {
            String host =
                    options.get(secure ? SecurityOptions.SECURE_CLIENT_PORT_ADDRESS : OptionTable.CLIENT_PORT_ADDRESS);
            Endpoint where = new Endpoint(to.host().isEmpty() ? host : to.host(), to.port());
            eventLoop.executor().execute(() -> clients.move(secure, where, names));
        } else if (plainOpen && secureOpen) {
            LOG.info("closing a client port that the entry no longer has address={} tls={}", from.text(), secure);
            plainOpen = secure;
            secureOpen = !secure;
            eventLoop.executor().execute(() -> clients.closePort(secure));
        } else {
            LOG.warn(
                    "the last client port stays open until this member restarts address={} tls={}",
                    from.text(),
                    secure);
        }
    }
}
