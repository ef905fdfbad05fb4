package dev.baton.server.net.peer;

import dev.baton.server.zab.wire.QuorumFrames;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The captured messages with which an Apache ZooKeeper leader synchronized a learner by snapshot. */
final class CapturedSnap {
    private static final Path FILE =
            Path.of("../server-core/src/test/resources/vectors/quorum/02-follower3-leader2-snap.json");
    private static final Pattern FROM_LEADER =
            Pattern.compile("\"leader->learner\".*?\"hex\": *\"([0-9a-f]+)\"", Pattern.DOTALL);

    /** Position of the snapshot's stream, after LEADERINFO and SNAP. */
    private static final int STREAM_INDEX = 2;

    private CapturedSnap() {}

    private static List<byte[]> pieces() {
        try {
            List<byte[]> pieces = new ArrayList<>();
            Matcher each = FROM_LEADER.matcher(Files.readString(FILE));
            while (each.find()) {
                pieces.add(HexFormat.of().parseHex(each.group(1)));
            }
            return pieces;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns all bytes that the leader sent. */
    static byte[] leaderBytes() {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        pieces().forEach(all::writeBytes);
        return all.toByteArray();
    }

    /** Returns the body of the snapshot without its signature. */
    static byte[] body() {
        byte[] stream = pieces().get(STREAM_INDEX);
        return Arrays.copyOf(stream, stream.length - QuorumFrames.signature().length);
    }
}
