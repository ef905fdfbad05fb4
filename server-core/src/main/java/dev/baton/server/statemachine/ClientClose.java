package dev.baton.server.statemachine;

/**
 * A request to close a connection. The server accepts no further input from it.
 *
 * @param afterFlush whether the network layer must first send the frames in the channel; if not, it may drop them
 */
public record ClientClose(ClientChannel channel, boolean afterFlush, CloseReason reason) {}
