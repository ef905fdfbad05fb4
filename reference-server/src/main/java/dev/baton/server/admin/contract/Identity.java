package dev.baton.server.admin.contract;

/**
 * The answer to {@code identity}.
 *
 * @param verified whether the operator is the super user, or an administrator whom the ACL of the root znode names
 */
public record Identity(boolean verified) {}
