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
import org.springframework.asm.AnnotationVisitor;
import org.springframework.asm.ClassReader;
import org.springframework.asm.ClassVisitor;
import org.springframework.asm.FieldVisitor;
import org.springframework.asm.Handle;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;

/**
 * Checks that this version of Spring Boot has each type, method, field and annotation that Baton's classes use. The
 * compiler only sees one version, and the JVM silently drops an annotation or an attribute that it cannot find.
 */
class LinkageTest {
    /** Libraries whose versions Spring Boot manages. */
    private static final Set<String> LIBRARIES = Set.of(
            "org/springframework/",
            "io/micrometer/",
            "com/fasterxml/jackson/",
            "jakarta/",
            "kotlin/",
            "kotlinx/",
            "reactor/core/",
            "reactor/util/",
            "org/junit/",
            "org/testcontainers/",
            "com/github/dockerjava/");

    /** Newer APIs that Baton uses only where they exist. Other tests of this module run those classes. */
    private static final Set<String> GUARDED = Set.of(
            ".* getSslBundle\\(.* for .*ConnectionDetailsFactory\\$(Details|Member)",
            ".*\\$StoreScope.* for .*/BatonExtension",
            ".*\\$ExtensionContextScope TEST_METHOD for .*/(Baton|History)Extension");

    private final Map<String, Set<String>> members = new HashMap<>();
    private final Set<String> missing = new TreeSet<>();

    @Test
    void everythingThatBatonUsesExists() throws IOException {
        int classes = 0;
        for (String location : new String[] {"spring", "client", "recipes", "bindings", "testing"}) {
            for (Resource type : new PathMatchingResourcePatternResolver()
                    .getResources("classpath*:dev/baton/" + location + "/**/*.class")) {
                if (!type.getURL().getPath().matches(".*(/test-classes/|/io/netty/).*")) {
                    try (InputStream in = type.getInputStream()) {
                        check(new ClassReader(in));
                    }
                    classes++;
                }
            }
        }
        assertThat(classes).isGreaterThan(100);
        assertThat(members)
                .containsKeys(
                        "org/springframework/aop/support/DefaultPointcutAdvisor",
                        "org/springframework/context/annotation/Bean");
        missing.removeIf(use -> GUARDED.stream().anyMatch(use::matches));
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
                    public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
                        return annotation(user, descriptor);
                    }

                    @Override
                    public FieldVisitor visitField(int access, String name, String type, String g, Object value) {
                        return new FieldVisitor(Opcodes.ASM9) {
                            @Override
                            public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
                                return annotation(user, descriptor);
                            }
                        };
                    }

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

        @Override
        public void visitLdcInsn(Object constant) {
            requireConstant(user, constant);
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String type, Handle bootstrap, Object... arguments) {
            for (Object argument : arguments) {
                requireConstant(user, argument);
            }
        }

        @Override
        public AnnotationVisitor visitAnnotation(String descriptor, boolean visible) {
            return annotation(user, descriptor);
        }

        @Override
        public AnnotationVisitor visitParameterAnnotation(int parameter, String descriptor, boolean visible) {
            return annotation(user, descriptor);
        }
    }

    /**
     * Requires an annotation type, and returns a visitor that requires its attributes and their values. A repeated
     * annotation is compiled into its container, which a version without {@code @Repeatable} does not have.
     */
    private AnnotationVisitor annotation(String user, String descriptor) {
        String type = Type.getType(descriptor).getInternalName();
        require(user, type, "");
        return new AnnotationVisitor(Opcodes.ASM9) {
            @Override
            public void visit(String name, Object value) {
                requireAttribute(name);
                requireConstant(user, value);
            }

            @Override
            public void visitEnum(String name, String enumType, String constant) {
                requireAttribute(name);
                require(user, Type.getType(enumType).getInternalName(), constant);
            }

            @Override
            public AnnotationVisitor visitAnnotation(String name, String nested) {
                requireAttribute(name);
                return annotation(user, nested);
            }

            @Override
            public AnnotationVisitor visitArray(String name) {
                requireAttribute(name);
                return this;
            }

            private void requireAttribute(String name) {
                if (name != null) { // the elements of an array have no name
                    require(user, type, name + "()");
                }
            }
        };
    }

    /** Requires the target of a class literal or a method reference. */
    private void requireConstant(String user, Object constant) {
        if (constant instanceof Type type && type.getSort() == Type.OBJECT) {
            require(user, type.getInternalName(), "");
        } else if (constant instanceof Handle method && method.getTag() >= Opcodes.H_INVOKEVIRTUAL) {
            require(user, method.getOwner(), method.getName() + method.getDesc());
        }
    }

    private void require(String user, String owner, String member) {
        // A call to an inherited method names Baton's subclass as the owner.
        boolean checked =
                owner.startsWith("dev/baton/spring/") || LIBRARIES.stream().anyMatch(owner::startsWith);
        if (checked && !membersOf(owner).contains(member)) {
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
            if (type.startsWith("()")) {
                found.add(name + "()"); // an annotation names its attributes without their types
            }
            return null;
        }

        @Override
        public FieldVisitor visitField(int access, String name, String type, String generic, Object value) {
            found.add(name);
            return null;
        }
    }
}
