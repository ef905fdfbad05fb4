/** The server's state machines, which only the {@code dev.baton.server} module and its copy in the test kit use. */
@SuppressWarnings("module") // the server module is compiled after this one
module dev.baton.server.core {
    requires transitive dev.baton.wire;
    requires static org.jspecify;

    exports dev.baton.server.ensemble to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.auth to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.statemachine to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.health to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.monitoring to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.stats to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.quorum to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.session to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.storage to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.tree to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.txn to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.zab to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.zab.discovery to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.zab.election to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.zab.identity to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.zab.log to
            dev.baton.server,
            dev.baton.testing;
    exports dev.baton.server.zab.wire to
            dev.baton.server,
            dev.baton.testing;
}
