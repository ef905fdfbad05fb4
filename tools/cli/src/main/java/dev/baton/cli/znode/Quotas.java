package dev.baton.cli.znode;

import dev.baton.cli.BatonCommand;
import dev.baton.cli.CommandException;
import dev.baton.cli.ExitCode;
import dev.baton.client.BatonClient;
import dev.baton.client.CreateOptions;
import dev.baton.client.error.NoNodeException;
import dev.baton.client.error.NotEmptyException;
import dev.baton.wire.path.ZnodePath;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The commands for quotas, which are znodes below {@code /zookeeper/quota}. Messages that zkCli also prints keep its
 * wording.
 */
public final class Quotas {
    private static final String ROOT = "/zookeeper/quota";
    private static final String LIMITS = "/zookeeper_limits";
    private static final String STATS = "/zookeeper_stats";
    private static final Set<String> KNOWN = Set.of("count", "bytes", "byteHardLimit", "countHardLimit");
    private static final Pattern VALUE = Pattern.compile("(\\w+)=(-?\\d+)");

    private Quotas() {}

    /** The limits of a subtree; -1 means no limit. */
    private static final class Limits {
        private final Map<String, Long> values = new LinkedHashMap<>();

        /** Parses quota limits, including the format of servers before 3.7, which has only two values. */
        static Limits parse(String text) {
            Limits limits = new Limits();
            Matcher matcher = VALUE.matcher(text);
            while (matcher.find()) {
                limits.values.put(matcher.group(1), Long.parseLong(matcher.group(2)));
            }
            return limits;
        }

        long get(String name) {
            return values.getOrDefault(name, -1L);
        }

        @Override
        public String toString() {
            StringBuilder text = new StringBuilder("count=" + get("count") + ",bytes=" + get("bytes")
                    + "=;byteHardLimit=" + get("byteHardLimit") + ";countHardLimit=" + get("countHardLimit"));
            // Keep the limits that only a later version knows.
            values.forEach((name, value) -> {
                if (!KNOWN.contains(name)) {
                    text.append(';').append(name).append('=').append(value);
                }
            });
            return text.toString();
        }
    }

    private static Limits read(BatonClient client, String path) {
        try {
            return Limits.parse(client.getData(ROOT + path + LIMITS).text());
        } catch (NoNodeException e) {
            throw new CommandException(ExitCode.NO_ZNODE, "quota for " + path + " does not exist.");
        }
    }

    /** Sets one quota limit on a subtree. */
    @Command(
            name = "setquota",
            description = "Limits the number of znodes or bytes in a subtree.",
            footer = {"", "Example:", "  baton setquota -N 10000 /jobs"})
    public static final class SetQuota extends ZnodeCommand {
        @ArgGroup(multiplicity = "1")
        private @Nullable Limit limit;

        @Parameters(paramLabel = "PATH")
        private String path = "";

        /** The mutually exclusive options that specify the limit. */
        static final class Limit {
            @Option(
                    names = "-n",
                    paramLabel = "COUNT",
                    description = "Soft limit on znodes: the server logs a warning.")
            private @Nullable Long count;

            @Option(names = "-b", paramLabel = "BYTES", description = "Soft limit on bytes: the server logs a warning.")
            private @Nullable Long bytes;

            @Option(
                    names = "-N",
                    paramLabel = "COUNT",
                    description = "Hard limit on znodes: the server rejects writes beyond it.")
            private @Nullable Long hardCount;

            @Option(
                    names = "-B",
                    paramLabel = "BYTES",
                    description = "Hard limit on bytes: the server rejects writes beyond it.")
            private @Nullable Long hardBytes;

            void applyTo(Limits limits) {
                put(limits, "count", count);
                put(limits, "bytes", bytes);
                put(limits, "countHardLimit", hardCount);
                put(limits, "byteHardLimit", hardBytes);
            }

            private static void put(Limits limits, String name, @Nullable Long value) {
                if (value != null) {
                    limits.values.put(name, value);
                }
            }
        }

        public SetQuota(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            baton.access().refuseChroot(path);
            if (client.exists(path).isEmpty()) {
                throw new CommandException(ExitCode.NO_ZNODE, path + " does not exist.");
            }
            refuseNested(client);
            boolean isNew = client.exists(ROOT + path + LIMITS).isEmpty();
            Limits limits = isNew ? new Limits() : read(client, path);
            if (limit != null) {
                limit.applyTo(limits);
            }
            byte[] data = limits.toString().getBytes(StandardCharsets.UTF_8);
            if (isNew) {
                client.create(ROOT + path + LIMITS, data, CreateOptions.DEFAULT.withParents());
                client.create(ROOT + path + STATS, "count=0,bytes=0".getBytes(StandardCharsets.UTF_8));
            } else {
                client.setData(ROOT + path + LIMITS, data);
            }
            Limits used = Limits.parse(client.getData(ROOT + path + STATS).text());
            warn(used.get("count"), "znodes", limits.get("count"), limits.get("countHardLimit"));
            warn(used.get("bytes"), "bytes", limits.get("bytes"), limits.get("byteHardLimit"));
        }

        private void warn(long used, String unit, long soft, long hard) {
            if (hard >= 0 && used > hard) {
                baton.output()
                        .printNote(path + " already has " + used + " " + unit
                                + ", more than the hard limit. The server will reject writes that add more.");
            } else if (soft >= 0 && used > soft) {
                baton.output().printNote(path + " already has " + used + " " + unit + ", more than the limit.");
            }
        }

        /** Rejects nested quotas, which would be confusing because only a znode's nearest quota applies. */
        private void refuseNested(BatonClient client) {
            for (String at = path; at.length() > 1; ) {
                at = ZnodePath.parent(at);
                if (at.length() > 1 && client.exists(ROOT + at + LIMITS).isPresent()) {
                    throw new CommandException(ExitCode.FAILED, path + " has a parent " + at + " which has a quota");
                }
            }
            String nested = nestedQuota(client, ROOT + path);
            if (nested != null) {
                throw new CommandException(
                        ExitCode.FAILED,
                        path + " has a child " + nested.substring(ROOT.length()) + " which has a quota");
            }
        }

        private @Nullable String nestedQuota(BatonClient client, String at) {
            try {
                for (String child : client.getChildren(at).names()) {
                    if (!at.equals(ROOT + path) && LIMITS.endsWith(child)) {
                        return at;
                    }
                    String found = nestedQuota(client, ZnodePath.child(at, child));
                    if (found != null) {
                        return found;
                    }
                }
            } catch (NoNodeException e) {
                // This path has no quota.
            }
            return null;
        }
    }

    /** Prints the limits and the usage of a subtree. */
    @Command(
            name = "listquota",
            description = "Prints the quota and current usage of a subtree.",
            footer = {"", "Example:", "  baton listquota /jobs"})
    public static final class ListQuota extends ZnodeCommand {
        @Parameters(paramLabel = "PATH")
        private String path = "";

        public ListQuota(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            baton.access().refuseChroot(path);
            baton.output().printNote("absolute path is " + ROOT + path + LIMITS);
            Limits limits = read(client, path);
            Limits used = Limits.parse(client.getData(ROOT + path + STATS).text());
            Map<String, Object> object = new LinkedHashMap<>();
            object.put("limits", limits.values);
            object.put("used", used.values);
            baton.printer()
                    .print(
                            "Output quota for " + path + " " + limits + "\nOutput stat for " + path + " count="
                                    + used.get("count") + ",bytes=" + used.get("bytes"),
                            object);
        }
    }

    /** Removes quota limits from a subtree. */
    @Command(
            name = "delquota",
            description = "Removes a subtree's quota, or one of its limits.",
            footer = {"", "Example:", "  baton delquota /jobs"})
    public static final class DelQuota extends ZnodeCommand {
        @Option(names = "-n", description = "Remove only the soft limit on znodes.")
        private boolean count;

        @Option(names = "-b", description = "Remove only the soft limit on bytes.")
        private boolean bytes;

        @Option(names = "-N", description = "Remove only the hard limit on znodes.")
        private boolean hardCount;

        @Option(names = "-B", description = "Remove only the hard limit on bytes.")
        private boolean hardBytes;

        @Parameters(paramLabel = "PATH")
        private String path = "";

        public DelQuota(BatonCommand baton) {
            super(baton);
        }

        @Override
        void run(BatonClient client) {
            baton.access().refuseChroot(path);
            if (client.exists(ROOT + path + LIMITS).isEmpty()) {
                throw new CommandException(ExitCode.NO_ZNODE, "Quota does not exist for " + path);
            }
            Limits limits = read(client, path);
            if (!count && !bytes && !hardCount && !hardBytes) {
                client.delete(ROOT + path + LIMITS);
                client.delete(ROOT + path + STATS);
                deleteEmptyParents(client);
                return;
            }
            remove(limits, "count", count);
            remove(limits, "bytes", bytes);
            remove(limits, "countHardLimit", hardCount);
            remove(limits, "byteHardLimit", hardBytes);
            client.setData(ROOT + path + LIMITS, limits.toString().getBytes(StandardCharsets.UTF_8));
        }

        private static void remove(Limits limits, String name, boolean chosen) {
            if (chosen) {
                limits.values.remove(name);
            }
        }

        private void deleteEmptyParents(BatonClient client) {
            for (String at = path; at.length() > 1; at = ZnodePath.parent(at)) {
                try {
                    client.delete(ROOT + at);
                } catch (NoNodeException e) {
                    // Some servers delete an empty quota znode themselves.
                    continue;
                } catch (NotEmptyException e) {
                    // Keep this znode and its ancestors, because another quota is stored below it.
                    return;
                }
            }
        }
    }
}
