package dev.baton.spring.lock;

import dev.baton.spring.internal.PathNames;

/**
 * The strategy for mapping a key to the path of its lock. All applications that share a root must use the same mapping.
 */
public enum KeyMapping {
    /**
     * Accepts any key, and encodes it as a single path element. Letters, digits and {@code -_.~:@+=,} are kept, and all
     * other bytes are percent-encoded.
     */
    ENCODED,
    /**
     * Appends the key unchanged, like Spring Integration's {@code ZookeeperLockRegistry}. A slash in a key creates a
     * nested path, and the lock rejects a key that does not form a valid path.
     */
    VERBATIM;

    /** Even if each character is encoded as nine, a request has room for several paths with this limit. */
    private static final int KEY_CHARS_MAX = 10_000;

    /**
     * Returns the default mapping for the given root: {@link #VERBATIM} for the root of Spring Integration's
     * {@code ZookeeperLockRegistry}, and {@link #ENCODED} for any other.
     */
    static KeyMapping defaultFor(String root) {
        // The only reason to choose Spring Integration's default root is to share locks with ZookeeperLockRegistry.
        // Match it as a suffix, because it may be prefixed with a Curator namespace.
        return root.endsWith("/SpringIntegration-LockRegistry") ? VERBATIM : ENCODED;
    }

    /**
     * Returns the path for a key below a root.
     *
     * @throws IllegalArgumentException if the key is empty, or has more than 10,000 characters
     */
    public String pathOf(String root, String key) {
        return PathNames.child(root, this == VERBATIM ? checked(key) : PathNames.encode(checked(key)));
    }

    static String checked(String key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("the lock key is empty. Use a key whose toString() is not empty.");
        }
        if (key.length() > KEY_CHARS_MAX) {
            throw new IllegalArgumentException("the lock " + PathNames.encode(key.substring(0, 40)) + "... has "
                    + key.length() + " characters in its name and key, but the limit is " + KEY_CHARS_MAX
                    + ". Use an id or a hash as the key.");
        }
        return key;
    }
}
