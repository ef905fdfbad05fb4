package dev.baton.spring.intercept;

import java.util.List;
import java.util.Random;

/**
 * The source of a random bean, whose method {@code work(1, 2, flag)} calls a locked method once, in a roundabout way.
 * In the templates, {@code BODY} is the next layer, {@code KEY} is {@code a} or {@code b}, and {@code $} makes a name unique.
 */
final class GeneratedBean {
    /** The annotation of {@code work}, and the name and the keys with which the proxy would lock it. */
    record Entry(String annotation, String name, List<Integer> keys) {}

    private static final List<Entry> ENTRIES = List.of(
            new Entry("", "none", List.of()),
            new Entry("@ClusterLock(name = \"account\", key = \"#p0\")", "account", List.of(1)),
            new Entry("@ClusterLock(name = \"account\", key = \"#p1\")", "account", List.of(2)),
            new Entry("@ClusterLock(name = \"account\", keys = {\"#p0\", \"#p1\"})", "account", List.of(1, 2)),
            new Entry("@ClusterLock(name = \"account\", keys = {\"#p1\", \"#p0\"})", "account", List.of(1, 2)),
            new Entry("@ClusterLock(name = \"customer\", key = \"#p0\")", "customer", List.of(1)));

    private static final List<String> LAYERS = """
            long[] n$ = {a, b}; double d$ = n$[0]++ + (n$[1] <<= 2) + (total += a) + -(float) b; if (d$ > -99) { BODY }
            switch ((int) a) { case 1, 2, 3 -> { BODY } case 900 -> total = new int[2][3].length; default -> {} }
            switch ((Object) ("x" + a)) { case Long n$ -> total++; case String s$ when s$.isEmpty() -> {} default -> { BODY } }
            try { Integer.parseInt("x" + a); } catch (NumberFormatException e$) { BODY }
            try { total += flag ? a : b; } finally { BODY }
            synchronized (new Object()) { for (int i$ = 0; i$ < 2; i$++) { BODY } }
            List.of(1).forEach(x$ -> { BODY });
            Optional.of(a).map(x$ -> { BODY return x$; });
            Runnable r$ = () -> { BODY }; r$.run();
            ((Runnable) new Runnable() { public void run() { BODY } }).run();
            class Step$ { void go() { BODY } } new Step$().go();
            List.of(1).forEach(new Consumer<Integer>() { public void accept(Integer x$) { BODY } });
            Optional.of(a).<Runnable>map(x$ -> () -> { BODY }).get().run();
            Runnable[] all$ = new Runnable[1]; all$[0] = () -> { BODY }; all$[0].run();
            twice(() -> { BODY });
            Mono.fromRunnable(() -> { BODY }).block();
            CompletableFuture.completedFuture(1).thenRun(() -> { BODY }).join();
            locks.run("account", KEY, () -> { BODY });
            locks.run("customer", KEY, () -> { BODY });
            locks.run("account", () -> { BODY });
            locks.call("account", LockTemplate.keys(a, b), () -> { BODY return a; });
            locks.tryRun("account", KEY, new Runnable() { public void run() { BODY } });
            withAccount(KEY, () -> { BODY });
            Runnable r$ = () -> { BODY }; withAccount(KEY, r$); r$.run();
            await(Thread.startVirtualThread(() -> { BODY }));
            await(Thread.ofPlatform().start(() -> { BODY }));
            Thread t$ = new Thread() { public void run() { BODY } }; t$.start(); await(t$);
            CompletableFuture.runAsync(() -> { BODY }, pool).join();
            var f$ = new FutureTask<>(() -> { BODY return 1; }); pool.execute(f$); await(f$);
            var l$ = new ArrayList<Runnable>(); l$.add(() -> { BODY }); for (Runnable r$ : l$) await(pool.submit(r$));
            Stream.of(1).<Runnable>map(x$ -> () -> { BODY }).map(pool::submit).toList().forEach(Base::await);
            inBackground(() -> { BODY });
            var f$ = new CompletableFuture<>(); Mono.fromRunnable(() -> { BODY }).subscribeOn(scheduler).subscribe(null, null, () -> f$.complete(1)); await(f$);
            HELPER(a, b, flag);
            HELPER(b, a, flag);
            HELPER(a, a + 100, flag);
            HELPER(KEY, KEY, !flag);
            """.lines().toList();

    private static final List<String> RECEIVERS = """
            CALL;
            SELF.CALL;
            SELF.super.CALL;
            Object o$ = SELF; ((Base) o$).CALL;
            me.CALL;
            me().CALL;
            fluent(a).fluent(b).CALL;
            same(SELF).CALL;
            (flag ? proxy : SELF).CALL;
            Base x$ = proxy, y$ = proxy; for (int i$ = 0; i$ < 3; i$++) { x$.CALL; x$ = y$; y$ = fluent(a); }
            Base[] all$ = {SELF}; all$[0].CALL;
            Consumer<Base> c$ = x$ -> x$.CALL; c$.accept(SELF);
            proxy.CALL;
            same(proxy).CALL;
            proxy.fluent(a).CALL;
            Consumer<Base> c$ = x$ -> x$.CALL; c$.accept(proxy);
            """.lines().toList();

    private static final List<String> CALLS = List.of(
            "deposit(KEY)",
            "deposit(KEY)",
            "deposit(KEY + 1000)",
            "depositBoxed(KEY)",
            "depositBoxed(KEY * 1000)",
            "depositAmount(a / 2.0, KEY)");

    /** What the beans inherit. Its locked methods count the calls that come without the lock. */
    static final String BASE = """
            public class Base {
                public static final AtomicInteger calls = new AtomicInteger(), misses = new AtomicInteger();
                static final LockTemplate locks = RecordedLocks.TEMPLATE;
                static final ExecutorService pool = Executors.newVirtualThreadPerTaskExecutor();
                static final Scheduler scheduler = Schedulers.fromExecutor(pool);
                static final Base proxy = new Proxy();
                final Base me = this;
                long total;

                @ClusterLock(name = "account", key = "#p0") public void deposit(long id) { note(id); }
                @ClusterLock(name = "account", key = "#p0") public void depositBoxed(Long id) { note(id); }
                @ClusterLock(name = "account", key = "#p1") public void depositAmount(double amount, long id) { note(id); }

                static void note(long id) { calls.incrementAndGet(); if (!RecordedLocks.isHeld("account:" + id)) misses.incrementAndGet(); }
                static void await(Thread thread) { try { thread.join(); } catch (Exception e) { throw new AssertionError(e); } }
                static void await(Future<?> task) { try { task.get(); } catch (Exception e) { throw new AssertionError(e); } }
                static Base same(Base base) { return base; }
                Base me() { return me; }
                Base fluent(long id) { return this; }
                void twice(Runnable work) { work.run(); work.run(); }
                void withAccount(long id, Runnable work) { locks.run("account", id, work); }
                void inBackground(Runnable work) { await(pool.submit(work)); }
            }

            class Proxy extends Base {
                public void deposit(long id) { locks.run("account", id, () -> note(id)); }
                public void depositBoxed(Long id) { deposit(id); }
                public void depositAmount(double amount, long id) { deposit(id); }
            }
            """;

    static final String IMPORTS = """
            import module java.base;
            import dev.baton.spring.annotation.ClusterLock;
            import dev.baton.spring.lock.*;
            import reactor.core.publisher.Mono;
            import reactor.core.scheduler.*;
            """;

    final String name;
    final Entry entry;
    final String source;

    private final Random random;
    private final StringBuilder helpers = new StringBuilder();

    GeneratedBean(int seed) {
        random = new Random(new Random(seed).nextLong());
        name = "Bean" + seed;
        entry = pick(ENTRIES);
        String body = layers(random.nextInt(4));
        source = "public class %s extends Base {\n%s\npublic void work(long a, long b, boolean flag) {\n%s\n}\n%s}\n"
                .formatted(name, entry.annotation(), body, helpers);
    }

    private String layers(int depth) {
        String text = (depth == 0 ? pick(RECEIVERS).replace("CALL", pick(CALLS)) : pick(LAYERS))
                .replace("SELF.super", name + ".super")
                .replace("SELF", name + ".this")
                .replace("$", "_" + depth)
                .replace("KEY", random.nextBoolean() ? "a" : "b");
        if (text.contains("HELPER")) {
            String body = layers(depth - 1);
            helpers.append("private void helper%d(long a, long b, boolean flag) {\n%s\n}\n".formatted(depth, body));
            return text.replace("HELPER", "helper" + depth);
        }
        return depth == 0 ? text : text.replace("BODY", "\n" + layers(depth - 1) + "\n");
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
