package dev.baton.spring.intercept;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.asm.Opcodes;
import org.springframework.asm.Type;
import org.springframework.core.BridgeMethodResolver;
import org.springframework.util.ClassUtils;

/** The bytecode of a bean's class, its supertypes and their nested classes, which is read on demand. */
final class BeanCode {
    private static final Logger LOG = LoggerFactory.getLogger(BeanCode.class);

    private final Class<?> type;

    /** The bean's class and its supertypes by internal name, in the order in which they override each other. */
    private final Map<String, Class<?>> supertypes = new LinkedHashMap<>();

    private final List<Method> declared;

    /** The annotations of the methods as text, by signature. */
    private final Map<String, String> annotations = new HashMap<>();

    private final Map<String, Map<String, MethodBody>> classes = new HashMap<>();
    private boolean complete = true;

    BeanCode(Class<?> type) {
        this.type = type;
        for (Class<?> next = type; next != null && next != Object.class; next = next.getSuperclass()) {
            if (!next.getName().matches(".*\\$(\\$SpringCGLIB|MockitoMock)\\$.*")) { // these have no class file
                supertypes.put(Type.getInternalName(next), next);
            }
        }
        ClassUtils.getAllInterfacesForClassAsSet(type).forEach(this::addInterface);
        declared = supertypes.values().stream()
                .flatMap(supertype -> Arrays.stream(supertype.getDeclaredMethods()))
                .toList();
        declared.forEach(method ->
                annotations.merge(signatureOf(method), Arrays.toString(method.getAnnotations()), String::concat));
    }

    private void addInterface(Class<?> added) {
        // An interface follows all those that extend it.
        supertypes.remove(Type.getInternalName(added));
        supertypes.put(Type.getInternalName(added), added);
        List.of(added.getInterfaces()).forEach(this::addInterface);
    }

    static String signatureOf(Method method) {
        return method.getName() + Type.getMethodDescriptor(method);
    }

    /** Returns the methods of the bean's class and of its supertypes, including those that are overridden. */
    Stream<MethodBody> methods() {
        return supertypes.keySet().stream().flatMap(name -> methodsOf(name).values().stream());
    }

    /** Returns the descriptors of the supertypes through which one of the bean's given methods can be called. */
    List<String> typesWith(Set<String> signatures) {
        return declared.stream()
                .filter(method ->
                        signatures.contains(signatureOf(BridgeMethodResolver.getMostSpecificMethod(method, type))))
                .flatMap(method -> supertypes.values().stream().filter(method.getDeclaringClass()::isAssignableFrom))
                .map(Type::getDescriptor)
                .toList();
    }

    /** Returns the class that declares one of the {@link #methods}. */
    Class<?> ownerOf(MethodBody method) {
        return Objects.requireNonNull(supertypes.get(method.owner()));
    }

    boolean isFromLibrary(MethodBody method) {
        return !Objects.equals(
                ownerOf(method).getProtectionDomain().getCodeSource(),
                type.getProtectionDomain().getCodeSource());
    }

    /** Returns whether a method has an annotation whose name ends with a match of the given regular expression. */
    boolean hasAnnotation(MethodBody method, String names) {
        return annotations.getOrDefault(method.signature(), "").matches("(?s).*(" + names + ")\\(.*");
    }

    /** Returns false if a class could not be read. */
    boolean isComplete() {
        return complete;
    }

    /** Returns the methods of a supertype or of a class that is nested in one, and none for any other class. */
    Map<String, MethodBody> methodsOf(String name) {
        if (name.startsWith("java/")) {
            return Map.of(); // the JDK may be newer than Spring's ASM
        }
        return classes.computeIfAbsent(
                name,
                absent -> supertypes.entrySet().stream()
                        .filter(outer -> name.equals(outer.getKey()) || name.startsWith(outer.getKey() + "$"))
                        .findFirst()
                        .map(outer -> read(outer.getValue(), name))
                        .orElse(Map.of()));
    }

    private Map<String, MethodBody> read(Class<?> neighbor, String name) {
        try (InputStream in = neighbor.getResourceAsStream("/" + name + ".class")) {
            return MethodBody.readAll(in);
        } catch (IOException | RuntimeException e) { // ASM reports what it does not support with unchecked exceptions
            complete = false;
            LOG.warn(
                    "cannot read the class {} ({}), so check yourself that {} does not call its own annotated methods",
                    name.replace('/', '.'),
                    e.toString(),
                    type.getName());
            return Map.of();
        }
    }

    /** Returns the method that a call on the bean runs. */
    @Nullable
    MethodBody resolve(int opcode, String owner, String signature) {
        MethodBody own = methodsOf(owner).get(signature);
        boolean virtual = opcode == Opcodes.INVOKEVIRTUAL || opcode == Opcodes.INVOKEINTERFACE;
        if (own != null && (!virtual || own.is(Opcodes.ACC_PRIVATE) || signature.startsWith("<init>"))) {
            return own;
        }
        return supertypes.keySet().stream()
                .dropWhile(name -> !virtual && !name.equals(owner))
                .map(name -> methodsOf(name).get(signature))
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
