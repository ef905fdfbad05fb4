package dev.baton.cli.znode;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.cli.ensemble.Member;
import dev.baton.client.AuthInfo;
import dev.baton.client.BatonClient;
import dev.baton.client.NodeData;
import dev.baton.client.Reconfiguration;
import dev.baton.data.ClientInfo;
import dev.baton.server.ensemble.EnsembleConfig;
import dev.baton.server.ensemble.EnsembleMember;
import dev.baton.server.file.ConfigText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The zkCli commands {@code config}, {@code reconfig}, {@code whoami} and {@code addauth}. */
public final class Ensemble {
    private Ensemble() {}

    /** Prints the ensemble configuration. */
    @Command(
            name = "config",
            description = "Prints the ensemble's membership configuration.",
            footer = {"", "Example:", "  baton config"})
    public static final class Config extends ZnodeCommand {
        @Option(names = "-s", description = "Also print the znode's stat.")
        private boolean stat;

        @Option(names = "-w", description = "Set a one-time watch on the configuration.")
        private boolean watch;

        @Option(names = "-c", description = "Print only the version and the client addresses.")
        private boolean clients;

        public Config(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            NodeData node = client.getConfig(watch ? baton.watcher() : null);
            String text = clients ? addresses(node.text(), baton.access().tls() != null) : node.text();
            if (stat) {
                print(text, "config", text, node.stat());
            } else {
                print(text, "config", text);
            }
        }

        /** Returns the configuration's version and client addresses, as {@code VERSION HOST:PORT,HOST:PORT}. */
        private static String addresses(String config, boolean tls) {
            String version = "";
            List<String> addresses = new ArrayList<>();
            for (String line : config.split("\n", -1)) {
                if (line.startsWith("version=")) {
                    version = line.substring(line.indexOf('=') + 1);
                } else if (line.contains(";")) {
                    EnsembleMember entry = Member.parse(line).entry();
                    addresses.add(
                            (tls && entry.secureClient().isPresent() ? entry.secureClient() : entry.client()).text());
                }
            }
            addresses.removeIf(String::isEmpty);
            return version + " " + String.join(",", addresses);
        }
    }

    /** Changes the ensemble's membership. */
    @Command(
            name = "reconfig",
            description = {
                "Changes the membership without safety checks.",
                "Prefer 'baton member', which checks each change first."
            },
            footer = {"", "Example:", "  baton reconfig -remove 2"})
    public static final class Reconfig extends ZnodeCommand {
        @Option(names = "-s", description = "Also print the configuration's stat.")
        private boolean stat;

        @Option(names = "-v", paramLabel = "VERSION", description = "Fail unless the configuration has this version.")
        private long version = -1;

        @Option(names = "-file", paramLabel = "FILE", description = "Read the new member list from this file.")
        private @Nullable Path file;

        @Option(names = "-members", split = ",", paramLabel = "MEMBER", description = "The new member list.")
        private List<String> members = List.of();

        @Option(
                names = "-add",
                split = ",",
                paramLabel = "MEMBER",
                description = "Members to add, such as server.4=h4:2888:3888;2181.")
        private List<String> add = List.of();

        @Option(
                names = "-remove",
                split = ",",
                paramLabel = "NUMBER",
                description = "Server IDs of the members to remove.")
        private List<String> remove = List.of();

        public Reconfig(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            Reconfiguration change = change();
            NodeData node = client.reconfig(version < 0 ? change : change.withFromVersion(version));
            String text = "Committed new configuration:\n" + node.text();
            if (stat) {
                print(text, "config", node.text(), node.stat());
            } else {
                print(text, "config", node.text());
            }
        }

        private Reconfiguration change() {
            boolean whole = file != null || !members.isEmpty();
            boolean parts = !add.isEmpty() || !remove.isEmpty();
            if (whole == parts || file != null && !members.isEmpty()) {
                throw new CommandException(
                        ExitCode.USAGE, "Specify either -file, -members, or at least one of -add and -remove.");
            }
            if (file != null) {
                return Reconfiguration.ofMembers(membersOf(file));
            }
            if (!members.isEmpty()) {
                return Reconfiguration.ofMembers(members);
            }
            String[] leaving = remove.toArray(String[]::new);
            return add.isEmpty()
                    ? Reconfiguration.ofLeaving(leaving)
                    : Reconfiguration.ofJoining(add.toArray(String[]::new)).withLeaving(leaving);
        }

        /** Refuses a line that it does not understand, because skipping it could remove a member. */
        private static List<String> membersOf(Path file) {
            List<String> lines = new ArrayList<>();
            try {
                for (ConfigText.Entry entry : ConfigText.entries(file)) {
                    if (EnsembleConfig.Builder.isMemberKey(entry.key())) {
                        lines.add(entry.key() + "=" + entry.value());
                    } else if (!entry.key().equals("version")) {
                        throw new IllegalArgumentException("line " + entry.line()
                                + " has an unknown key. Expected only server.N, group.N, weight.N and version.");
                    }
                }
            } catch (IOException | IllegalArgumentException e) {
                throw new CommandException(ExitCode.USAGE, "Cannot read " + file + ": " + e.getMessage());
            }
            return lines;
        }
    }

    /** Prints the identities of the client. */
    @Command(
            name = "whoami",
            description = "Prints the identities that this session is authenticated as.",
            footer = {"", "Example:", "  baton whoami"})
    public static final class WhoAmI extends ZnodeCommand {
        public WhoAmI(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            List<ClientInfo> identities = client.whoAmI();
            List<Map<String, String>> objects = new ArrayList<>();
            for (ClientInfo identity : identities) {
                Map<String, String> object = new LinkedHashMap<>();
                object.put("scheme", identity.authScheme());
                object.put("user", identity.user());
                objects.add(object);
            }
            String lines = identities.stream()
                    .map(identity -> "\n" + identity.authScheme() + ": " + identity.user())
                    .collect(Collectors.joining());
            print("Auth scheme: User" + lines, "identities", objects);
        }
    }

    /** Adds credentials to the shell's connection. */
    @Command(
            name = "addauth",
            description = "Adds credentials to the shell's session.",
            footer = {"", "Example:", "  addauth digest user:password"})
    public static final class AddAuth extends ZnodeCommand {
        @Parameters(paramLabel = "SCHEME", index = "0")
        private String scheme = "";

        @Parameters(paramLabel = "CREDENTIALS", index = "1", arity = "0..1")
        private String credentials = "";

        public AddAuth(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            client.addAuth(AuthInfo.of(scheme, credentials.getBytes(StandardCharsets.UTF_8)));
        }
    }
}
