package dev.baton.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.baton.server.options.InvalidOptionException;
import dev.baton.server.options.OptionTable;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.utility.OpenedClassReader;
import org.apache.zookeeper.common.ClientX509Util;
import org.apache.zookeeper.common.QuorumX509Util;
import org.apache.zookeeper.common.X509Util;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.Test;

/**
 * Compares the system properties in Apache ZooKeeper's published jar with those that Baton reads. Each property that an
 * operator sets must either take effect or be reported at startup.
 */
class SystemPropertiesTest {
    private static final Pattern NAME = Pattern.compile("zookeeper\\.[\\w.\\-]*\\w");
    private static final Set<String> READERS = Set.of("getProperty", "getBoolean", "getInteger", "getLong");

    /** Strings that only look like properties, and a property that only a removed tool reads. */
    private static final Set<String> OTHERS = Set.of("zookeeper.version", "zookeeper.configuration");

    /** The prefixes of the properties that the JDK defines. */
    private static final List<String> OF_THE_JDK = List.of("java.", "jdk.", "os.", "sun.", "user.", "line.");

    @Test
    void everyPropertyOfZooKeeperHasAnEffectOrIsReported() throws IOException, URISyntaxException {
        Set<String> names = names();
        assertThat(names)
                .as("the test finds the properties")
                .hasSizeGreaterThan(150)
                .contains("readonlymode.enabled", "zookeeper.snapCount", "zookeeper.ssl.keyStore.location");
        List<String> silent = names.stream().filter(name -> !works(name)).toList();
        assertThat(silent).as("properties that Baton ignores silently").isEmpty();
    }

    private static boolean works(String name) {
        // authProvider.N represents all names with this prefix.
        boolean option = name.startsWith("zookeeper.authProvider.")
                || OptionTable.rows().stream().anyMatch(row -> row.properties().contains(name));
        Properties properties = new Properties();
        properties.setProperty(name, "true");
        String reported;
        try {
            reported =
                    String.join("\n", ConfigLoader.load(null, properties, false).warnings());
        } catch (InvalidOptionException refused) {
            reported = String.valueOf(refused.getMessage());
        }
        return option || reported.contains(name.replaceFirst("^zookeeper\\.", "") + ": ");
    }

    private static Set<String> names() throws IOException, URISyntaxException {
        Set<String> names = new TreeSet<>();
        Path jar = Path.of(ZooKeeperServer.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        try (JarFile file = new JarFile(jar.toFile())) {
            for (JarEntry entry : Collections.list(file.entries())) {
                if (entry.getName().endsWith(".class")) {
                    try (InputStream in = file.getInputStream(entry)) {
                        new ClassReader(in.readAllBytes()).accept(new Names(names), ClassReader.SKIP_FRAMES);
                    }
                }
            }
        }
        names.addAll(namesOfTls(new ClientX509Util()));
        names.addAll(namesOfTls(new QuorumX509Util()));
        names.removeAll(OTHERS);
        names.removeIf(name -> OF_THE_JDK.stream().anyMatch(name::startsWith) && !name.endsWith("login.config"));
        return names;
    }

    /** Returns the TLS properties, whose names are built at run time and must be obtained from their getters. */
    private static List<String> namesOfTls(X509Util util) {
        List<String> names = new ArrayList<>();
        try (util) {
            for (Method method : X509Util.class.getMethods()) {
                if (method.getName().startsWith("get") && method.getName().endsWith("Property")) {
                    names.add((String) method.invoke(util));
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        return names;
    }

    /** Collects the constants that look like names of properties, and those that a class passes to the JDK. */
    private static final class Names extends ClassVisitor {
        private final Set<String> found;

        Names(Set<String> found) {
            super(OpenedClassReader.ASM_API);
            this.found = found;
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String method, String descriptor, String signature, String[] exceptions) {
            return new MethodVisitor(OpenedClassReader.ASM_API) {
                private String last = "";

                @Override
                public void visitLdcInsn(Object constant) {
                    if (constant instanceof String text) {
                        if (NAME.matcher(text).matches()) {
                            found.add(text);
                        }
                        last = text;
                    }
                }

                @Override
                public void visitMethodInsn(int opcode, String owner, String name, String type, boolean isInterface) {
                    boolean reads = owner.startsWith("java/lang/") && READERS.contains(name);
                    if (reads && last.matches("[a-z][A-Za-z0-9]*(\\.[A-Za-z0-9]+)+")) {
                        found.add(last);
                    }
                }
            };
        }
    }
}
