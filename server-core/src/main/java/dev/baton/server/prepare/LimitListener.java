package dev.baton.server.prepare;

import dev.baton.server.health.Limit;

/** Is told about each write that a server limit rejects. */
@FunctionalInterface
public interface LimitListener {
    /** @param problem what was refused, why, and how to avoid it */
    void refused(Limit limit, TxnContext context, String problem);
}
