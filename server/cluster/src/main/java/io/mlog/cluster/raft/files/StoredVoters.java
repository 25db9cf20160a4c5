package io.mlog.cluster.raft.files;

import io.mlog.model.PeerId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;

/**
 * The voters, as last applied on this node.
 *
 * @param index of the log entry that set them
 */
public record StoredVoters(long index, List<PeerId> voters) {
    public static final String FILE = "raft-meta.conf";

    /** Reads Ratis's file, which contains that log entry; empty when it is not such an entry. */
    public static Optional<StoredVoters> parse(byte[] bytes) {
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(bytes);
            if (!entry.hasConfigurationEntry()) {
                return Optional.empty();
            }
            List<PeerId> voters = new ArrayList<>();
            for (RaftPeerProto peer : entry.getConfigurationEntry().getPeersList()) {
                voters.add(PeerId.parse(peer.getId().toStringUtf8()));
            }
            return Optional.of(new StoredVoters(entry.getIndex(), List.copyOf(voters)));
        } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * Whether the file was written after its copy. One flipped bit can make the index larger, but
     * cannot turn the rest into another entry.
     */
    static boolean isAhead(byte[] stored, byte[] copied) {
        long copiedIndex = parse(copied).map(StoredVoters::index).orElse(-1L);
        return parse(stored).filter(said -> said.index() > copiedIndex).isPresent()
                && !isOneBitApart(stored, copied);
    }

    private static boolean isOneBitApart(byte[] one, byte[] other) {
        int bits = one.length == other.length ? 0 : 2;
        for (int i = 0; i < one.length && bits < 2; i++) {
            bits += Integer.bitCount((one[i] ^ other[i]) & 0xff);
        }
        return bits == 1;
    }
}
