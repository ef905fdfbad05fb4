package dev.baton.conformance.architecture;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The classes that one member uses during an action, and the forms that a write takes there. Thread-safe.
 *
 * <p>A member <b>uses</b> a class if it runs a method or constructor of that class, or of a class nested in it.
 *
 * <p>A <b>form</b> is an object that the member makes during the write, and that holds the written data. It is of one
 * of Baton's classes, or a lambda. It holds the data if its fields lead to them at any time. The path may cross arrays,
 * buffers and collections of the JDK, and other objects of this write. It may not cross older objects, such as a
 * connection or the tree. Each object counts, so a class can count twice.
 *
 * <p>Arrays, buffers and collections are no forms themselves. Neither are the cursors with which codecs read and write
 * bytes. Their buffers also contain earlier messages, so a cursor for an ACK would count.
 *
 * <p>This class is public, since the classes of {@link RecordingClassLoader} call it.
 */
public final class Recording {
    /** Receives the reports of a thread. The threads of a member inherit it from the thread that starts the member. */
    static final InheritableThreadLocal<Recording> OF_THREAD = new InheritableThreadLocal<>();

    private static final Set<String> CURSORS = Set.of("WireReader", "WireWriter", "QuorumFrames.Walk");

    private record Made(Object object, String name, Thread maker) {}

    private final Set<String> classes = new TreeSet<>();
    private final List<Made> made = new ArrayList<>();
    private final Set<Object> young = identitySet();
    private final Set<Object> forms = identitySet();
    private @Nullable String data;

    /** Notes that a method of a class begins. Looks for the data again, since fields can change after a constructor. */
    public static void entered(String type) {
        Recording recording = OF_THREAD.get();
        if (recording != null) {
            synchronized (recording) {
                recording.classes.add(type);
                recording.findForms();
            }
        }
    }

    /** Notes a new object. */
    public static void made(Object object, String name) {
        Recording recording = OF_THREAD.get();
        if (recording != null) {
            synchronized (recording) {
                if (recording.data != null && !CURSORS.contains(name) && recording.young.add(object)) {
                    recording.made.add(new Made(object, name, Thread.currentThread()));
                    recording.findForms();
                }
            }
        }
    }

    /** Forgets all reports. @param data the data of the next write, or null to record only classes */
    synchronized void restart(@Nullable String data) {
        this.data = data;
        classes.clear();
        made.clear();
        young.clear();
        forms.clear();
    }

    /** Returns the simple names of the used classes. */
    synchronized Set<String> classes() {
        return new TreeSet<>(classes);
    }

    /** Returns the names of the forms, in the order of their creation. */
    synchronized List<String> forms() {
        return made.stream()
                .filter(each -> forms.contains(each.object()))
                .map(Made::name)
                .toList();
    }

    /** Inspects only the objects of this thread, since other threads may be changing theirs. */
    private void findForms() {
        for (Made each : made) {
            Object object = each.object();
            if (each.maker() == Thread.currentThread() && !forms.contains(object) && holdsData(object, identitySet())) {
                forms.add(object);
            }
        }
    }

    private boolean holdsData(@Nullable Object object, Set<Object> seen) {
        if (object == null || !seen.add(object)) {
            return false;
        }
        if (object instanceof byte[] bytes) {
            return new String(bytes, ISO_8859_1).contains(data);
        }
        if (object instanceof ByteBuffer buffer) {
            return ISO_8859_1.decode(buffer.duplicate()).toString().contains(data);
        }
        return partsOf(object).stream().anyMatch(part -> holdsData(part, seen));
    }

    private List<?> partsOf(Object object) {
        if (young.contains(object)) {
            return fieldsOf(object);
        } else if (object instanceof Object[] array) {
            return Arrays.asList(array);
        } else if (object.getClass().getClassLoader() != null) {
            return List.of(); // An older object, or an object of a library.
        } else if (object instanceof Collection<?> collection) {
            return new ArrayList<>(collection);
        } else if (object instanceof Map<?, ?> map) {
            return new ArrayList<>(map.values());
        }
        return object instanceof Optional<?> optional ? optional.stream().toList() : List.of();
    }

    private static List<Object> fieldsOf(Object object) {
        List<Object> values = new ArrayList<>();
        for (Class<?> type = object.getClass(); type.getClassLoader() != null; type = type.getSuperclass()) {
            for (Field field : type.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()) {
                    field.setAccessible(true);
                    try {
                        values.add(field.get(object));
                    } catch (IllegalAccessException e) {
                        throw new IllegalStateException("cannot read " + field, e);
                    }
                }
            }
        }
        return values;
    }

    private static Set<Object> identitySet() {
        return Collections.newSetFromMap(new IdentityHashMap<>());
    }
}
