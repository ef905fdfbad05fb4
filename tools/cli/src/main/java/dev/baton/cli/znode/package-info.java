/** The commands of ZooKeeper's shell, which read and change znodes. */
@NullMarked
package dev.baton.cli.znode;

import org.jspecify.annotations.NullMarked;
