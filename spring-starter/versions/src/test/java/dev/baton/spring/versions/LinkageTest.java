package dev.baton.spring.versions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/**
 * Checks that this version of Spring Boot has each type, method and field that Baton's classes use. The compiler only
 * sees one version.
 */
class LinkageTest {
    /** Libraries whose versions Spring Boot manages. */
    private static final Set<String> LIBRARIES = Set.of("org/springframework/", "io/micrometer/");

    private final Map<String, Set<String>> members = new HashMap<>();
    private final Set<String> missing = new TreeSet<>();

    @Test
    void everythingThatBatonUsesExists() throws IOException {
        int classes = 0;
        for (String location : new String[] {"dev/baton/spring", "dev/baton/client", "dev/baton/bindings"}) {
            for (Resource type :
                    new PathMatchingResourcePatternResolver().getResources("classpath*:" + location + "/**/*.class")) {
                if (!type.getURL().getPath().contains("/test-classes/")) {
                    try (InputStream in = type.getInputStream()) {
                        check(new ClassReader(in));
                    }
                    classes++;
                }
            }
        }
        assertThat(classes).isGreaterThan(100);
        assertThat(members).containsKey("org/springframework/aop/support/DefaultPointcutAdvisor");
        assertThat(missing).isEmpty();
    }

    private void check(ClassReader type) {
        String user = type.getClassName();
        require(user, type.getSuperName(), "");
        for (String implemented : type.getInterfaces()) {
            require(user, implemented, "");
        }
        type.accept(
                new ClassVisitor(Opcodes.ASM9) {
                    @Override
                    public MethodVisitor visitMethod(int access, String name, String type, String g, String[] e) {
                        return new Instructions(user);
                    }
                },
                ClassReader.SKIP_DEBUG);
    }

    private final class Instructions extends MethodVisitor {
        private final String user;

        Instructions(String user) {
            super(Opcodes.ASM9);
            this.user = user;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String type, boolean ofInterface) {
            require(user, owner, name + type);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String type) {
            require(user, owner, name);
        }

        @Override
        public void visitTypeInsn(int opcode, String type) {
            require(user, type, "");
        }
    }

    private void require(String user, String owner, String member) {
        if (LIBRARIES.stream().anyMatch(owner::startsWith) && !membersOf(owner).contains(member)) {
            missing.add(owner + " " + member + " for " + user);
        }
    }

    /** Returns the methods and fields of a type and its supertypes; the empty string represents the type itself. */
    private Set<String> membersOf(String type) {
        Set<String> known = members.get(type);
        if (known != null) {
            return known;
        }
        Set<String> found = new HashSet<>();
        members.put(type, found);
        try (InputStream in = ClassLoader.getSystemResourceAsStream(type + ".class")) {
            if (in == null) {
                return found;
            }
            found.add("");
            ClassReader reader = new ClassReader(in);
            reader.accept(new Members(found), ClassReader.SKIP_CODE);
            if (reader.getSuperName() != null) {
                found.addAll(membersOf(reader.getSuperName()));
            }
            for (String implemented : reader.getInterfaces()) {
                found.addAll(membersOf(implemented));
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        return found;
    }

    private static final class Members extends ClassVisitor {
        private final Set<String> found;

        Members(Set<String> found) {
            super(Opcodes.ASM9);
            this.found = found;
        }

        @Override
        public MethodVisitor visitMethod(int access, String name, String type, String generic, String[] exceptions) {
            found.add(name + type);
            return null;
        }

        @Override
        public FieldVisitor visitField(int access, String name, String type, String generic, Object value) {
            found.add(name);
            return null;
        }
    }
}
