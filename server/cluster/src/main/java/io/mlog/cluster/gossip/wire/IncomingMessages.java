package io.mlog.cluster.gossip.wire;

import io.mlog.cluster.net.AesGcmSealing;
import io.mlog.cluster.net.AesGcmSealing.Purpose;
import io.mlog.cluster.net.FrameCipher;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.List;

/**
 * The messages of one connection: unsealed, decoded, and checked to be of this cluster. Used only
 * by the thread that reads the connection.
 */
final class IncomingMessages {
    private final GossipListener.Context context;
    private final boolean encrypted;

    /** The ciphers that may have sealed the first frame; afterwards only the one that has. */
    private List<FrameCipher> sealings;

    /**
     * @throws RefusedException when the handshakes do not match
     */
    IncomingMessages(Handshake ours, Handshake theirs, GossipListener.Context context)
            throws RefusedException {
        this.context = context;
        this.encrypted = theirs.sealed();
        if (context.isOurs(theirs.random())) {
            throw new RefusedException(Refusal.OURSELVES, "");
        }
        if (theirs.sealed() && !ours.sealed()) {
            throw new RefusedException(Refusal.SEALED, "");
        }
        if (!theirs.sealed() && !context.settings().sealing().allowsClear()) {
            throw new RefusedException(Refusal.IN_CLEAR, "");
        }
        sealings = theirs.sealed() ? sealings(ours, theirs) : List.of(FrameCipher.NONE);
    }

    /**
     * The message in the next frame.
     *
     * @throws RefusedException when this node refuses the message
     */
    GossipMessage next(byte[] frame) throws RefusedException {
        byte[] opened = open(frame);
        GossipMessage message;
        try {
            message = GossipMessageCodec.decode(opened);
        } catch (IOException e) {
            throw new RefusedException(Refusal.MALFORMED, String.valueOf(e.getMessage()));
        }
        String cluster = context.clusterId();
        if (!cluster.isEmpty()
                && !message.clusterId().isEmpty()
                && !message.clusterId().equals(cluster)) {
            if (encrypted || !context.settings().sealing().hasKey()) {
                context.otherCluster(message, encrypted);
            }
            throw new RefusedException(
                    Refusal.OTHER_CLUSTER,
                    "%s, but this node belongs to %s".formatted(message.clusterId(), cluster));
        }
        return message;
    }

    private byte[] open(byte[] frame) throws RefusedException {
        for (FrameCipher sealing : sealings) {
            try {
                byte[] message = sealing.open(frame);
                sealings = List.of(sealing);
                return message;
            } catch (GeneralSecurityException e) {
                // The next key may fit.
            }
        }
        throw new RefusedException(Refusal.WRONG_KEY, "");
    }

    private List<FrameCipher> sealings(Handshake ours, Handshake theirs) {
        return context.settings().sealing().keys().stream()
                .map(key -> AesGcmSealing.of(Purpose.GOSSIP, key, theirs.random(), ours.random()))
                .toList();
    }
}
