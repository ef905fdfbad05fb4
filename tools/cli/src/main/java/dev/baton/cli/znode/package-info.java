/** The commands for znodes and their ACLs, and the other commands of ZooKeeper's shell that need a session. */
@NullMarked
package dev.baton.cli.znode;

import org.jspecify.annotations.NullMarked;
