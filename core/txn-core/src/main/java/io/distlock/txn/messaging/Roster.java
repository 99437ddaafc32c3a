package io.distlock.txn.messaging;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/** The instances of a service, and the slots that each one delivers. It is stored as one line per member. Immutable. */
record Roster(List<Member> members) {

    static final Duration LEASE = Duration.ofSeconds(8);

    /** How long a member whose lease has expired is expected to resume. */
    static final Duration MEMORY = Duration.ofMinutes(5);

    private static final String LIVE = "live";
    private static final String LOST = "lost";
    private static final String STANDBY = "standby";

    /**
     * One term of an instance, which gets a new id after losing its lease.
     *
     * @param slots one bit for each; those of a lost member are free
     * @param untilMillis the end of the lease, by the database's clock
     * @param isStandby whether it leaves all slots to the others, because it cannot deliver to a destination
     */
    record Member(String id, boolean isLive, int slots, long untilMillis, boolean isStandby) {}

    static Roster parse(String text) {
        return new Roster(text.lines()
                .map(line -> line.split(" ", -1))
                .map(parts -> new Member(
                        parts[1],
                        parts[0].equals(LIVE),
                        Integer.parseUnsignedInt(parts[2], 2),
                        Long.parseLong(parts[3]),
                        parts.length > 4 && parts[4].equals(STANDBY)))
                .toList());
    }

    /** Returns what the stored text contains as long as no other instance can have taken the member's slots. */
    static String evidenceOf(String id) {
        return LIVE + " " + id + " ";
    }

    String text() {
        return members.stream()
                .map(member -> "%s %s %s %s%s\n"
                        .formatted(
                                member.isLive() ? LIVE : LOST,
                                member.id(),
                                Integer.toBinaryString(member.slots()),
                                member.untilMillis(),
                                member.isStandby() ? " " + STANDBY : ""))
                .collect(Collectors.joining());
    }

    /** Marks the members whose leases have expired, and forgets those that have been lost for long. */
    Roster at(long nowMillis) {
        return new Roster(members.stream()
                .filter(member -> member.isLive() || nowMillis - member.untilMillis() < MEMORY.toMillis())
                .map(member -> new Member(
                        member.id(),
                        member.isLive() && nowMillis < member.untilMillis(),
                        member.slots(),
                        member.untilMillis(),
                        member.isStandby()))
                .toList());
    }

    Roster without(String id) {
        return new Roster(
                members.stream().filter(member -> !member.id().equals(id)).toList());
    }

    Roster with(Member member) {
        List<Member> extended = new ArrayList<>(members);
        extended.add(member);
        return new Roster(extended);
    }

    List<Member> live() {
        return members.stream().filter(Member::isLive).toList();
    }

    List<Member> lost() {
        return members.stream().filter(member -> !member.isLive()).toList();
    }

    /** The number of live members that take slots. */
    int activeCount() {
        return (int) live().stream().filter(member -> !member.isStandby()).count();
    }

    int freeSlots() {
        return ~live().stream().mapToInt(Member::slots).reduce(0, (one, other) -> one | other);
    }
}
