package dev.baton.cli.ensemble;

import dev.baton.cli.CommandException;
import dev.baton.cli.ServerAccess;
import dev.baton.cli.net.AdminClient;
import dev.baton.cli.net.FourLetterWord;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads each session's ephemeral znodes from the output of {@code dump}, obtained over HTTP or as a four-letter word.
 */
public final class Ephemerals {

    private Ephemerals() {}

    /**
     * Returns the ephemeral paths by session ID. A member without an admin HTTP endpoint is queried on its client port.
     *
     * @throws CommandException if the member responds on neither port
     */
    public static Map<Long, List<String>> of(ServerAccess access, MemberState member) {
        AdminClient admin = member.admin();
        return admin == null ? of(FourLetterWord.require(access, member.address(), "dump")) : of(admin);
    }

    /** Returns the ephemeral paths by session ID, from a server's admin HTTP endpoint. */
    public static Map<Long, List<String>> of(AdminClient admin) {
        Map<Long, List<String>> bySession = new HashMap<>();
        if (admin.get("dump").get("session_id_to_ephemeral_paths") instanceof Map<?, ?> paths) {
            paths.forEach((id, list) -> bySession.put(
                    Long.parseLong(String.valueOf(id)),
                    list instanceof Collection<?> all
                            ? all.stream().map(String::valueOf).toList()
                            : List.of()));
        }
        return bySession;
    }

    /** Returns the ephemeral paths by session ID, from the response to the four-letter word. */
    public static Map<Long, List<String>> of(String dump) {
        Map<Long, List<String>> bySession = new HashMap<>();
        long session = 0;
        for (String line : dump.split("\n")) {
            if (line.matches("0x[0-9a-f]+:")) {
                session = Long.parseUnsignedLong(line.substring(2, line.length() - 1), 16);
            } else if (line.startsWith("\t/")) {
                bySession
                        .computeIfAbsent(session, id -> new ArrayList<>())
                        .add(line.substring(1).strip());
            }
        }
        return bySession;
    }
}
