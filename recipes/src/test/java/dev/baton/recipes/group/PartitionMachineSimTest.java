package dev.baton.recipes.group;

import static dev.baton.recipes.Seeds.SEEDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * Simulates several {@link PartitionMachine}s with random seeds. Assignments reach members at different times, claims
 * wait in queues, work finishes at random, and members learn late that their sessions have expired. A partition rejects
 * writes with stale fencing tokens.
 */
class PartitionMachineSimTest {
    @Test
    void eachPartitionHasOneOwnerPerTokenAndFinallyAnOwner() {
        int handOvers = 0;
        int losses = 0;
        int refused = 0;
        for (long seed = 0; seed < SEEDS; seed++) {
            Fleet fleet = new Fleet(seed);
            fleet.shake(250);
            fleet.settle();
            handOvers += fleet.handOvers;
            losses += fleet.losses;
            refused += fleet.refusedWrites;
        }
        assertThat(handOvers).isGreaterThan(SEEDS * 5);
        assertThat(losses).isGreaterThan(SEEDS);
        assertThat(refused)
                .as("rejected writes of members that do not know of their loss")
                .isPositive();
    }

    private record Waiter(Member member, int ticket) {}

    private record Work(String partition, int ticket, long fencingToken) {}

    private static final class Resource {
        final Deque<Waiter> queue = new ArrayDeque<>();
        long newest;
    }

    private static final class Member {
        final String name;
        PartitionMachine machine;
        final Deque<Runnable> inbox = new ArrayDeque<>();
        final SortedMap<String, Work> working = new TreeMap<>();
        final SortedMap<String, Work> ending = new TreeMap<>();
        final SortedMap<Integer, Long> tokens = new TreeMap<>();
        boolean there = true;

        /** The ids of the claims that the state machine must eventually release. */
        final SortedSet<Integer> claims = new TreeSet<>();

        Member(String name) {
            this.name = name;
        }
    }

    private static final class Fleet {
        final Random random;
        final long seed;
        final SortedMap<String, Resource> resources = new TreeMap<>();
        final List<Member> members = new ArrayList<>();
        SortedMap<String, String> assignment = new TreeMap<>();
        final SortedSet<String> partitions = new TreeSet<>();
        long zxid;
        int handOvers;
        int losses;
        int refusedWrites;

        Fleet(long seed) {
            this.seed = seed;
            this.random = new Random(seed);
            for (int i = 0; i < 5; i++) {
                partitions.add("p" + i);
                resources.put("p" + i, new Resource());
            }
            for (int i = 0; i < 3; i++) {
                Member member = new Member("m" + i);
                member.machine = new PartitionMachine(new Driver(member));
                members.add(member);
            }
            divide();
        }

        void divide() {
            SortedSet<String> ids = new TreeSet<>();
            members.stream().filter(member -> member.there).forEach(member -> ids.add(member.name));
            assignment = StickyAssignment.divide(assignment, ids, partitions);
            for (Member member : members) {
                SortedSet<String> mine = new TreeSet<>(partitions);
                SortedMap<String, String> now = assignment;
                mine.removeIf(partition -> !member.name.equals(now.get(partition)));
                member.inbox.add(() -> member.machine.assign(mine));
            }
        }

        private final class Driver implements PartitionMachine.Commands {
            private final Member member;

            Driver(Member member) {
                this.member = member;
            }

            @Override
            public void claim(String partition, int ticket) {
                member.claims.add(ticket);
                resources.get(partition).queue.add(new Waiter(member, ticket));
                grant(resources.get(partition), partition);
            }

            @Override
            public void drop(String partition, int ticket) {
                member.claims.remove(ticket);
                leave(resources.get(partition), partition, member, ticket);
            }

            @Override
            public void begin(String partition, int ticket) {
                Work work = new Work(partition, ticket, member.tokens.get(ticket));
                require(!member.working.containsKey(partition), "works twice", work);
                require(!member.ending.containsKey(partition), "begins before it has ended", work);
                member.working.put(partition, work);
                handOvers++;
            }

            @Override
            public void end(String partition, int ticket, boolean lost) {
                Work work = new Work(partition, ticket, member.tokens.get(ticket));
                require(member.working.remove(partition) != null, "ends what was not begun", work);
                member.ending.put(partition, work);
            }
        }

        private void leave(Resource resource, String partition, Member member, int ticket) {
            Waiter head = resource.queue.peek();
            resource.queue.remove(new Waiter(member, ticket));
            if (head != null && head.equals(new Waiter(member, ticket))) {
                granted.remove(partition);
                grant(resource, partition);
            }
        }

        final SortedMap<String, Waiter> granted = new TreeMap<>();

        /** Grants the claim to the first member of the queue, which learns of it later. */
        private void grant(Resource resource, String partition) {
            Waiter head = resource.queue.peek();
            if (head != null && !head.equals(granted.get(partition))) {
                granted.put(partition, head);
                head.member().tokens.put(head.ticket(), ++zxid);
                head.member().inbox.add(() -> head.member().machine.granted(partition, head.ticket()));
            }
        }

        void shake(int moves) {
            for (int i = 0; i < moves; i++) {
                Member member = members.get(random.nextInt(members.size()));
                switch (random.nextInt(12)) {
                    case 0 -> {
                        member.there = !member.there;
                        divide();
                    }
                    case 1 -> loseSession(member);
                    case 2, 3, 4 -> endSomething(member);
                    case 5, 6 -> writeAll(member);
                    default -> deliver(member);
                }
            }
        }

        private void deliver(Member member) {
            Runnable next = member.inbox.poll();
            if (next != null) {
                next.run();
            }
        }

        /** Expires a member's session. The member learns of it later, and keeps working until then. */
        private void loseSession(Member member) {
            for (var entry : resources.entrySet()) {
                for (Waiter waiter : List.copyOf(entry.getValue().queue)) {
                    if (waiter.member() == member) {
                        boolean held = waiter.equals(granted.get(entry.getKey()));
                        leave(entry.getValue(), entry.getKey(), member, waiter.ticket());
                        losses += held ? 1 : 0;
                        member.inbox.add(() -> {
                            if (held) {
                                member.machine.lost(entry.getKey(), waiter.ticket());
                            } else {
                                member.claims.remove(waiter.ticket());
                                member.machine.refused(entry.getKey(), waiter.ticket());
                            }
                        });
                    }
                }
            }
        }

        private void endSomething(Member member) {
            if (!member.ending.isEmpty()) {
                String partition = member.ending.firstKey();
                Work work = member.ending.remove(partition);
                member.machine.ended(partition, work.ticket());
            }
        }

        private void writeAll(Member member) {
            for (var works : List.of(member.working, member.ending)) {
                works.forEach((partition, work) -> {
                    Resource resource = resources.get(partition);
                    if (work.fencingToken() < resource.newest) {
                        refusedWrites++;
                        Waiter holder = granted.get(partition);
                        boolean holds = holder != null && holder.equals(new Waiter(member, work.ticket()));
                        require(!holds, "refused although it holds", work);
                    } else {
                        resource.newest = work.fencingToken();
                    }
                });
            }
        }

        void settle() {
            members.forEach(member -> member.there = true);
            divide();
            for (int calm = 0, rounds = 0; calm < 3; rounds++) {
                require(rounds < 10_000, "never comes to rest", null);
                boolean moved = false;
                for (Member member : members) {
                    moved |= !member.inbox.isEmpty() || !member.ending.isEmpty();
                    deliver(member);
                    endSomething(member);
                }
                calm = moved ? 0 : calm + 1;
            }
            for (Member member : members) {
                SortedSet<String> mine = new TreeSet<>(partitions);
                mine.removeIf(partition -> !member.name.equals(assignment.get(partition)));
                require(member.working.keySet().equals(mine), "works on " + member.working + " and not " + mine, null);
                member.working.forEach((partition, work) -> {
                    Waiter holder = granted.get(partition);
                    require(
                            holder != null && holder.equals(new Waiter(member, work.ticket())),
                            "works without a claim",
                            work);
                    require(work.fencingToken() >= resources.get(partition).newest, "old token", work);
                });
                require(order(member), "order", null);
                require(
                        member.claims.size() == member.working.size(),
                        "forgets the claims " + member.claims + " of " + member.name,
                        null);
            }
        }

        private boolean order(Member member) {
            return member.ending.isEmpty() && member.machine.isIdle() == member.working.isEmpty();
        }

        private void require(boolean condition, String what, Work work) {
            if (!condition) {
                throw new AssertionError("seed " + seed + ": " + what + " " + work);
            }
        }
    }
}
