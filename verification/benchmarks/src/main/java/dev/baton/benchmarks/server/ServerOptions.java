package dev.baton.benchmarks.server;

import java.nio.file.Path;
import java.util.List;

/**
 * The options for starting servers.
 *
 * @param home parent of the servers' directories, on the disk that is measured
 * @param jvmOptions JVM options for both kinds of servers
 * @param classPath class path with both kinds of servers
 * @param earlierClassPath class path with the server of an earlier build; empty if there is none
 * @param adminServer whether the servers also answer admin commands over HTTP, as they do by default
 * @param likeScripts whether to use the JVM options from the servers' start scripts
 */
public record ServerOptions(
        Path home,
        List<String> jvmOptions,
        String classPath,
        String earlierClassPath,
        boolean adminServer,
        boolean likeScripts) {
    public ServerOptions {
        jvmOptions = List.copyOf(jvmOptions);
    }

    /** Returns options with this program's class path, a heap limit of 2 GiB and no admin server. */
    public static ServerOptions under(Path home) {
        return new ServerOptions(home, List.of("-Xmx2g"), System.getProperty("java.class.path"), "", false, false);
    }

    String classPathOf(ServerKind kind) {
        return kind == ServerKind.EARLIER ? earlierClassPath : classPath;
    }

    public ServerOptions withJvmOptions(List<String> options) {
        return new ServerOptions(home, options, classPath, earlierClassPath, adminServer, likeScripts);
    }

    public ServerOptions withEarlier(String jar) {
        return new ServerOptions(home, jvmOptions, classPath, jar, adminServer, likeScripts);
    }

    public ServerOptions withAdminServer() {
        return new ServerOptions(home, jvmOptions, classPath, earlierClassPath, true, likeScripts);
    }

    /** Returns options for servers that start as operators start them: with their scripts and the admin server. */
    public ServerOptions asOperatorsStart() {
        return new ServerOptions(home, jvmOptions, classPath, earlierClassPath, true, true);
    }
}
