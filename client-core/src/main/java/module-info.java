/** The Baton client. Exports its API to everyone, and its internal hooks only to Baton's own modules. */
@SuppressWarnings("module") // the modules that get the internal packages are built later
module dev.baton.client {
    requires transitive dev.baton.wire;
    requires com.github.benmanes.caffeine;
    requires io.netty.buffer;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    requires java.naming;
    requires static java.security.jgss;
    requires java.security.sasl;
    requires static jdk.jfr;
    requires org.slf4j;
    requires static com.google.errorprone.annotations;
    requires static org.jspecify;

    exports dev.baton.client;
    exports dev.baton.client.cache;
    exports dev.baton.client.error;
    exports dev.baton.client.event;
    exports dev.baton.client.internal to
            dev.baton.bindings,
            dev.baton.recipes,
            dev.baton.testing;
    exports dev.baton.client.internal.mirror to
            dev.baton.recipes;
    exports dev.baton.client.internal.recipe to
            dev.baton.bindings,
            dev.baton.recipes,
            dev.baton.spring,
            dev.baton.testing;
    exports dev.baton.client.stream;
}
