package dev.baton.bank;

import dev.baton.benchmarks.load.Frames;
import dev.baton.benchmarks.server.ProcessFiles;
import dev.baton.benchmarks.server.ServerOptions;
import dev.baton.benchmarks.server.ServerProcess;
import dev.baton.testing.harness.DatabaseServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The addresses of the servers: a JDBC URL, a connect string and a Redis URL. */
record Servers(String postgres, String zooKeeper, String redis) {
    /** Starts Baton's server or Apache's. */
    interface Launcher {
        ServerProcess start(ServerOptions options) throws IOException;
    }

    interface Work<T> {
        T run(Servers servers) throws Exception;
    }

    /**
     * Runs work with new servers, in temporary directories.
     *
     * @param durable whether PostgreSQL's commits wait for the disk
     */
    static <T> T run(Launcher launcher, boolean durable, Work<T> work) throws Exception {
        // PostgreSQL may run as another user, so it cannot use a directory inside of a private one.
        Path postgresHome = Files.createTempDirectory("baton-bank-postgres-");
        Path home = Files.createTempDirectory("baton-bank-");
        try (var postgres = DatabaseServer.startPostgres(postgresHome, durable);
                var redis = DatabaseServer.startRedis(home);
                var zooKeeper = launcher.start(ServerOptions.under(home))) {
            zooKeeper.awaitServing(Frames.getData("/"));
            return work.run(new Servers(postgres.url(), "127.0.0.1:" + zooKeeper.port(), redis.url()));
        } finally {
            ProcessFiles.deleteTree(postgresHome);
            ProcessFiles.deleteTree(home);
        }
    }
}
