package dev.baton.server.auth;

/**
 * The result of checking a client's credentials. The check is done outside the server state machine, since it may need
 * randomness or network access.
 */
public sealed interface CheckedProof permits SaslStep, ProviderAnswer {}
