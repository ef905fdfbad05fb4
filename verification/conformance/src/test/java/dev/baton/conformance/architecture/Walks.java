package dev.baton.conformance.architecture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.baton.conformance.harness.Ports;
import dev.baton.conformance.harness.RawConnection;
import dev.baton.data.Acl;
import dev.baton.data.ErrorCode;
import dev.baton.wire.op.Create;
import dev.baton.wire.op.SetData;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The results of the two walks of ARCHITECTURE.md in a real ensemble of three members.
 *
 * <p>The leader dies first. Then a client writes through the only follower. So each write needs both remaining members,
 * and no member can lag behind. This class calls the server by reflection, so that it can run other versions too.
 *
 * @param classesOfElection classes that the remaining members use from the leader's death until both serve again
 * @param classesOfWrite classes that they use in most of several writes; so pings and other timers do not count
 * @param formsAtFollower forms of one write, as {@link Recording} defines them
 * @param formsAtLeader forms of the same write
 */
record Walks(
        Set<String> classesOfElection,
        Set<String> classesOfWrite,
        List<String> formsAtFollower,
        List<String> formsAtLeader) {
    private static final int MEMBERS = 3;
    private static final int WRITES = 21;
    private static final String PATH = "/walk";

    /** The time limit of members, sessions and waits. Only a defect reaches it, also on a busy machine. */
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private record Member(AutoCloseable server, int clientPort, Recording recording) {
        String role() throws ReflectiveOperationException {
            return call(call(server, "status"), "role").toString();
        }
    }

    /**
     * Runs both walks.
     *
     * @param product has the server and its libraries
     * @param folder receives the files of the members
     */
    static Walks run(ClassLoader product, Path folder) throws Exception {
        ClassLoader loader = new RecordingClassLoader(product);
        StringBuilder ensemble = new StringBuilder();
        for (int serverId = 1; serverId <= MEMBERS; serverId++) {
            ensemble.append("server.%d=127.0.0.1:%d:%d\n".formatted(serverId, Ports.free(), Ports.free()));
        }
        List<Member> members = new ArrayList<>();
        try {
            for (int serverId = 1; serverId <= MEMBERS; serverId++) {
                members.add(start(loader, folder.resolve("member" + serverId), serverId, ensemble.toString()));
            }
            Member first = awaitLeader(members);
            restart(members, null);
            call(first.server(), "kill");
            members.remove(first);
            Member leader = awaitLeader(members);
            Set<String> election = classes(members);
            return write(leader, members.get(1 - members.indexOf(leader)), election);
        } finally {
            for (Member member : members) {
                member.server().close();
            }
        }
    }

    private static Walks write(Member leader, Member follower, Set<String> election) {
        List<Member> members = List.of(leader, follower);
        try (RawConnection client = RawConnection.open(follower.clientPort())) {
            assertThat(client.connect(RawConnection.newSession((int) LIMIT.toMillis())))
                    .isNotNull();
            assertThat(client.call(new Create.Request(PATH, null, Acl.OPEN, 0)).error())
                    .isEqualTo(ErrorCode.OK);
            List<String> uses = new ArrayList<>();
            for (int i = 0; i < WRITES; i++) {
                restart(members, null);
                setData(client, "any data");
                uses.addAll(classes(members));
            }
            Set<String> usual = new TreeSet<>(uses);
            usual.removeIf(type -> Collections.frequency(uses, type) <= WRITES / 2);

            String data = "the data of the recorded write";
            restart(members, data);
            setData(client, data);
            Walks walks = new Walks(
                    election,
                    usual,
                    follower.recording().forms(),
                    leader.recording().forms());
            restart(members, null);
            return walks;
        }
    }

    private static void setData(RawConnection client, String data) {
        assertThat(client.call(new SetData.Request(PATH, data.getBytes(ISO_8859_1), -1))
                        .error())
                .isEqualTo(ErrorCode.OK);
    }

    private static Member start(ClassLoader loader, Path folder, int serverId, String ensemble)
            throws IOException, ReflectiveOperationException {
        int clientPort = Ports.free();
        Files.createDirectories(folder);
        Files.writeString(folder.resolve("myid"), Integer.toString(serverId));
        String settings = """
                dataDir=%s
                clientPort=%d
                admin.enableServer=false
                tickTime=2000
                initLimit=%3$d
                syncLimit=%3$d
                """.formatted(folder.toString().replace('\\', '/'), clientPort, LIMIT.toSeconds() / 2);
        Path file = Files.writeString(
                folder.resolve("zoo.cfg"), settings + "maxSessionTimeout=" + LIMIT.toMillis() + "\n" + ensemble);
        Object config = loader.loadClass("dev.baton.server.config.ConfigLoader")
                .getMethod("load", Path.class, boolean.class)
                .invoke(null, file, true);
        Object options = call(config, "options");
        Recording recording = new Recording();
        Recording.OF_THREAD.set(recording);
        try {
            Object server = loader.loadClass("dev.baton.server.BatonServer")
                    .getMethod("start", options.getClass())
                    .invoke(null, options);
            return new Member((AutoCloseable) server, clientPort, recording);
        } finally {
            Recording.OF_THREAD.remove();
        }
    }

    /** Waits until one of the members leads and all others follow, and returns the leader. */
    private static Member awaitLeader(List<Member> members) {
        List<String> roles = await().atMost(LIMIT)
                .until(
                        () -> roles(members),
                        now -> now.contains("LEADER") && Collections.frequency(now, "FOLLOWER") == now.size() - 1);
        return members.get(roles.indexOf("LEADER"));
    }

    private static List<String> roles(List<Member> members) throws ReflectiveOperationException {
        List<String> roles = new ArrayList<>();
        for (Member member : members) {
            roles.add(member.role());
        }
        return roles;
    }

    private static void restart(List<Member> members, @Nullable String data) {
        members.forEach(member -> member.recording().restart(data));
    }

    private static Set<String> classes(List<Member> members) {
        Set<String> classes = new TreeSet<>();
        members.forEach(member -> classes.addAll(member.recording().classes()));
        return classes;
    }

    private static Object call(Object target, String method) throws ReflectiveOperationException {
        return target.getClass().getMethod(method).invoke(target);
    }
}
