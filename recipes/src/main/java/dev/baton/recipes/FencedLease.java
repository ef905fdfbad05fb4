package dev.baton.recipes;

/** A lease with a fencing token. {@link DistributedLease} describes how to protect shared data with it. */
public interface FencedLease extends DistributedLease {
    /**
     * Returns the fencing token, which is the zxid of the transaction that created the holder's znode. Each new holder
     * has a larger token than all previous holders, even if the path was deleted and recreated in between.
     *
     * <p>Tokens go backward if the ensemble is rebuilt, or restored with tools that reset its zxids. The client logs a
     * warning when it detects this.
     */
    long fencingToken();
}
