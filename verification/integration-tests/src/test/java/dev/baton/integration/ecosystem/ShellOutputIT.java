package dev.baton.integration.ecosystem;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.cli.ExitCode;
import dev.baton.client.BatonClient;
import dev.baton.client.Transaction;
import dev.baton.integration.harness.ApacheShell;
import dev.baton.integration.harness.Terminal;
import dev.baton.testing.harness.ServerLogs;
import dev.baton.testing.harness.ServerProduct;
import dev.baton.testing.harness.SharedServers;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the same commands in Apache's shell and in Baton's, against the same server, and checks that both print the same
 * output, since users' scripts parse it.
 */
@ExtendWith(ServerLogs.class)
@Tag("extended")
class ShellOutputIT {
    @TempDir
    Path home;

    private final String root = "/output-" + UUID.randomUUID();

    @Test
    void bothShellsPrintTheSame() {
        String[] script = script();
        String server = SharedServers.of(ServerProduct.BATON).connectString();

        String apache = ApacheShell.run(home, server, script);
        Terminal terminal = new Terminal(Map.of("CONNECT", server));
        String baton = terminal.shell(script);

        String begun = apache.substring(apache.indexOf("[zk: "));
        assertThat(comparable(baton)).isEqualTo(comparable(begun));
        assertThat(baton).contains("Created " + root + "/s-0000000000");
        assertThat(terminal.exitCode()).as("the exit code of the last command").isEqualTo(ExitCode.NO_ZNODE);
    }

    @Test
    void severalWatchesPrintAChangeOnce() {
        String server = SharedServers.of(ServerProduct.BATON).connectString();
        String output = new Terminal(Map.of("CONNECT", server))
                .shell(
                        "create " + root,
                        "get -w " + root,
                        "stat -w " + root,
                        "addWatch " + root,
                        "set " + root + " x",
                        "get " + root,
                        "deleteall " + root);
        assertThat(output).containsOnlyOnce("NodeDataChanged");
    }

    @Test
    void createMakesMissingParentsOnlyWithItsOption() {
        String server = SharedServers.of(ServerProduct.BATON).connectString();
        Terminal terminal = new Terminal(Map.of("CONNECT", server));
        terminal.run("create", root + "/a/b", "first");
        assertThat(terminal.exitCode()).isEqualTo(ExitCode.NO_ZNODE);

        assertThat(terminal.run("create", "-p", root + "/a/b", "first")).contains("Created " + root + "/a/b");
        assertThat(terminal.run("create", "-p", root + "/a/c", "second")).contains("Created " + root + "/a/c");
        assertThat(terminal.run("create", "-p", root + "/a/b", "again")).contains("Node already exists");
        assertThat(terminal.run("get", root + "/a/b")).contains("first");
        terminal.run("deleteall", root);
    }

    /**
     * A client rejects replies over 1 MiB by default, but an operator must still be able to list and delete a znode
     * with that many children.
     */
    @Test
    void aZnodeWithAVeryLongListOfChildrenCanBeListedAndDeleted() throws InterruptedException {
        String server = SharedServers.of(ServerProduct.BATON).connectString();
        String name = "x".repeat(1_000);
        try (BatonClient client = BatonClient.connect(server)) {
            client.create(root, null);
            for (int batch = 0; batch < 12; batch++) {
                Transaction creations = client.transaction();
                for (int i = 0; i < 100; i++) {
                    creations = creations.create(root + "/" + name + batch + "-" + i, null);
                }
                creations.commit();
            }
        }
        Terminal terminal = new Terminal(Map.of("CONNECT", server));
        assertThat(terminal.run("ls", root)).contains(name + "11-99");
        assertThat(terminal.run("deleteall", root)).doesNotContain("BTN");
        assertThat(terminal.exitCode()).isZero();
        assertThat(terminal.run("stat", root)).contains("does not exist");
    }

    private String[] script() {
        return new String[] {
            "create " + root + " top",
            "create " + root + " again",
            "create -s " + root + "/s- a",
            "create -e " + root + "/e b",
            "create -es " + root + "/es- c",
            "create -c " + root + "/c d",
            "create " + root + "/c/deep \"two words\"",
            "create " + root + "/c/deep/deeper",
            "create " + root + "/z",
            "create " + root + "/none/x 1",
            "ls " + root,
            "ls -s " + root,
            "ls -R " + root,
            "ls " + root + "/none",
            "get " + root + "/c/deep",
            "get -s " + root,
            "get -b " + root,
            "get -x " + root + "/c/deep",
            "get " + root + "/z",
            "set " + root + " {\"a\":1}",
            "get " + root,
            "set -s " + root + " new",
            "set -v 7 " + root + " x",
            "stat " + root,
            "stat " + root + "/none",
            "getAcl " + root,
            "getAcl -s " + root,
            "setAcl -s " + root + "/z world:anyone:r",
            "set " + root + "/z x",
            "addauth digest u:p",
            "whoami",
            "getEphemerals " + root,
            "getAllChildrenNumber " + root,
            "sync " + root,
            "setquota -n 50 " + root,
            "setquota -B 5000 " + root,
            "listquota " + root,
            "delquota -n " + root,
            "listquota " + root,
            "delquota " + root,
            "listquota " + root,
            "delete " + root,
            "delete -v 3 " + root + "/c/deep/deeper",
            "delete " + root + "/none",
            "printwatches",
            "redo 10",
            "redo 999",
            "deleteall " + root,
            "deleteall " + root,
            "quit"
        };
    }

    /** Removes prompts, empty lines, and what differs between two runs. */
    private static String comparable(String output) {
        return output.replaceAll("\\[zk: [^\\]]*] ", "")
                .replaceAll("(?s)\nWATCHER::\n\nWatchedEvent [^\n]*", "")
                .replaceAll("(?m)^.*Exiting JVM.*", "")
                .replaceAll("(?m)^([cm]time =).*", "$1")
                .replaceAll("0x[0-9a-f]+", "0x")
                .replaceAll("(?m)^\\s*\n", "")
                .strip();
    }
}
