/** The Baton server, which can run as a program or be embedded in an application. */
// Suppressed because some dependencies are automatic modules, and the test kit's module is built later.
@SuppressWarnings({"requires-automatic", "module"})
module dev.baton.server {
    requires transitive dev.baton.server.core;
    requires dev.baton.wire;
    requires com.fasterxml.jackson.core;
    requires info.picocli;
    requires io.netty.buffer;
    requires io.netty.codec;
    requires io.netty.codec.http;
    requires io.netty.common;
    requires io.netty.handler;
    requires io.netty.transport;
    requires io.netty.transport.classes.epoll;
    requires io.netty.transport.unix.common;
    requires java.management;
    requires java.security.jgss;
    requires java.security.sasl;
    requires jdk.management;
    requires org.apache.commons.io;
    requires org.slf4j;
    requires static ch.qos.logback.classic;
    requires static ch.qos.logback.core;
    requires static com.google.errorprone.annotations;
    requires static org.jspecify;

    exports dev.baton.server;
    exports dev.baton.server.options;
    exports dev.baton.server.internal to
            dev.baton.testing;

    opens dev.baton.server.main to
            info.picocli;
}
