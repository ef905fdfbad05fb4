package dev.baton.wire.host;

import java.net.UnknownHostException;

/** The reason why a host name was not resolved. */
public enum LookupFailure {
    /** The resolver has answered that the name does not exist. */
    NO_SUCH_NAME,

    /** The resolver could not tell whether the name exists, usually because no name server is reachable. */
    UNDECIDED,

    /** The JDK has repeated the previous failure, which it caches for ten seconds without the reason. */
    REPEATED;

    /** Looks up a host name. */
    public interface Resolver {
        void resolve(String host) throws UnknownHostException;
    }

    /**
     * Classifies a failed lookup. The JDK reports the reason only as text in the language of the operating system. This
     * method therefore compares it with the resolver's text for a malformed name, which the system rejects as
     * nonexistent without asking a name server.
     *
     * @param resolver the resolver that has failed
     */
    public static LookupFailure of(String host, UnknownHostException failure, Resolver resolver) {
        String text = String.valueOf(failure.getMessage());
        if (text.equals(host)) {
            return REPEATED;
        }
        // The name is new each time, because a cached failure has no reason.
        String malformed = "baton" + System.nanoTime() + "..invalid";
        try {
            resolver.resolve(malformed);
        } catch (UnknownHostException reference) {
            String noSuchName = String.valueOf(reference.getMessage()).replace(malformed, host);
            return text.equals(noSuchName) ? NO_SUCH_NAME : UNDECIDED;
        }
        // A resolver that accepts any name offers nothing to compare with.
        return NO_SUCH_NAME;
    }
}
