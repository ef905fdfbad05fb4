package dev.baton.testing.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The host names of an ensemble's members. Each member has its own resolver, in the form of a hosts file that
 * {@code jdk.net.hosts.file} makes the JDK read on every lookup.
 */
public final class HostNames implements AutoCloseable {
    private static final String PROPERTY = "jdk.net.hosts.file";

    private final Path directory;
    private final Map<Integer, String> addresses = new TreeMap<>();
    private final int members;

    HostNames(int members) {
        this.members = members;
        try {
            directory = Files.createTempDirectory("baton-hosts-");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        for (int id = 1; id <= members; id++) {
            addresses.put(id, "127.0.0.1");
        }
        answer();
    }

    static String nameOf(int member) {
        return "member" + member + ".test";
    }

    /** Returns settings that make a member use its own resolver. */
    ServerSettings usedBy(int member, ServerSettings settings) {
        return settings.withProperty(PROPERTY, file(member).toString());
    }

    private Path file(int member) {
        return directory.resolve("hosts" + member);
    }

    /** Gives a member another address. */
    public void move(int member, String address) {
        addresses.put(member, address);
        answer();
    }

    /** Removes a member's host name, so that it no longer resolves. */
    public void forget(int member) {
        addresses.remove(member);
        answer();
    }

    /** Makes the resolvers of all members respond normally. */
    public void answer() {
        StringBuilder text = new StringBuilder("127.0.0.1 localhost\n");
        addresses.forEach((id, address) ->
                text.append(address).append(' ').append(nameOf(id)).append('\n'));
        for (int id = 1; id <= members; id++) {
            replace(id, text.toString());
        }
    }

    private void replace(int member, String text) {
        try {
            Path next = directory.resolve("next");
            Files.writeString(next, text);
            Files.move(next, file(member), StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Makes every lookup hang forever, by having it read from a pipe that has no writer. */
    public void hang() {
        for (int id = 1; id <= members; id++) {
            Path pipe = directory.resolve("pipe" + id);
            if (ProcessSignals.run(List.of("mkfifo", pipe.toString())) != 0) {
                throw new IllegalStateException("mkfifo failed");
            }
            try {
                Files.move(pipe, file(id), StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    @Override
    public void close() {
        ServerUnderTest.deleteTree(directory);
    }
}
