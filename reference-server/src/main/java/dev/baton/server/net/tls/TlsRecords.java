package dev.baton.server.net.tls;

import io.netty.buffer.ByteBuf;

/**
 * Detects the end of the ClientHello, and renegotiation, that is, a second handshake on the same connection. TLS 1.2
 * lets a client begin one at any time, and most of its cost is on the server. This class reads only the headers of the
 * client's records and of its ClientHello, which are never encrypted (RFC 8446, 4 and 5.1).
 *
 * <p>After a client has sent ChangeCipherSpec, its handshake needs at most one more handshake record. With TLS 1.2,
 * that record ends the handshake. With TLS 1.3, it is the second hello, if the server has refused the key share of the
 * first one. TLS 1.3 marks all later records as application data. So any further handshake record begins a new
 * handshake.
 */
public final class TlsRecords {
    /**
     * The first byte of a TLS connection. No plaintext frame starts with it, since its length would be at least 352
     * MiB.
     */
    public static final int HANDSHAKE = 22;

    private static final int CHANGE_CIPHER_SPEC = 20;
    private static final int HEADER_BYTES = 5;
    private static final int LENGTH_HIGH = 3;

    /** The header of a handshake message: one byte for the type, and three for the length. */
    private static final int HELLO_HEADER_BYTES = 4;

    private int headerBytes;
    private int bodyBytes;
    private boolean cipherChanged;
    private int handshakesSince;
    private boolean inHandshakeRecord;
    private int helloBytes;
    private int helloLength;
    private boolean hasClientHello;

    /** Inspects received bytes without consuming them. Returns false if they start another handshake. */
    public boolean accept(ByteBuf read) {
        int at = read.readerIndex();
        int end = read.writerIndex();
        while (at < end) {
            if (headerBytes == HEADER_BYTES && bodyBytes > 0) {
                int skipped = Math.min(bodyBytes, end - at);
                if (inHandshakeRecord && !hasClientHello) {
                    hello(read, at, skipped);
                }
                bodyBytes -= skipped;
                at += skipped;
            } else if (!header(read.getUnsignedByte(at++))) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the first handshake message is complete. It can span several records. */
    boolean hasClientHello() {
        return hasClientHello;
    }

    private void hello(ByteBuf read, int at, int length) {
        for (int i = 0; i < length && helloBytes + i < HELLO_HEADER_BYTES; i++) {
            if (helloBytes + i > 0) {
                helloLength = helloLength << Byte.SIZE | read.getUnsignedByte(at + i);
            }
        }
        helloBytes += length;
        // The engine looks only at whole records, so it would neither answer nor reject a hello in an unfinished one.
        hasClientHello = helloBytes >= HELLO_HEADER_BYTES + helloLength && length == bodyBytes;
    }

    private boolean header(int value) {
        if (headerBytes == HEADER_BYTES) {
            headerBytes = 0;
        }
        int index = headerBytes++;
        if (index == 0) {
            return type(value);
        }
        if (index == LENGTH_HIGH) {
            bodyBytes = value << Byte.SIZE;
        } else if (index > LENGTH_HIGH) {
            bodyBytes |= value;
        }
        return true;
    }

    private boolean type(int type) {
        inHandshakeRecord = type == HANDSHAKE;
        if (type == CHANGE_CIPHER_SPEC) {
            cipherChanged = true;
        }
        if (type == HANDSHAKE && cipherChanged) {
            handshakesSince++;
        }
        return handshakesSince <= 1;
    }
}
