package dev.baton.spring.lock;

import java.nio.charset.StandardCharsets;

/**
 * Converts keys to lock paths. Letters, digits and {@code -_.~:@+=,} are kept and all other bytes are percent-encoded,
 * so each key becomes a single path element.
 */
public final class LockPath {
    private static final String PLAIN = "-_.~:@+=,";

    private LockPath() {}

    /**
     * Returns the path of the lock for a key.
     *
     * @param root the parent path of all locks
     * @param key the key, which must not be empty
     */
    public static String of(String root, String key) {
        return KeyMapping.ENCODED.pathOf(root, key);
    }

    static String nameOf(String key) {
        boolean onlyDots = key.equals(".") || key.equals("..");
        StringBuilder name = new StringBuilder(key.length());
        for (byte b : key.getBytes(StandardCharsets.UTF_8)) {
            char c = (char) (b & 0xff);
            boolean plain = c < 0x80 && (Character.isLetterOrDigit(c) || PLAIN.indexOf(c) >= 0);
            if (plain && !onlyDots) {
                name.append(c);
            } else {
                name.append(String.format("%%%02X", b & 0xff));
            }
        }
        return name.toString();
    }
}
