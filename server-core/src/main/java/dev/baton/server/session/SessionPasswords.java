package dev.baton.server.session;

import dev.baton.wire.session.ConnectResponse;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Derives the password of a session from its ID. Any server that knows the derivation can check the password, and no
 * server stores it.
 */
public abstract sealed class SessionPasswords {
    private SessionPasswords() {}

    /**
     * Derives passwords from the first 16 bytes of an HMAC-SHA-256 of the session ID. All servers of an ensemble need
     * the same secret.
     *
     * @param secret the HMAC key, at least 16 bytes long
     */
    public static SessionPasswords keyed(byte[] secret) {
        if (secret.length < ConnectResponse.PASSWORD_BYTES) {
            throw new IllegalArgumentException("session secret is shorter than 16 bytes");
        }
        return new Keyed(secret);
    }

    /**
     * Derives passwords as Apache ZooKeeper does, which is required if the ensemble has Apache ZooKeeper members. No
     * secret is involved, so a client that knows a session's ID can compute its password.
     *
     * @protocol client-wire.md#3-connect
     */
    public static SessionPasswords apacheCompatible() {
        return new Apache();
    }

    /** Returns a session's 16-byte password. */
    public abstract byte[] passwordOf(long sessionId);

    /**
     * Returns whether {@code claimed} is the session's password. The comparison takes the same time for every wrong
     * password of the right length.
     */
    public final boolean matches(long sessionId, byte @Nullable [] claimed) {
        return claimed != null && MessageDigest.isEqual(passwordOf(sessionId), claimed);
    }

    private static void putLong(byte[] bytes, long value) {
        for (int i = 0; i < Long.BYTES; i++) {
            bytes[i] = (byte) (value >>> (8 * (Long.BYTES - 1 - i)));
        }
    }

    private static final class Keyed extends SessionPasswords {
        private static final String ALGORITHM = "HmacSHA256";
        private final Mac mac;
        private final byte[] input = new byte[Long.BYTES];

        Keyed(byte[] secret) {
            try {
                mac = Mac.getInstance(ALGORITHM);
                mac.init(new SecretKeySpec(secret, ALGORITHM));
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(ALGORITHM + " is not available in this JDK", e);
            }
        }

        @Override
        public byte[] passwordOf(long sessionId) {
            putLong(input, sessionId);
            return java.util.Arrays.copyOf(mac.doFinal(input), ConnectResponse.PASSWORD_BYTES);
        }
    }

    private static final class Apache extends SessionPasswords {
        private static final long SALT = 0xB3415C00L;
        private static final long MULTIPLIER = 0x5DEECE66DL;
        private static final long MASK = (1L << 48) - 1;

        @Override
        public byte[] passwordOf(long sessionId) {
            byte[] password = new byte[ConnectResponse.PASSWORD_BYTES];
            long state = (sessionId ^ SALT ^ MULTIPLIER) & MASK;
            for (int word = 0; word < password.length; word += Integer.BYTES) {
                state = (state * MULTIPLIER + 0xBL) & MASK;
                int bits = (int) (state >>> 16);
                for (int i = 0; i < Integer.BYTES; i++) {
                    password[word + i] = (byte) (bits >>> (8 * i));
                }
            }
            return password;
        }
    }
}
