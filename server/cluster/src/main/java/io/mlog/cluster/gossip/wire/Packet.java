package io.mlog.cluster.gossip.wire;

import java.util.List;
import java.util.Optional;

/** The content of gossip: all message types of the library, within bounds. */
public sealed interface Packet {
    /**
     * Asks whether a member is alive, or answers.
     *
     * @param issuer member to which the answer is to be forwarded, when the ping was sent on its
     *     behalf
     * @param answer empty in a question
     */
    record Ping(
            Step step,
            BootIdentity from,
            BootIdentity to,
            Optional<BootIdentity> issuer,
            Optional<Presence> answer)
            implements Packet {}

    /** The kind of a ping. */
    enum Step implements WireEnum {
        ASK(1),
        ASK_FOR_ME(2),
        ANSWER(3);

        private final int number;

        Step(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    /** Whether a ping reached the boot it was meant for, or another one at its address. */
    enum Presence implements WireEnum {
        THERE(1),
        GONE(2);

        private final int number;

        Presence(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    /**
     * The whole member list of a node, or the answer to one.
     *
     * @param isAnswer whether this is the answer, which needs no further one
     */
    record Sync(boolean isAnswer, List<MemberStatusRecord> records) implements Packet {
        static final int MOST_SIGHTINGS = 2000;

        public Sync {
            records = List.copyOf(records);
            if (records.size() > MOST_SIGHTINGS) {
                throw new IllegalArgumentException(
                        "%d members in one packet exceed the limit of %d"
                                .formatted(records.size(), MOST_SIGHTINGS));
            }
        }
    }

    /**
     * News that members pass on.
     *
     * @param origin id of the first sender
     * @param sequence its number among the news of the origin
     * @param passedOnBy id of the member that sent it here
     */
    record MembershipGossip(
            String origin, long sequence, String passedOnBy, MemberStatusRecord record)
            implements Packet {
        public MembershipGossip {
            if (sequence < 0) {
                throw new IllegalArgumentException("invalid sequence number " + sequence);
            }
        }
    }

    /** Asks a member for its description. */
    record TagsRequest(BootIdentity of) implements Packet {}

    /** A member's description, in bytes that this package does not interpret. */
    record TagsAnswer(BootIdentity of, byte[] tags) implements Packet {
        static final int MOST_BYTES = 4096;

        public TagsAnswer {
            if (tags.length > MOST_BYTES) {
                throw new IllegalArgumentException(
                        "tags of %d bytes exceed the limit of %d"
                                .formatted(tags.length, MOST_BYTES));
            }
        }
    }
}
