package dev.baton.server.net.admin;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.baton.server.auth.IpAddress;
import dev.baton.server.statemachine.ServerView.ConnectionStats;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The {@code limits} command, which shows how close the server is to its limits. */
final class LimitCommands {
    private LimitCommands() {}

    /**
     * The current usage of the limits.
     *
     * @param busiest the client address with the most connections, or null if there is none
     * @param ofBusiest the number of connections from that address
     * @param perAddressMax the maximum number of connections per address, or 0 for no limit
     */
    record Usage(@Nullable IpAddress busiest, int ofBusiest, int perAddressMax, FileFacts files) {}

    static Usage usage(AdminContext context) {
        Map<IpAddress, Integer> counts = new HashMap<>();
        IpAddress busiest = null;
        int ofBusiest = 0;
        for (ConnectionStats connection : ConnectionCommands.list(context)) {
            IpAddress address = connection.channel().peer().address();
            int count = counts.merge(address, 1, Integer::sum);
            if (count > ofBusiest) {
                busiest = address;
                ofBusiest = count;
            }
        }
        Object max = context.info().configuration(context.files()).get("maxClientCnxns");
        return new Usage(busiest, ofBusiest, max instanceof Integer number ? number : 0, context.files());
    }

    /** Returns the limits with their current usage. A null limit means unlimited. */
    static JsonObject json(Usage usage) {
        List<JsonObject> limits = new ArrayList<>();
        limits.add(limit("maxClientCnxns", usage.ofBusiest(), usage.perAddressMax())
                .with(
                        "address",
                        usage.busiest() == null ? null : usage.busiest().toString()));
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            limits.add(limit("file descriptors", unix.getOpenFileDescriptorCount(), unix.getMaxFileDescriptorCount()));
        }
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        limits.add(limit("heap bytes", heap.getUsed(), heap.getMax()));
        FileFacts files = usage.files();
        limits.add(disk("dataDir bytes", files.snapshotDirBytes(), files.snapshotDirFreeBytes()));
        limits.add(disk("dataLogDir bytes", files.logDirBytes(), files.logDirFreeBytes()));
        return new JsonObject().with("limits", limits);
    }

    private static JsonObject disk(String name, long used, long free) {
        return limit(name, used, free < 0 ? 0 : used + free);
    }

    private static JsonObject limit(String name, long used, long max) {
        return new JsonObject().with("limit", name).with("used", used).with("max", max <= 0 ? null : max);
    }
}
