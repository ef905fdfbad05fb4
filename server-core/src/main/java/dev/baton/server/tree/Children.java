package dev.baton.server.tree;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The children of one znode. A znode without children has no such object. Adding and removing may replace it by a form
 * that suits the new size.
 */
sealed interface Children permits ChildBucket, ChildDirectory {
    int size();

    /** Returns the total length of the names. Visits at most a few thousand children. */
    long nameBytes();

    /** Returns the child whose name is this range of bytes. */
    @Nullable
    Znode find(byte[] bytes, int offset, int length, NameHash hashing);

    /** Adds a child with a new name. Returns the object that holds all children from now on. */
    Children add(Znode child, NameHash hashing);

    /** Removes an existing child. Returns the object that holds the other children, or null if there are none. */
    @Nullable
    Children remove(Znode child, NameHash hashing);

    /** Visits all children. The seed and the history of changes determine the order. */
    void forEach(Consumer<? super Znode> visitor);
}
