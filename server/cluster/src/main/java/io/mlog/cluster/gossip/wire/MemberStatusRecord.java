package io.mlog.cluster.gossip.wire;

/**
 * The status of a member as one node sees it.
 *
 * @param incarnation rises each time the member refutes a suspicion; a higher one wins
 */
public record MemberStatusRecord(BootIdentity boot, Status status, int incarnation) {
    /** Higher than any member gets, and low enough that adding one does not overflow. */
    private static final int MOST_INCARNATIONS = 1 << 30;

    public MemberStatusRecord {
        if (incarnation < 0 || incarnation > MOST_INCARNATIONS) {
            throw new IllegalArgumentException(
                    "incarnation %d is outside the range 0 to %d"
                            .formatted(incarnation, MOST_INCARNATIONS));
        }
    }

    /** The believed status; named as in the library, numbered as on the wire. */
    public enum Status implements WireEnum {
        ALIVE(1),
        SUSPECT(2),
        LEAVING(3),
        DEAD(4);

        private final int number;

        Status(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }
}
