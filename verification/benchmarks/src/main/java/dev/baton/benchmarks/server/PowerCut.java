package dev.baton.benchmarks.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Kills a server as if its machine had lost power. Until this object is closed, a firewall drops all of the server's
 * packets, so no connection is reset and attempts to connect hang. Needs Linux, {@code ss} and permission to run
 * {@code nft}.
 */
public final class PowerCut implements AutoCloseable {
    private final String table;

    /** @param ports all ports on which the server may listen */
    PowerCut(ServerProcess server, List<Integer> ports) throws IOException, InterruptedException {
        table = "table inet baton_bench_" + server.pid();
        var rules = new StringBuilder();
        ports.forEach(port -> rules.append("tcp sport %1$d drop; tcp dport %1$d drop; ".formatted(port)));
        // All members share one address, so their outgoing connections differ only by port. Freeze the process, so
        // that it opens no more of them.
        run("sh", "-c", "kill -STOP " + server.pid());
        for (String socket : run("ss", "-Htnp").lines().toList()) {
            if (socket.contains("pid=" + server.pid() + ",")) {
                String[] columns = socket.split("\\s+");
                rules.append("tcp sport %1$s tcp dport %2$s drop; tcp sport %2$s tcp dport %1$s drop; "
                        .formatted(port(columns[3]), port(columns[4])));
            }
        }
        run("nft", "add " + table + " { chain in { type filter hook input priority 0; " + rules + "}; }");
        server.kill();
    }

    private static String port(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }

    /** Removes the firewall. The server stays down. */
    @Override
    public void close() throws IOException {
        run("nft", "delete " + table);
    }

    private static String run(String... command) throws IOException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.onExit().join().exitValue() != 0) {
            throw new IOException(command[0] + " failed: " + output);
        }
        return output;
    }
}
