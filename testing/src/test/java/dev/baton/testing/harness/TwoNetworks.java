package dev.baton.testing.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Gives each member a Linux network namespace, with two networks between the members and a link for the test's clients.
 * Requires root privileges. The namespaces disappear when this process exits.
 */
public final class TwoNetworks implements AutoCloseable {
    /** The members' subject alternative names, in keytool's format. */
    public static final String NAMES = "ip:10.1.0.1,ip:10.1.0.2,ip:10.1.0.3,ip:10.2.0.1,ip:10.2.0.2,ip:10.2.0.3";

    private static final AtomicInteger NEXT =
            new AtomicInteger((int) (ProcessHandle.current().pid() % 256));

    /** The clients use 198.18.N.0/24, from a range reserved for network testing. */
    private final int number = NEXT.getAndIncrement() % 256;

    /** The processes that keep the namespaces alive: one for the switches, and one for each member. */
    private final List<Process> holders = new ArrayList<>();

    TwoNetworks(int size) {
        for (int id = 0; id <= size; id++) {
            holders.add(hold());
        }
        run(launcher(0), """
            for net in 0 1 2; do ip link add net$net type bridge; ip link set net$net up; done
            """);
        run(List.of(), """
            ip link add baton%1$d type veth peer name clients netns %2$d
            ip address add 198.18.%1$d.254/24 dev baton%1$d
            ip link set baton%1$d up
            """.formatted(number, holders.get(0).pid()));
        run(launcher(0), "ip link set clients master net0 up");
        for (int id = 1; id <= size; id++) {
            run(launcher(0), """
                for net in 0 1 2; do
                    ip link add m%1$dnet$net type veth peer name eth$net netns %2$d
                    ip link set m%1$dnet$net master net$net up
                done
                """.formatted(id, holders.get(id).pid()));
            run(launcher(id), """
                ip address add %s/24 dev eth0
                for net in 1 2; do ip address add 10.$net.0.%d/24 dev eth$net; done
                for link in lo eth0 eth1 eth2; do ip link set $link up; done
                """.formatted(clientHost(id), id));
        }
    }

    /** Returns whether this system allows creating the networks. */
    public static boolean arePossible() {
        try {
            run(List.of("unshare", "--net"), """
                nsenter --net --target $$ ip link add one type veth peer name two
                ip link add three type bridge
                """);
            run(List.of(), "nsenter --net --target $$ true");
            return true;
        } catch (IllegalStateException | UncheckedIOException e) {
            return false;
        }
    }

    private static Process hold() {
        try {
            Process holder = new ProcessBuilder("unshare", "--net", "sh", "-c", "echo; exec cat").start();
            if (holder.getInputStream().read() < 0) {
                throw new IllegalStateException("unshare made no network namespace");
            }
            return holder;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the command that executes the rest of a command line in the namespace of a member. */
    List<String> launcher(int id) {
        return List.of(
                "nsenter", "--net", "--target", Long.toString(holders.get(id).pid()));
    }

    String clientHost(int id) {
        return "198.18." + number + "." + id;
    }

    /** Returns the addresses of a member for its server entry. */
    static String addresses(int id) {
        return "10.1.0.%1$d:2888:3888|10.2.0.%1$d:2888:3888".formatted(id);
    }

    /** Makes the switch of network 1 or 2 drop all packets. The members' links stay up. */
    public void cut(int network) {
        setPorts(network, "nomaster");
    }

    /** Restores a network. */
    public void repair(int network) {
        setPorts(network, "master net" + network);
    }

    private void setPorts(int network, String setting) {
        run(
                launcher(0),
                "for id in $(seq %d); do echo link set m${id}net%d %s; done | ip -batch -"
                        .formatted(holders.size() - 1, network, setting));
    }

    private static void run(List<String> launcher, String script) {
        List<String> command = new ArrayList<>(launcher);
        command.addAll(List.of("sh", "-ec", "PATH=$PATH:/usr/sbin\n" + script));
        try {
            Process process =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (process.onExit().join().exitValue() != 0) {
                throw new IllegalStateException(script + output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        holders.forEach(Process::destroyForcibly);
    }
}
