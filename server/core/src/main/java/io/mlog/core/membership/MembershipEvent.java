package io.mlog.core.membership;

/** A change of the known nodes; see {@link MemberTable} for which boot of a node counts. */
public sealed interface MembershipEvent {
    /** The member the event is about, in its present or last known state. */
    Member member();

    /** A node appeared. */
    record Joined(Member member) implements MembershipEvent {}

    /**
     * A known node changed its description, or another boot of it counts now: then epoch, addresses
     * and directory may differ.
     */
    record Updated(Member before, Member after) implements MembershipEvent {
        @Override
        public Member member() {
            return after;
        }
    }

    /**
     * A connection to a known node broke: a reason to check at once whether the node is alive.
     * Comes long before {@link Failed} when a process was killed, and also for no reason.
     */
    record Suspected(Member member) implements MembershipEvent {}

    /** A node said goodbye; its last state tells whether it leaves for good. */
    record Left(Member member) implements MembershipEvent {}

    /** A node no longer answers any other node: dead, paused or cut off. It may come back. */
    record Failed(Member member) implements MembershipEvent {}
}
