package dev.baton.testing.containers;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.exception.ConflictException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.Mount;
import com.github.dockerjava.api.model.MountType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.utility.ResourceReaper;

/**
 * A member's disk: an in-memory Docker volume that is small enough for a test to fill. Its content survives as long as
 * at least one running container mounts it.
 */
final class MemberVolume implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MemberVolume.class);
    private static final String SIZE = "256m";

    /** The uid of the {@code zookeeper} user in both images. */
    static final int USER = 1000;

    /** The names of the volumes that have not been deleted yet. */
    private static final Set<String> EXISTING = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(MemberVolume::closeAll, "baton-member-volumes"));
    }

    private final String name = "baton-member-" + UUID.randomUUID();

    private MemberVolume() {}

    /** Creates a volume. */
    static MemberVolume create() {
        MemberVolume volume = new MemberVolume();
        Map<String, String> labels = new TreeMap<>(DockerClientFactory.DEFAULT_LABELS);
        labels.put(DockerClientFactory.TESTCONTAINERS_SESSION_ID_LABEL, DockerClientFactory.SESSION_ID);
        DockerClientFactory.lazyClient()
                .createVolumeCmd()
                .withName(volume.name)
                .withLabels(labels)
                .withDriver("local")
                .withDriverOpts(Map.of(
                        "type", "tmpfs", "device", "tmpfs", "o", "size=" + SIZE + ",uid=" + USER + ",gid=" + USER))
                .exec();
        EXISTING.add(volume.name);
        return volume;
    }

    /**
     * Deletes the volumes of ensembles that were never closed. When the JVM exits, Testcontainers deletes their
     * containers, but not volumes that have options. Its {@code ryuk} container, if enabled, deletes everything later.
     */
    @SuppressWarnings("deprecation")
    private static void closeAll() {
        if (!EXISTING.isEmpty()) {
            ResourceReaper.instance().performCleanup(); // waits if a cleanup is already running
            for (String name : EXISTING) {
                try {
                    DockerClientFactory.lazyClient().removeVolumeCmd(name).exec();
                } catch (ConflictException | NotFoundException e) {
                    LOG.debug("leaving the volume {} for Ryuk to delete", name);
                }
            }
        }
    }

    /** Mounts this volume in a container that is about to be created. */
    void mount(CreateContainerCmd create, String directory) {
        List<Mount> mounts = new ArrayList<>();
        if (create.getHostConfig().getMounts() != null) {
            mounts.addAll(create.getHostConfig().getMounts());
        }
        mounts.add(new Mount().withType(MountType.VOLUME).withSource(name).withTarget(directory));
        create.getHostConfig().withMounts(mounts);
    }

    /** Deletes the volume, which must no longer be in use. */
    @Override
    public void close() {
        DockerClientFactory.lazyClient().removeVolumeCmd(name).exec();
        EXISTING.remove(name);
    }
}
