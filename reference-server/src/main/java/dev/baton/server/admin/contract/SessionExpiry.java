package dev.baton.server.admin.contract;

/**
 * The answer to {@code expire_session}.
 *
 * @param expired false if the session no longer existed
 */
public record SessionExpiry(String sessionId, boolean expired) {}
