package dev.baton.simulation.disk;

import dev.baton.server.storage.StorageListener;
import java.util.function.Consumer;

/** The process that uses a disk. */
public interface DiskOwner {
    /**
     * Receives the report that an operation has completed or failed. A paused process receives it after the pause. A
     * process that died receives nothing.
     */
    void onDisk(Consumer<StorageListener> report);
}
