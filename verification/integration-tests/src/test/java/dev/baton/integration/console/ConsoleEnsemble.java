package dev.baton.integration.console;

import static dev.baton.testing.harness.EnsembleUnderTest.Part.BATON;

import dev.baton.integration.harness.Terminal;
import dev.baton.testing.harness.EnsembleUnderTest;
import dev.baton.testing.harness.Ports;
import dev.baton.testing.harness.ServerSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Three running members, each with its own console. */
record ConsoleEnsemble(EnsembleUnderTest members, List<Integer> adminPorts) implements AutoCloseable {
    static ConsoleEnsemble start(UnaryOperator<ServerSettings> change) {
        List<Integer> ports = new ArrayList<>();
        EnsembleUnderTest members = EnsembleUnderTest.of(List.of(BATON, BATON, BATON), settings -> {
            ports.add(Ports.free());
            return change.apply(settings)
                    .withConfig("admin.enableServer", "true")
                    .withConfig("admin.serverPort", ports.getLast().toString());
        });
        return new ConsoleEnsemble(members.start(), ports);
    }

    String url(int member) {
        return "http://127.0.0.1:" + adminPorts.get(member - 1);
    }

    int leader() {
        return members.leader().orElseThrow();
    }

    int follower() {
        return members.follower().orElseThrow();
    }

    /** Returns the member that is neither of these two. */
    static int third(int one, int another) {
        return 1 + 2 + 3 - one - another;
    }

    /** Starts {@code baton console} with the addresses of one member. */
    LocalConsole localConsole(int member) {
        return new LocalConsole(
                new Terminal(Map.of("CONNECT", members.member(member).connectString(), "ADMIN", url(member))),
                "orders");
    }

    @Override
    public void close() {
        members.close();
    }
}
