package dev.baton.server.tree;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The children of one znode. A childless znode has no such object. Adding or removing a child may switch to a
 * representation that suits the new size.
 */
sealed interface Children permits ChildBucket, ChildDirectory {
    int size();

    /** Returns the total length of the children's names. Visits at most a few thousand children. */
    long nameBytes();

    /** Returns the child whose name is this range of bytes. */
    @Nullable
    Znode find(byte[] bytes, int offset, int length, NameHash hashing);

    /** Adds a child whose name is not in use yet. Returns the object that now holds the children. */
    Children add(Znode child, NameHash hashing);

    /** Removes an existing child. Returns the object that holds the other children, or null if there are none. */
    @Nullable
    Children remove(Znode child, NameHash hashing);

    /** Visits all children, in an order determined by the hash seed and the history of changes. */
    void forEach(Consumer<? super Znode> visitor);
}
