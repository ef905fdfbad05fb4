package dev.baton.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.Adler32;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Installs the archive on machines with systemd, causes the fault that each runbook page describes, and runs the page's
 * commands verbatim.
 */
@Tag("extended")
class RunbookIT {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String EXAMPLE_TIME = "2026-12-20T12:30Z";
    private static final List<String> MEMBERS = List.of("zk1", "zk2", "zk3");
    /**
     * The text that shows a healthy ensemble. It omits the leading "Healthy", which the status leaves out if the build
     * machine's disk is slow.
     */
    private static final String HEALTHY = "tolerates one failure";

    private static final String KEYS = "/etc/baton/server.p12";

    /**
     * The members' zoo.cfg. The settings after the server entries are needed only by the runbook pages about members
     * and certificates; all other pages must work with the defaults.
     */
    private static final String SETTINGS = """
            server.1=zk1:2888:3888;2181
            server.2=zk2:2888:3888;2181
            server.3=zk3:2888:3888;2181
            reconfigEnabled=true
            DigestAuthenticationProvider.superDigest=super:lK75jTNcA+U9vtVEw5vB51mj/w4=
            secureClientPort=2281
            ssl.keyStore.location=%s
            ssl.keyStore.password=secret
            ssl.clientAuth=none
            """.formatted(KEYS);

    /** Pages that restart several members or need a lot of data. They run only with {@code -Dbaton.full=true}. */
    private static final Set<String> LONG =
            Set.of("certificates", "data-differs", "limits", "members", "memory", "restore");

    @TempDir
    private static Path directory;

    private static Machines machines;

    @BeforeAll
    static void install() throws IOException {
        assumeTrue(Machines.arePossible(), "systemd needs the rights of root and Linux namespaces");
        Path archive;
        try (Stream<Path> files = Files.list(Path.of("target"))) {
            archive = files.filter(file -> file.toString().endsWith(".tar.gz"))
                    .findFirst()
                    .orElseThrow();
        }
        machines = Machines.start(directory, archive, List.of("zk1", "zk2", "zk3", "zk4"));
        byte[] keys = certificate(13);
        for (String machine : List.of("zk1", "zk2", "zk3", "zk4")) {
            install(machine, keys);
        }
        // This member keeps all snapshots, for the page about a full disk.
        configure("zk3", "autopurge.purgeInterval=0\nsnapCount=20\n");
        run("zk1", "systemctl enable --now baton");
        shareClasses();
        run("zk2", "systemctl enable --now baton");
        run("zk3", "systemctl enable --now baton");
        awaitOutput("zk2", "cat /proc/$(systemctl show --value --property MainPID baton)/maps", "/var/cache/baton/");
    }

    /** Copies the CDS archives that the first runs write, so that the other machines need not write their own. */
    private static void shareClasses() throws IOException {
        run("zk1", "baton --version; until ls /var/cache/baton/*.jsa; do sleep 0.1; done");
        for (String cache : List.of("/root/.cache/baton", "/var/cache/baton")) {
            try (Stream<Path> archives = Files.list(machines.file("zk1", cache))) {
                for (Path archive : archives.filter(Files::isRegularFile).toList()) {
                    for (String machine : List.of("zk2", "zk3", "zk4")) {
                        Path copy = Files.createDirectories(machines.file(machine, cache));
                        Files.copy(
                                archive,
                                copy.resolve(archive.getFileName().toString()),
                                StandardCopyOption.REPLACE_EXISTING);
                    }
                }
            }
        }
    }

    /** Follows the installation steps at the top of the systemd unit, except the last one, which starts the server. */
    private static void install(String machine, byte[] keys) throws IOException {
        String steps = Files.readAllLines(Path.of("src/files/systemd/baton.service")).stream()
                .filter(line -> line.startsWith("#   "))
                .map(line -> line.substring("#   ".length()))
                .collect(Collectors.joining("\n"));
        assertThat(steps).endsWith("\nsystemctl enable --now baton");
        run(machine, "set -e\n" + steps.substring(0, steps.lastIndexOf('\n')));
        assertThat(run(machine, "systemd-analyze verify /etc/systemd/system/baton.service")
                        .strip())
                .isIn("", "y");
        Files.writeString(machines.file(machine, "/var/lib/baton/myid"), machine.substring("zk".length()));
        Files.write(machines.file(machine, KEYS), keys);
        configure(machine, SETTINGS + (machine.equals("zk4") ? "server.4=zk4:2888:3888;2181\n" : ""));
    }

    @AfterAll
    static void stop() {
        if (machines != null) {
            machines.close();
        }
    }

    private static String run(String machine, String line) {
        Machines.Result result = machines.run(machine, line);
        assertThat(result.code()).as(line + "\n" + result.output()).isZero();
        return result.output();
    }

    /** Waits until all members serve. The default timeouts are meant for operators, not for a saturated build machine. */
    private static void awaitHealthy() {
        awaitOutput("zk1", "baton status --timeout 20", HEALTHY);
    }

    /** Repeats an operator command until its output contains the expected text. */
    private static void awaitOutput(String machine, String line, String expected) {
        await(line)
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(RunbookPage.INTERVAL)
                .untilAsserted(
                        () -> assertThat(machines.run(machine, line).output()).contains(expected));
    }

    /** Replaces lines of zoo.cfg. */
    private static void configure(String machine, String lines) throws IOException {
        Path file = machines.file(machine, "/etc/baton/zoo.cfg");
        List<String> names = lines.lines()
                .map(line -> line.substring(0, line.indexOf('=') + 1))
                .toList();
        String kept = Files.readAllLines(file).stream()
                .filter(line -> names.stream().noneMatch(line::startsWith))
                .collect(Collectors.joining("\n"));
        Files.writeString(file, kept + "\n" + lines);
    }

    private static String lines(int count, String command) {
        return IntStream.range(0, count)
                .mapToObj(i -> command.replace("%", Integer.toString(i)))
                .collect(Collectors.joining("\\n", "printf '", "\\n' | baton shell >/dev/null"));
    }

    static List<String> pages() throws IOException {
        return RunbookPage.names().stream()
                .filter(name -> Boolean.getBoolean("baton.full") || !LONG.contains(name))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void everyCommandWorksAgainstItsFault(String name) throws IOException, InterruptedException {
        awaitHealthy();
        try (RunbookPage page = new RunbookPage(name, machines)) {
            switch (name) {
                case "README" -> page.prints("zk1", HEALTHY);
                case "certificates" -> certificates(page);
                case "data-differs" -> dataDiffers(page);
                case "disk-full" -> diskFull(page);
                case "limits" -> limits(page);
                case "member-missing" -> memberMissing(page);
                case "members" -> members(page);
                case "memory" -> memory(page);
                case "no-quorum" -> noQuorum(page);
                case "restore" -> restore(page);
                case "sessions-expire" -> sessionsExpire(page);
                case "slow-writes" -> slowWrites(page);
                case "too-many-connections" -> tooManyConnections(page);
                default -> fail("no test causes the fault of this page");
            }
        } catch (Throwable e) {
            for (String member : MEMBERS) {
                Machines.Result log = machines.run(member, "journalctl -u baton --no-pager -o cat -n 30");
                e.addSuppressed(new AssertionError("page " + name + ", log of " + member + ":\n" + log.output()));
            }
            throw e;
        }
    }

    /** The machines' firewalls drop the packets of existing election connections, but accept new connections. */
    @Test
    void membersElectALeaderAlthoughFirewallsHaveForgottenTheirConnections() {
        assumeTrue(run("zk1", "command -v nft || true").contains("/nft"), "nftables is not installed");
        awaitHealthy();
        String leader = MEMBERS.stream()
                .filter(member -> run(member, "curl -s localhost:8080/commands/leader")
                        .replace(" ", "")
                        .contains("\"is_leader\":true"))
                .findFirst()
                .orElseThrow();
        List<String> others =
                MEMBERS.stream().filter(member -> !member.equals(leader)).toList();
        for (String member : others) {
            run(member, """
                    set -e
                    nft 'add table ip test; add chain ip test in { type filter hook input priority 0; }'
                    ports=$(ss -tnH state established '( sport = :3888 or dport = :3888 )' |
                            grep -o ':[0-9]*' | tr -d : | grep -vx 3888)
                    for port in $ports; do
                        nft "add rule ip test in tcp sport { 3888, $port } tcp dport { 3888, $port } drop"
                    done
                    """);
        }
        run(leader, "systemctl stop baton");
        awaitOutput(others.get(0), "baton create /elected && echo written", "written");
        others.forEach(member -> run(member, "nft delete table ip test"));
        run(leader, "systemctl start baton");
        awaitHealthy();
    }

    private static byte[] certificate(int days) throws IOException {
        Path file = directory.resolve("server-" + days + ".p12");
        Machines.Result result = Machines.finish(new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(),
                "-genkeypair",
                "-alias",
                "server",
                "-keyalg",
                "EC",
                "-dname",
                "CN=baton",
                "-validity",
                Integer.toString(days),
                "-storepass",
                "secret",
                "-keystore",
                file.toString()));
        assertThat(result.code()).as(result.output()).isZero();
        byte[] content = Files.readAllBytes(file);
        Files.delete(file);
        return content;
    }

    private static void certificates(RunbookPage page) throws IOException {
        page.prints("zk1", "expires at");
        byte[] keys = certificate(365);
        for (String member : MEMBERS) {
            Files.write(machines.file(member, KEYS), keys);
        }
        page.prints("zk1", "Restarted 3 members.");
        page.prints("zk1", "valid");
        page.prints("zk1", "baton_certificate_expiry_seconds  1       315");
    }

    /**
     * Tampers with a value in one member's log, and restarts that member while the third voter is down, so that no
     * quorum can tell which data is right.
     */
    private static void dataDiffers(RunbookPage page) throws IOException {
        run("zk1", "baton create /value good && touch /run/stopping && systemctl stop baton");
        // Delete the snapshot written at shutdown, so that the next start replays the tampered log.
        run("zk1", "find /var/lib/baton/version-2 -name 'snapshot.*' -newer /run/stopping -delete");
        try (Stream<Path> logs = Files.list(machines.file("zk1", "/var/lib/baton/version-2"))) {
            for (Path log : logs.filter(file -> file.getFileName().toString().startsWith("log."))
                    .toList()) {
                falsify(log);
            }
        }
        run("zk3", "systemctl stop baton");
        run("zk1", "systemctl start baton");
        page.prints("zk1", "DATA DIFFERS", "no quorum of equal digests");
        // Check here that the runbook's comparison command can show a difference. The page itself runs it only later,
        // when the data is equal again.
        awaitOutput("zk1", page.exports() + "baton export / --connect zk1:2181", "evil");
        page.succeeds("zk3", 1);
        awaitOutput("zk1", "journalctl -u baton", "differs from that of the quorum [2, 3]");
        awaitHealthy();
        assertThat(run("zk1", "baton get /value")).contains("good");

        // Run the runbook's manual repair too, which works on any member, even one whose data is already correct.
        page.prints("zk1", "Exported");
        // Make member 3 the leader, because member 2 must not lead yet. Ignore the result: the command fails if member
        // 3 already leads.
        machines.run("zk1", page.exports() + "baton leader move 3");
        page.prints("zk1", "Member 2 is now the leader");
        page.succeeds("zk1", 3);
        page.prints("zk1", HEALTHY);
        page.prints("zk1", "/var/lib/baton/damaged/baton-diverged.");
    }

    /** Replaces a value in a transaction log, with a correct checksum. */
    private static void falsify(Path log) throws IOException {
        byte[] content = Files.readAllBytes(log);
        ByteBuffer buffer = ByteBuffer.wrap(content);
        int position = 16;
        while (position + 12 < content.length && buffer.getInt(position + 8) > 0) {
            int length = buffer.getInt(position + 8);
            String text = new String(content, position + 12, length, StandardCharsets.ISO_8859_1);
            byte[] changed = text.replace("good", "evil").getBytes(StandardCharsets.ISO_8859_1);
            Adler32 checksum = new Adler32();
            checksum.update(changed);
            buffer.putLong(position, checksum.getValue()).put(position + 12, changed);
            position += 12 + length + 1;
        }
        Files.write(log, content);
    }

    /** Fills the disk with old snapshots, until the server stops. */
    private static void diskFull(RunbookPage page) throws IOException {
        run("zk3", lines(100, "create /disk%"));
        run("zk3", "cd /var/lib/baton/version-2 && fallocate -l 3G snapshot.1 && chown baton snapshot.1");
        machines.run("zk3", "cd /var/lib/baton/version-2 && dd if=/dev/zero of=log.1 bs=1M; chown baton log.1");
        run("zk1", "for i in 1 2 3 4 5; do baton set /disk$i $(head -c 100000 /dev/zero | tr '\\0' x); done");
        awaitOutput("zk3", "journalctl -u baton", "No space left on device");
        page.prints("zk3", " 0 % free");
        page.prints("zk3", "G");
        configure("zk3", page.settings());
        page.succeeds("zk3", 1);
        page.prints("zk3", "zk3:2181  ok", HEALTHY);
    }

    private static void memberMissing(RunbookPage page) {
        run("zk1", "systemctl stop baton");
        page.prints("zk1", "zk1:2181 is unreachable: Connection refused");
        page.prints("zk1", "Stopped baton.service");
        page.succeeds("zk1", 1);
        page.prints("zk1", HEALTHY);
    }

    private static void members(RunbookPage page) {
        run("zk4", "systemctl start baton");
        page.prints("zk1", HEALTHY);
        page.prints("zk1", "zk4   2888:3888");
        page.prints("zk1", "Stop member 4 now.");
        run("zk2", "systemctl stop baton");
        page.prints("zk1", "Stop member 2 now.");
        page.prints("zk1", "Restarted 3 members.");
        page.prints("zk1", HEALTHY);
        page.prints("zk1", "server.4=");
        run("zk2", "systemctl start baton");
        awaitOutput(
                "zk1", page.exports() + "baton member replace 4 'server.2=zk2:2888:3888;2181'", "Stop member 4 now.");
        run("zk4", "systemctl stop baton");
    }

    private static void memory(RunbookPage page) {
        run("zk1", "baton create /jobs && " + lines(200, "create /jobs/%"));
        page.prints("zk1", "The data needs a heap of at least");
        page.prints("zk1", "znode_count", "approximate_data_size", "jvm_memory_bytes_used");
        page.succeeds("zk1", 1);
        page.prints("zk1", "jobs");
        page.prints("zk1", "201");
        page.succeeds("zk1", 3);
        awaitHealthy();
        assertThat(page.prints("zk1", "jvm_memory_bytes_max{area=\"heap\"}"))
                .containsPattern("jvm_memory_bytes_max\\{area=\"heap\"} +1 +4\\d{9}");
    }

    private static void noQuorum(RunbookPage page) {
        run("zk2", "systemctl stop baton");
        run("zk3", "systemctl stop baton");
        page.prints("zk1", "No quorum", "zk2:2181 is unreachable");
        page.succeeds("zk2", 1);
        page.prints("zk1", "zk3:2181");
        run("zk3", "systemctl start baton");
        page.prints("zk1", HEALTHY);
        page.prints("zk1", "member ");
    }

    private static void restore(RunbookPage page) {
        run("zk1", "baton create /orders && baton create /orders/1");
        Instant created = Instant.now();
        await().until(() -> Instant.now().isAfter(created.plusMillis(1_100)));
        page.replace(
                EXAMPLE_TIME,
                created.plusSeconds(1).truncatedTo(ChronoUnit.SECONDS).toString());
        run("zk1", "baton delete /orders/1");
        run(
                "zk1",
                "(echo create /orders/old; seq -f 'create /orders/old/%g' 30; echo deleteall /orders/old) | baton shell");
        page.prints("zk1", "to revert: baton undo /orders");
        page.prints("zk1", "[1]");
        page.prints("zk1", "1 znodes to create");
        page.prints("zk1", "Done: 1 znodes to create");
        page.prints("zk1", "server.3=zk3");
        page.succeeds("zk1", 2);
        page.onEach(MEMBERS, 4);
        page.onEach(MEMBERS, 1);
        page.prints("zk1", HEALTHY);
        page.prints("zk1", "[1]");
    }

    /** Starts a program that opens many sessions. The test must stop it. */
    private static Process clients(int count) throws IOException {
        Process clients = machines.startClient(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-cp",
                System.getProperty("java.class.path"),
                Clients.class.getName(),
                "10.0.7.3:2181",
                Integer.toString(count));
        assertThat(clients.inputReader().readLine()).isEqualTo("connected");
        return clients;
    }

    private static void sessionsExpire(RunbookPage page) throws IOException {
        Process clients = clients(5);
        try {
            Machines.finish(new ProcessBuilder("kill", "-STOP", Long.toString(clients.pid())));
            page.prints("zk3", "client=/10.0.7.12");
        } finally {
            clients.destroyForcibly();
        }
        page.prints("zk3", HEALTHY);
        page.prints("zk3", "stale_sessions_expired");
    }

    private static void slowWrites(RunbookPage page) {
        // Reset the statistics first. After a hundred fast syncs, a single slow one would not show in the 99th
        // percentile.
        resetStatistics();
        run("zk1", """
                disks() { for host in zk2 zk3; do ssh $host fsfreeze $1 /var/lib/baton; done; }
                coproc baton shell 2>&1
                echo ls / >&${COPROC[1]}
                read -r -u ${COPROC[0]}
                disks --freeze
                echo create /slow >&${COPROC[1]}
                sleep 2
                disks --unfreeze
                read -r -u ${COPROC[0]}
                """);
        page.prints("zk1", " path=/slow ");
        page.prints("zk1", "SLOW DISK");
        page.prints("zk1", " is now the leader.");
        // Reset the statistics, or the percentiles would show the slow disks for another two minutes.
        resetStatistics();
        page.prints("zk1", HEALTHY);
    }

    private static void resetStatistics() {
        run("zk1", "for member in 1 2 3; do curl -sf -X POST localhost:8080/commands/stat_reset?member=$member; done");
    }

    private static void limits(RunbookPage page) throws IOException {
        String finding = "The limit on connections from one address is reached";
        Process clients = clients(70);
        try {
            page.prints("zk1", finding);
            page.prints("zk1", finding);
        } finally {
            clients.destroyForcibly();
        }
        page.prints("zk1", HEALTHY);
    }

    private static void tooManyConnections(RunbookPage page) throws IOException {
        Process clients = clients(70);
        try {
            awaitOutput("zk3", "journalctl -u baton", "connection refused reason=ADDRESS_LIMIT client=/10.0.7.12");
            page.prints("zk1", "10.0.7.12  6");
            page.prints("zk1", "Expired ");
        } finally {
            clients.destroyForcibly();
        }
        page.prints("zk1", "HOST");
    }
}
