package dev.baton.spring.intercept;

import dev.baton.spring.intercept.MethodBody.Call;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The methods of a bean that may lead to a call of an annotated one, judged only by the names that they mention. Most
 * methods do not, so their values and locks need not be traced.
 */
final class Relevance {
    private final BeanCode code;
    private final Set<String> signatures;
    private final Set<MethodBody> methods = new HashSet<>();

    Relevance(BeanCode code, Set<String> annotated) {
        this.code = code;
        this.signatures = new HashSet<>(annotated);
        List<MethodBody> all = new ArrayList<>(code.methods().toList());
        Set<String> owners = new HashSet<>();
        for (int i = 0; i < all.size(); i++) {
            all.get(i).calls().stream()
                    .filter(call -> owners.add(call.owner()))
                    .forEach(call ->
                            all.addAll(code.membersOf(call.owner()).methods().values()));
        }
        for (int known = -1; known < methods.size(); ) {
            known = methods.size();
            for (MethodBody method : all) {
                if (!methods.contains(method) && method.calls().stream().anyMatch(this::includes)) {
                    methods.add(method);
                    signatures.add(method.signature());
                }
            }
        }
    }

    boolean isEmpty() {
        return methods.isEmpty();
    }

    boolean includes(MethodBody method) {
        return methods.contains(method);
    }

    /** Returns the relevant methods of nested classes that a virtual call can run. */
    List<MethodBody> implementationsOf(Call call) {
        return methods.stream()
                .filter(method -> method.signature().equals(call.signature())
                        && code.isNested(method.owner().getName().replace('.', '/'))
                        && code.load(call.owner()).isAssignableFrom(method.owner()))
                .toList();
    }

    /** A constructor stands for all methods of its class. */
    boolean includes(Call call) {
        return call.isConstructor()
                ? code.membersOf(call.owner()).methods().values().stream().anyMatch(methods::contains)
                : signatures.contains(call.signature());
    }
}
