package io.mlog.cluster.gossip.wire;

import java.util.Arrays;
import java.util.Optional;

/**
 * The reasons for refusing another node's gossip, with a text for both sides. A refusal is sent as
 * one byte, its number.
 */
public enum Refusal {
    OTHER_VERSION(
            1,
            "the peer uses another gossip protocol version",
            "the peer uses another gossip protocol version"),
    IN_CLEAR(
            2,
            "the peer sent plaintext, but this node has a --cluster-key",
            "the peer has a --cluster-key, but this node was started without one"),
    SEALED(
            3,
            "the peer sent encrypted data, but this node has no --cluster-key",
            "the peer was started without --cluster-key, but this node has one"),
    WRONG_KEY(
            4,
            "the data cannot be decrypted with this node's --cluster-key",
            "the peer was started with a different --cluster-key"),
    OTHER_CLUSTER(5, "the peer belongs to another cluster", "the peer belongs to another cluster"),
    OURSELVES(6, "the sender is this node itself", "the address is this node itself"),
    MALFORMED(7, "the message is malformed", "the peer reports a malformed message"),
    NOT_GOSSIP(
            8,
            "the data is not mlog gossip",
            "the peer does not recognize the data as mlog gossip");

    private final int number;
    private final String here;
    private final String there;

    Refusal(int number, String here, String there) {
        this.number = number;
        this.here = here;
        this.there = there;
    }

    /** The byte that is sent for this refusal. */
    int number() {
        return number;
    }

    /** Log text of the refusing node: "refused gossip from X: …". */
    public String here() {
        return here;
    }

    /** Log text of the refused node: "X refuses our gossip: …". */
    public String there() {
        return there;
    }

    static Optional<Refusal> of(int number) {
        return Arrays.stream(values()).filter(refusal -> refusal.number == number).findFirst();
    }
}
