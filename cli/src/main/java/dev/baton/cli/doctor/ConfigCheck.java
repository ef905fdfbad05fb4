package dev.baton.cli.doctor;

import dev.baton.cli.ensemble.Member;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.ConfigText;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the configuration file of a server on this machine. */
final class ConfigCheck {
    private static final int CONNECT_MILLIS = 500;
    private static final double GIBIBYTE = 1 << 30;
    private static final double FREE_MIN = 0.1;
    private static final long FILES_MIN = 4096;
    private static final Duration EXPIRY_MIN = Duration.ofDays(30);

    private final Path file;
    private final Properties options = new Properties();
    private final List<Finding> findings = new ArrayList<>();

    ConfigCheck(Path file) {
        this.file = file;
    }

    List<Finding> findings() {
        try {
            load(file);
            String dynamic = options.getProperty("dynamicConfigFile");
            if (dynamic != null) {
                load(Path.of(dynamic));
            }
        } catch (IOException | IllegalArgumentException e) {
            return List.of(Finding.error("file", "Cannot read the configuration: " + e));
        }
        List<Member> members = members();
        checkList(members);
        checkNumber(members);
        members.forEach(this::checkHost);
        checkDirectory("dataDir");
        checkDirectory("dataLogDir");
        checkPurge();
        checkLimits();
        for (String store : List.of("ssl.keyStore.location", "ssl.quorum.keyStore.location")) {
            checkCertificate(store);
        }
        return findings;
    }

    private void load(Path path) throws IOException {
        for (ConfigText.Entry entry : ConfigText.entries(path)) {
            if (options.put(entry.key(), entry.value()) != null) {
                findings.add(Finding.error(
                        "file", entry.key() + " is there again on line " + entry.line() + " of " + path + "."));
            }
        }
    }

    private List<Member> members() {
        List<Member> members = new ArrayList<>();
        for (String key : options.stringPropertyNames()) {
            if (key.matches("server\\.\\d+")) {
                try {
                    members.add(Member.parse(key + "=" + options.getProperty(key)));
                } catch (IllegalArgumentException e) {
                    findings.add(Finding.error("members", String.valueOf(e.getMessage())));
                }
            }
        }
        members.sort(Comparator.comparingLong(Member::id));
        return members;
    }

    private void checkList(List<Member> members) {
        Set<String> addresses = new HashSet<>();
        for (Member member : members) {
            if (!addresses.add(member.host() + ":" + member.quorumPort())
                    || !addresses.add(member.host() + ":" + member.electionPort())) {
                findings.add(Finding.error("members", "Member " + member.id() + " has an address of another member."));
            }
        }
        try {
            EnsembleConfig.checkServerIds(members.stream().map(Member::id).toList());
        } catch (IllegalArgumentException e) {
            findings.add(Finding.error("members", String.valueOf(e.getMessage())));
        }
        long voters = members.stream().filter(Member::voter).count();
        if (voters > 0 && voters % 2 == 0) {
            findings.add(Finding.warn(
                    "members",
                    voters + " voters survive no more failures than " + (voters - 1) + ". Use an odd number."));
        } else {
            findings.add(Finding.ok("members", voters == 0 ? "a standalone server" : voters + " voters"));
        }
    }

    private void checkNumber(List<Member> members) {
        if (members.isEmpty()) {
            return;
        }
        Path myid = Path.of(options.getProperty("dataDir", "data"), "myid");
        try {
            String number = ConfigText.read(myid).strip();
            boolean known = members.stream()
                    .anyMatch(member -> Long.toString(member.id()).equals(number));
            findings.add(
                    known
                            ? Finding.ok("myid", "This is member " + number + ".")
                            : Finding.error(
                                    "myid", myid + " contains '" + number + "', and no server line has this number."));
        } catch (IOException e) {
            findings.add(Finding.error("myid", "Cannot read " + myid + ". Write the number of this member into it."));
        }
    }

    private void checkHost(Member member) {
        List<EnsembleMember.Address> addresses;
        try {
            addresses = EnsembleMember.parse(member.id(), member.line().split("=", 2)[1])
                    .addresses();
        } catch (IllegalArgumentException e) {
            findings.add(Finding.warn("member " + member.id(), "Its entry is wrong, so its ports were not tried."));
            return;
        }
        addresses.forEach(address -> checkAddress("member " + member.id(), address));
    }

    private void checkAddress(String name, EnsembleMember.Address peer) {
        try {
            InetAddress address = InetAddress.getByName(peer.host());
            try (Socket socket = new Socket()) {
                socket.connect(new InetSocketAddress(address, peer.electionPort()), CONNECT_MILLIS);
                findings.add(Finding.ok(name, peer.host() + " answers on its election port."));
            }
        } catch (UnknownHostException e) {
            findings.add(Finding.error(name, "DNS does not know the host " + peer.host() + "."));
        } catch (IOException e) {
            findings.add(Finding.warn(
                    name,
                    peer.host() + ":" + peer.electionPort() + " does not answer: " + e.getMessage()
                            + ". The member is down, or a firewall is closed."));
        }
    }

    private void checkDirectory(String option) {
        String value = options.getProperty(option);
        if (value == null) {
            return;
        }
        Path dir = Path.of(value);
        try {
            FileStore disk = Files.getFileStore(dir);
            double free = (double) disk.getUsableSpace() / Math.max(1, disk.getTotalSpace());
            String text =
                    String.format("%s has %.0f %% free, %.1f GiB.", dir, free * 100, disk.getUsableSpace() / GIBIBYTE);
            findings.add(free < FREE_MIN ? Finding.warn(option, text) : Finding.ok(option, text));
        } catch (IOException e) {
            findings.add(
                    Finding.error(option, "The directory " + dir + " does not exist, or this user may not read it."));
        }
    }

    private void checkPurge() {
        String interval = options.getProperty("autopurge.purgeInterval");
        findings.add(
                interval == null || interval.equals("0")
                        ? Finding.warn(
                                "purge",
                                "autopurge.purgeInterval is " + (interval == null ? "not set" : "0")
                                        + ". The server then keeps old snapshots until the disk is full.")
                        : Finding.ok("purge", "every " + interval + " h"));
    }

    private void checkLimits() {
        try {
            for (String line : Files.readAllLines(Path.of("/proc/self/limits"))) {
                if (line.startsWith("Max open files")) {
                    String soft =
                            line.substring("Max open files".length()).strip().split("\\s+")[0];
                    boolean few = soft.matches("\\d+") && Long.parseLong(soft) < FILES_MIN;
                    String text = "This user may open " + soft + " files. Each client needs one.";
                    findings.add(few ? Finding.warn("limits", text) : Finding.ok("limits", text));
                }
            }
        } catch (IOException e) {
            // Only Linux has this file.
        }
    }

    private void checkCertificate(String option) {
        String store = options.getProperty(option);
        if (store == null) {
            return;
        }
        String password = options.getProperty(option.replace(".location", ".password"));
        @Nullable String problem = Certificates.problemOf(Path.of(store), password, EXPIRY_MIN);
        findings.add(problem == null ? Finding.ok(option, "valid") : Finding.error(option, problem));
    }
}
