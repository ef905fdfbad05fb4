package dev.baton.server.admin;

import com.sun.management.UnixOperatingSystemMXBean;
import java.io.IOException;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ClassLoadingMXBean;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryUsage;
import java.lang.management.RuntimeMXBean;
import java.lang.management.ThreadInfo;
import java.lang.management.ThreadMXBean;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the process and JVM metrics. Apache ZooKeeper gets them from a library whose newer versions have renamed them;
 * this class uses the names that dashboards expect.
 */
final class ProcessMetrics {
    private static final long BYTES_PER_KIB = 1024;
    private static final Path STATUS = Path.of("/proc/self/status");

    private ProcessMetrics() {}

    /** Reads all metrics. This takes a few milliseconds, so the event loop must not call this method. */
    static List<Metric> read() {
        List<Metric> out = new ArrayList<>();
        addThreads(out, ManagementFactory.getThreadMXBean());
        addMemory(out);
        addClasses(out, ManagementFactory.getClassLoadingMXBean());
        addProcess(out);
        return out;
    }

    private static void addThreads(List<Metric> out, ThreadMXBean threads) {
        out.add(Metric.gauge("jvm_threads_current", threads.getThreadCount()));
        out.add(Metric.gauge("jvm_threads_daemon", threads.getDaemonThreadCount()));
        out.add(Metric.gauge("jvm_threads_peak", threads.getPeakThreadCount()));
        out.add(Metric.counter("jvm_threads_started_total", threads.getTotalStartedThreadCount()));
        Map<Thread.State, Integer> states = new EnumMap<>(Thread.State.class);
        for (ThreadInfo thread : threads.getThreadInfo(threads.getAllThreadIds())) {
            if (thread != null) {
                states.merge(thread.getThreadState(), 1, Integer::sum);
            }
        }
        for (Thread.State state : Thread.State.values()) {
            out.add(Metric.gauge("jvm_threads_state", states.getOrDefault(state, 0))
                    .labeled("state", state.name()));
        }
        out.add(Metric.gauge("jvm_threads_deadlocked", count(threads.findDeadlockedThreads())));
        out.add(Metric.gauge("jvm_threads_deadlocked_monitor", count(threads.findMonitorDeadlockedThreads())));
    }

    private static int count(long @Nullable [] threadIds) {
        return threadIds == null ? 0 : threadIds.length;
    }

    private static void addMemory(List<Metric> out) {
        addUsage(
                out,
                "jvm_memory_bytes",
                "area",
                "heap",
                ManagementFactory.getMemoryMXBean().getHeapMemoryUsage());
        addUsage(
                out,
                "jvm_memory_bytes",
                "area",
                "nonheap",
                ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage());
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            addUsage(out, "jvm_memory_pool_bytes", "pool", pool.getName(), pool.getUsage());
        }
        for (BufferPoolMXBean pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            out.add(Metric.gauge("jvm_buffer_pool_used_bytes", pool.getMemoryUsed())
                    .labeled("pool", pool.getName()));
            out.add(Metric.gauge("jvm_buffer_pool_capacity_bytes", pool.getTotalCapacity())
                    .labeled("pool", pool.getName()));
            out.add(Metric.gauge("jvm_buffer_pool_used_buffers", pool.getCount())
                    .labeled("pool", pool.getName()));
        }
        for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            Metric.Total total = new Metric.Total(collector.getCollectionCount(), collector.getCollectionTime() / 1e3);
            out.add(Metric.total("jvm_gc_collection_seconds", total).labeled("gc", collector.getName()));
        }
    }

    private static void addUsage(List<Metric> out, String name, String label, String value, MemoryUsage usage) {
        out.add(Metric.gauge(name + "_used", usage.getUsed()).labeled(label, value));
        out.add(Metric.gauge(name + "_committed", usage.getCommitted()).labeled(label, value));
        out.add(Metric.gauge(name + "_max", usage.getMax()).labeled(label, value));
        out.add(Metric.gauge(name + "_init", usage.getInit()).labeled(label, value));
    }

    private static void addClasses(List<Metric> out, ClassLoadingMXBean classes) {
        out.add(Metric.gauge("jvm_classes_loaded", classes.getLoadedClassCount()));
        out.add(Metric.counter("jvm_classes_loaded_total", classes.getTotalLoadedClassCount()));
        out.add(Metric.counter("jvm_classes_unloaded_total", classes.getUnloadedClassCount()));
    }

    private static void addProcess(List<Metric> out) {
        RuntimeMXBean runtime = ManagementFactory.getRuntimeMXBean();
        out.add(Metric.gauge("jvm_info", 1).labeled("version", runtime.getVmVersion()));
        out.add(Metric.gauge("process_start_time_seconds", runtime.getStartTime() / 1e3));
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            out.add(Metric.counter("process_cpu_seconds_total", unix.getProcessCpuTime() / 1e9));
            out.add(Metric.gauge("process_open_fds", unix.getOpenFileDescriptorCount()));
            out.add(Metric.gauge("process_max_fds", unix.getMaxFileDescriptorCount()));
            out.add(Metric.gauge("process_virtual_memory_bytes", unix.getCommittedVirtualMemorySize()));
        }
        try (Stream<String> lines = Files.lines(STATUS)) {
            lines.filter(line -> line.startsWith("VmRSS:"))
                    .map(line -> Long.parseLong(line.replaceAll("\\D", "")) * BYTES_PER_KIB)
                    .forEach(bytes -> out.add(Metric.gauge("process_resident_memory_bytes", bytes)));
        } catch (IOException e) {
            // Only Linux has this file. On other systems, the resident memory size is not reported.
        }
    }
}
