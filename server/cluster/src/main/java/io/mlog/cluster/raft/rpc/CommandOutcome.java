package io.mlog.cluster.raft.rpc;

import io.mlog.model.ErrorCode;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/** The outcome of one proposed command. */
public sealed interface CommandOutcome {
    /**
     * The command was applied.
     *
     * @param index of its log entry
     * @param result of the machine, as {@link io.mlog.core.metadata.codec.ResultCodec} writes it
     */
    record Applied(long index, ByteString result) implements CommandOutcome {}

    /** The command certainly is in no log, and may be proposed again. */
    record Untaken(String reason) implements CommandOutcome {}

    /** The command certainly is in no log, and a retry does not help. */
    record Refused(ErrorCode code, String sentence) implements CommandOutcome {}

    /** The command may or may not be in a log. */
    record Unknown(String reason) implements CommandOutcome {}
}
