package dev.baton.spring.intercept;

import dev.baton.spring.intercept.MethodBody.Call;
import java.lang.constant.ClassDesc;
import java.util.Set;
import java.util.regex.Pattern;

/** What is known about the methods of the JDK and of libraries that a bean calls. Their code is not read. */
final class OtherCode {
    private static final Pattern RETURNS_OPERAND = Pattern.compile(
            "java/lang/(Long|Integer|Short|Byte)\\.(valueOf\\([JISB]\\)|longValue)|java/lang/Integer\\.intValue"
                    + "|java/lang/Number\\.longValue|java/util/Objects\\.requireNonNull\\("
                    + "|kotlin/(jvm/internal/Intrinsics\\.check|coroutines/jvm/internal/(SpillingKt|Boxing.box(Long|Int)))");
    private static final Pattern RUNS_TASKS = Pattern.compile(
            "java\\.lang\\.Thread(\\$Builder)?|java\\.util\\.Timer|java\\.util\\.concurrent\\.(Executor|ThreadFactory"
                    + "|CompletionService|ForkJoinTask|StructuredTaskScope)|org\\.springframework\\.scheduling\\.TaskScheduler"
                    + "|reactor\\.core\\.scheduler\\.Scheduler|kotlin\\.concurrent\\.(Threads|Timers)Kt");
    private static final Pattern STARTS_TASK = Pattern.compile(
            "^java/util/concurrent/Complet.*Async\\(|\\.subscribe(With)?\\(|^kotlinx/coroutines/.*\\.launch(In)?[$(]"
                    + "|\\(.*Ljava/util/concurrent/Executor(Service)?;.*\\)");
    private static final Pattern COMPLETES_LATER = Pattern.compile(
            "^java/util/concurrent/Complet(ableFuture|ionStage)\\.|\\.toFuture\\(|^kotlinx/coroutines/.*\\.async[$(]");
    private static final Pattern AWAITS =
            Pattern.compile("Future\\.(join|get)\\(|^(reactor|io/reactivex|kotlinx)/.*\\.(block|await)");
    private static final Pattern IS_TASK =
            Pattern.compile("java\\.lang\\.Runnable|java\\.util\\.(concurrent\\.Callable|function\\.Supplier)"
                    + "|org\\.reactivestreams\\.Publisher|kotlinx\\.coroutines\\.flow\\.Flow");
    private static final Pattern STORES = Pattern.compile("add|put|offer|push|set|compute|merge");
    private static final Set<String> DEFAULTS = Set.of("orElse", "requireNonNullElse", "getOrDefault");

    private final BeanCode code;

    OtherCode(BeanCode code) {
        this.code = code;
    }

    /** Returns whether a call only boxes, unboxes or checks its first operand. */
    static boolean returnsOperand(Call call) {
        return RETURNS_OPERAND.matcher(call.toString()).lookingAt();
    }

    /** Returns whether a call waits for a future or a publisher. */
    static boolean awaits(Call call) {
        return AWAITS.matcher(call.toString()).find();
    }

    /** Returns whether a call hands its tasks to a thread, an executor or a subscription. */
    boolean startsTasks(Call call) {
        return STARTS_TASK.matcher(call.toString()).find() || is(call.owner(), RUNS_TASKS);
    }

    /** Returns whether a call's tasks are part of a future, so that they run before that completes. */
    static boolean completesLater(Call call) {
        return COMPLETES_LATER.matcher(call.toString()).find();
    }

    /** Returns whether a call returns its last argument if it has nothing else. */
    static boolean mayReturnArgument(Call call) {
        return call.owner().startsWith("java/util/") && DEFAULTS.contains(call.name());
    }

    /** Returns whether a call adds its arguments to its receiver. */
    static boolean stores(Call call) {
        return !call.isStatic() && STORES.matcher(call.name()).lookingAt();
    }

    /** Returns whether a call may keep a task for later: as an element, or inside a task or a publisher that it makes. */
    boolean keeps(Call call, int operand) {
        return typeOf(call, operand).equals("java/lang/Object") || makesTask(call);
    }

    /** Returns whether a call runs or replaces the tasks inside an operand, so that its result does not have them. */
    boolean usesUp(Call call, int operand) {
        return (is(typeOf(call, operand), IS_TASK) || call.name().matches("(map|flatMap).*")) && !makesTask(call);
    }

    private boolean makesTask(Call call) {
        return is(
                call.isConstructor() ? call.owner() : internalNameOf(call.type().returnType()), IS_TASK);
    }

    private static String typeOf(Call call, int operand) {
        int parameter = operand - (call.isStatic() ? 0 : 1);
        return parameter < 0 ? call.owner() : internalNameOf(call.type().parameterType(parameter));
    }

    private static String internalNameOf(ClassDesc type) {
        return type.descriptorString().replaceAll("^\\[*L|;$", "");
    }

    private boolean is(String type, Pattern supertype) {
        return BeanCode.supertypesOf(code.load(type)).stream()
                .anyMatch(candidate -> supertype.matcher(candidate.getName()).matches());
    }
}
