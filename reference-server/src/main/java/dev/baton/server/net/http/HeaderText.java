package dev.baton.server.net.http;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Decodes text in HTTP headers, for which RFC 9110 (section 5.5) defines no character set. */
public final class HeaderText {
    private HeaderText() {}

    /**
     * Decodes a header value as UTF-8. The command line, the console and curl send UTF-8. Anything else is read as
     * Latin-1, which some HTTP libraries send and Apache ZooKeeper expects.
     *
     * @param value the value as HTTP servers deliver it, with one character for each byte
     */
    public static byte[] toUtf8(String value) {
        byte[] sent = value.getBytes(StandardCharsets.ISO_8859_1);
        try {
            StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(sent));
            return sent;
        } catch (CharacterCodingException e) {
            return value.getBytes(StandardCharsets.UTF_8);
        }
    }
}
