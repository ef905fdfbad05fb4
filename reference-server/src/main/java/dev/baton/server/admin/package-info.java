/**
 * The admin commands. {@link dev.baton.server.admin.CommandTable} lists them,
 * {@link dev.baton.server.admin.AdminCommands} executes them, and the other classes compute and format the
 * responses. The client port answers some commands as four-letter words, and {@code net.http} answers all of them over
 * HTTP. Names, texts and JSON fields are those of Apache ZooKeeper, so existing scripts and exporters can read them.
 *
 * <p>Commands run on the event loop and read the view of the state machine. They do no I/O there.
 *
 * @protocol client-wire.md#14-four-letter-words-and-adminserver
 */
@NullMarked
package dev.baton.server.admin;

import org.jspecify.annotations.NullMarked;
