/**
 * The protocol's records and frames. The types that appear in the client API are exported to all modules; the rest
 * only to Baton's own.
 */
@SuppressWarnings("module") // the compiler does not know the target modules yet, since they are built later
module dev.baton.wire {
    requires static org.jspecify;

    exports dev.baton.data;
    exports dev.baton.wire.io to
            dev.baton.client,
            dev.baton.server,
            dev.baton.server.core,
            dev.baton.testing;
    exports dev.baton.wire.op to
            dev.baton.client,
            dev.baton.recipes,
            dev.baton.server,
            dev.baton.server.core,
            dev.baton.testing;
    exports dev.baton.wire.path to
            dev.baton.client,
            dev.baton.recipes,
            dev.baton.server,
            dev.baton.server.core,
            dev.baton.testing;
    exports dev.baton.wire.certificate to
            dev.baton.client,
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.wire.host to
            dev.baton.client,
            dev.baton.recipes,
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.wire.session to
            dev.baton.client,
            dev.baton.server,
            dev.baton.server.core,
            dev.baton.testing;
}
