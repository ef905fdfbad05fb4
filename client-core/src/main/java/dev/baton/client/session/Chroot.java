package dev.baton.client.session;

/**
 * The path that a client uses as its root.
 *
 * @param prefix a valid path other than "/", or "" for the whole tree
 */
public record Chroot(String prefix) {
    public static final Chroot NONE = new Chroot("");

    /** Converts a client path to the full server path. */
    public String toServer(String clientPath) {
        if (prefix.isEmpty()) {
            return clientPath;
        }
        return clientPath.equals("/") ? prefix : prefix + clientPath;
    }

    /** Converts a server path to a client path. A path outside this root is returned unchanged. */
    public String toClient(String serverPath) {
        if (prefix.isEmpty() || !contains(serverPath)) {
            return serverPath;
        }
        return serverPath.length() == prefix.length() ? "/" : serverPath.substring(prefix.length());
    }

    /** Returns whether a server path is at or below this root. */
    public boolean contains(String serverPath) {
        return prefix.isEmpty()
                || (serverPath.startsWith(prefix)
                        && (serverPath.length() == prefix.length() || serverPath.charAt(prefix.length()) == '/'));
    }
}
