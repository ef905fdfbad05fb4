/** The Baton client. Exports its API to everyone, and its internal hooks only to Baton's own modules. */
@SuppressWarnings("module") // the modules that get the internal packages are built later
module dev.baton.client {
    requires transitive dev.baton.wire;
    requires static com.github.benmanes.caffeine;
    // Only the compiler needs Netty's modules. The jar has a relocated copy, which needs the two JDK modules after
    // them.
    requires static io.netty.buffer;
    requires static io.netty.common;
    requires static io.netty.handler;
    requires static io.netty.transport;
    requires java.logging;
    requires jdk.unsupported;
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
            dev.baton.spring,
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
