package dev.baton.benchmarks.recipes;

import dev.baton.benchmarks.clients.BenchClient;
import dev.baton.benchmarks.clients.ClientKind;
import dev.baton.benchmarks.clients.LockRun;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Measures a lock in a new JVM, from its first acquisition, so that the window includes class loading and the JIT. */
final class ColdLockRun {
    private ColdLockRun() {}

    /** Runs one window with the given number of sessions, and of threads in each. */
    static Measurement run(ClientKind kind, int port, String path, double seconds, int sessions, int threads)
            throws IOException, InterruptedException {
        Process jvm = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Dlogback.configurationFile=benchmarks-logback.xml",
                        "-cp",
                        System.getProperty("java.class.path"),
                        ColdLockRun.class.getName(),
                        kind.name(),
                        String.valueOf(port),
                        path,
                        String.valueOf(seconds),
                        String.valueOf(sessions),
                        String.valueOf(threads))
                .redirectErrorStream(true)
                .start();
        try (BufferedReader reader = jvm.inputReader()) {
            List<String> output = reader.lines().toList();
            if (jvm.waitFor() != 0) {
                throw new IllegalStateException("the new JVM failed:\n" + String.join("\n", output));
            }
            String[] result = output.get(output.size() - 1).split(" ", -1);
            return new Measurement(Double.parseDouble(result[0]), Long.parseLong(result[1]));
        } finally {
            jvm.destroyForcibly();
        }
    }

    /** Takes the arguments of {@link #run}, and prints the rate and the number of acquisitions on the last line. */
    public static void main(String[] args) throws Exception {
        List<RecipeLibrary> libraries = new ArrayList<>();
        LockRun run;
        try {
            for (int session = 0; session < Integer.parseInt(args[4]); session++) {
                libraries.add(RecipeLibrary.connect(ClientKind.valueOf(args[0]), Integer.parseInt(args[1])));
            }
            List<BenchClient.Lock> locks = new ArrayList<>();
            for (int thread = 0; thread < Integer.parseInt(args[5]); thread++) {
                libraries.forEach(library -> locks.add(library.lock(args[2])));
            }
            run = new LockRun(locks).run(Double.parseDouble(args[3]), /* cold= */ true);
        } finally {
            libraries.forEach(RecipeLibrary::close);
        }
        System.out.println(run.perSecond() + " " + run.acquiredInAll());
    }
}
