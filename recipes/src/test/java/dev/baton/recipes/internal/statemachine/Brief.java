package dev.baton.recipes.internal.statemachine;

import java.util.List;

/**
 * Encodes the parts of a {@link ContentionWorld} as short strings, so that the search can recognize states that it has
 * already visited.
 */
final class Brief {
    private Brief() {}

    /**
     * Appends a short form of a znode name: its sequence number, which is unique in the model, or the last digit of its
     * id if it has no number.
     */
    static StringBuilder add(String name, StringBuilder out) {
        if (name == null) {
            return out.append('-');
        }
        int end = name.length();
        if (QueuePosition.sequenceOf(name) == QueuePosition.NO_SEQUENCE) {
            return name.length() < 40
                    ? out.append('x').append(name)
                    : out.append('p').append(name, 37, 39);
        }
        return out.append(name.startsWith("_c_d-") ? 'd' : 'n').append(name, end - 2, end);
    }

    static void add(Object value, StringBuilder out) {
        if (value instanceof String name) {
            add(name, out);
        } else if (value instanceof List<?> list) {
            out.append('[');
            list.forEach(item -> add(item, out));
            out.append(']');
        } else if (value instanceof ContentionOutput.CreateNode create) {
            add(create.prefix(), out.append('C').append(create.ticket()));
        } else if (value instanceof ContentionOutput.ListChildren list) {
            out.append('L').append(list.ticket()).append(list.sync());
        } else if (value instanceof ContentionOutput.WatchNode watch) {
            add(watch.name(), out.append('W').append(watch.ticket()).append(watch.sync()));
        } else if (value instanceof ContentionOutput.RemoveNode remove) {
            add(remove.name(), out.append('R').append(remove.ticket()));
        } else if (value instanceof ContentionOutput.WatchChildren watch) {
            out.append('V').append(watch.ticket());
        } else if (value instanceof ContentionInput.Created created) {
            add(created.name(), out.append('c').append(created.ticket()));
        } else if (value instanceof ContentionInput.Listed listed) {
            add(listed.names(), out.append('l').append(listed.ticket()));
        } else if (value instanceof ContentionInput.NodeSeen seen) {
            out.append('s')
                    .append(seen.ticket())
                    .append(',')
                    .append(seen.czxid())
                    .append(seen.revoked() ? 'r' : '-');
        } else if (value instanceof AdmissionRule.Decision.Await await) {
            add(await.name(), out.append('a').append(await.last()));
            add(await.secondPredecessor(), out);
        } else if (value instanceof AdmissionRule.Decision.AwaitChange) {
            out.append("a*");
        } else if (value instanceof OwnNode own) {
            add(own.name(), out)
                    .append('g')
                    .append(own.generation())
                    .append('z')
                    .append(own.czxid())
                    .append('o')
                    .append(own.owner());
        } else if (value instanceof Boolean flag) {
            out.append(flag ? 't' : 'f');
        } else {
            out.append(value).append(',');
        }
    }
}
