package dev.baton.spring.intercept;

import dev.baton.client.internal.SafeLogger;
import dev.baton.spring.intercept.MethodBody.Call;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.reflect.AccessFlag;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;

/** The bytecode of a bean's class, its supertypes and their nested classes, which is read on demand. */
final class BeanCode {
    private static final SafeLogger LOG = SafeLogger.of(BeanCode.class);
    private static final String INJECTION = "Autowired|Inject|Resource";
    private static final Members NONE = new Members(Map.of(), Map.of());

    private final Class<?> type;
    private final List<Class<?>> supertypes;
    private final Map<String, Class<?>> classes = new HashMap<>();
    private final Map<Class<?>, Members> declared = new HashMap<>();
    private final Map<String, Members> inherited = new HashMap<>();
    private final Members ofBean;
    private final Set<FieldModel> beanFields = new HashSet<>();

    /** Methods by signature, and fields by name. */
    record Members(Map<String, MethodBody> methods, Map<String, FieldModel> fields) {}

    BeanCode(Class<?> type) {
        this.type = type;
        this.supertypes = supertypesOf(type);
        this.ofBean = collect(type);
    }

    /** Returns a class and its supertypes, in the order in which they override each other. */
    static List<Class<?>> supertypesOf(Class<?> type) {
        SequencedSet<Class<?>> all = new LinkedHashSet<>();
        Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass).forEach(all::add);
        ClassUtils.getAllInterfacesForClassAsSet(type).forEach(added -> addInterface(all, added));
        return List.copyOf(all);
    }

    private static void addInterface(SequencedSet<Class<?>> all, Class<?> added) {
        all.addLast(added); // this moves an interface behind all those that extend it
        List.of(added.getInterfaces()).forEach(parent -> addInterface(all, parent));
    }

    /** Returns the class with an internal name, or {@code Object} if it belongs to an optional library that is absent. */
    Class<?> load(String name) {
        return classes.computeIfAbsent(name, _ -> {
            try {
                return Class.forName(name.replace('/', '.'), false, type.getClassLoader());
            } catch (ClassNotFoundException | LinkageError _) {
                return Object.class;
            }
        });
    }

    /** Returns the methods of the bean's class and of its supertypes, except for those that are overridden. */
    Stream<MethodBody> methods() {
        return supertypes.stream()
                .flatMap(supertype -> declaredIn(supertype).methods().values().stream())
                .filter(method -> method.is(AccessFlag.PRIVATE)
                        || method.name().equals("<init>")
                        || method == ofBean.methods().get(method.signature()));
    }

    /** Returns the fields that have been found to hold the bean, for the caller to add to. */
    Set<FieldModel> beanFields() {
        return beanFields;
    }

    /** Returns whether Spring overwrites a field's initial value, directly or through a setter. */
    boolean isInjected(FieldModel field) {
        String name = field.fieldName().stringValue();
        return MethodBody.hasAnnotation(field, INJECTION)
                || methods().anyMatch(setter -> setter.hasAnnotation(INJECTION) && setter.parameterStoredIn(name) > 0);
    }

    /** Returns what a class declares or inherits, as far as that is the bean's code. */
    Members membersOf(String name) {
        return inherited.computeIfAbsent(name, _ -> isOwn(name.replace('/', '.')) ? collect(load(name)) : NONE);
    }

    private Members collect(Class<?> owner) {
        Members all = new Members(new LinkedHashMap<>(), new HashMap<>());
        for (Class<?> supertype : supertypesOf(owner)) {
            declaredIn(supertype).methods().forEach(all.methods()::putIfAbsent);
            declaredIn(supertype).fields().forEach(all.fields()::putIfAbsent);
        }
        return all;
    }

    /** Returns the method that a call runs whatever its receiver is, or null if that depends on the receiver. */
    @Nullable
    MethodBody resolve(Call call) {
        MethodBody method = membersOf(call.owner()).methods().get(call.signature());
        return method == null || (call.isVirtual() && !method.is(AccessFlag.PRIVATE)) ? null : method;
    }

    /** Returns the method that a call runs on the bean. */
    @Nullable
    MethodBody resolveOnBean(Call call) {
        MethodBody fixed = resolve(call);
        return fixed != null || !call.isVirtual() ? fixed : ofBean.methods().get(call.signature());
    }

    /** Returns whether a class is nested in the bean's class or in a supertype, without being one of them. */
    boolean isNested(String name) {
        return isOwn(name.replace('/', '.')) && !supertypes.contains(load(name));
    }

    private boolean isOwn(String name) {
        return !name.startsWith("java.")
                && supertypes.stream().anyMatch(outer -> (name + "$").startsWith(outer.getName() + "$"))
                && !name.matches(".*\\$(\\$SpringCGLIB|MockitoMock)\\$.*"); // these have no class file
    }

    private Members declaredIn(Class<?> owner) {
        return declared.computeIfAbsent(owner, _ -> isOwn(owner.getName()) ? read(owner) : NONE);
    }

    private Members read(Class<?> owner) {
        // A continuation only resumes its Kotlin suspend function, which is not a new call.
        if (String.valueOf(owner.getSuperclass()).endsWith(" kotlin.coroutines.jvm.internal.ContinuationImpl")) {
            return NONE;
        }
        try (InputStream in = owner.getResourceAsStream(ClassUtils.getClassFileName(owner))) {
            ClassModel model = ClassFile.of()
                    .parse(Objects.requireNonNull(in, "no class file").readAllBytes());
            Members members = new Members(new LinkedHashMap<>(), new HashMap<>());
            model.fields()
                    .forEach(field -> members.fields().put(field.fieldName().stringValue(), field));
            for (MethodModel method : model.methods()) {
                method.findAttribute(Attributes.code())
                        .map(code -> new MethodBody(owner, method, code))
                        .filter(body -> !onlyPublishes(body))
                        .ifPresent(body -> members.methods().put(body.signature(), body));
            }
            return members;
        } catch (IOException | RuntimeException e) { // the parser reports a malformed file with unchecked exceptions
            LOG.warn(
                    "cannot read the class {} ({}), so check yourself that {} does not call its own annotated methods",
                    owner.getName(),
                    e.toString(),
                    type.getName());
            return NONE;
        }
    }

    /** Returns whether a method is a bridge that only makes an inherited method public. */
    private static boolean onlyPublishes(MethodBody method) {
        return method.is(AccessFlag.BRIDGE)
                && method.calls().stream().anyMatch(call -> call.signature().equals(method.signature()));
    }
}
