package dev.baton.testing.harness;

import java.util.List;

/** The servers that a recipe test runs against: a {@link RealBackEnd}, or the ensemble that the simulator supplies. */
public interface BackEnd {
    /** Returns the connect string with all members. */
    String connectString();

    /** Returns the connect string of one member, for connections that a test breaks. */
    default String oneMember() {
        return connectString().split(",", 2)[0];
    }

    /**
     * Expires a session on the servers. When this method returns, the session's ephemeral znodes have been deleted. The
     * client finds out with its next request.
     *
     * <p>If the client is connected, it may resume the session first, and this method then retries. Cut the client's
     * link beforehand to prevent that.
     */
    void endSession(long sessionId);

    /** Returns the paths that a session watches on {@link #oneMember()}. */
    List<String> watchedPaths(long sessionId);

    /** Returns whether time is virtual, so that waiting costs nothing. */
    default boolean isSimulated() {
        return false;
    }
}
