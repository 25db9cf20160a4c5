package io.mlog.cluster.raft.rpc;

import io.mlog.cluster.raft.files.DurableIndex;
import java.util.List;
import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/**
 * The extra Protobuf fields of the {@link VoteGuard}. Releases up to 0.3.0 ignore them.
 *
 * <table>
 * <caption>Fields, all of varints</caption>
 * <tr><td>2001</td><td>vote request and reply</td><td>a term, and the commit index that the receiver
 *     had reported by then</td></tr>
 * <tr><td>2002</td><td>vote reply</td><td>1: the sender has lost entries</td></tr>
 * <tr><td>2003</td><td>append request</td><td>the fingerprint of the previous entry</td></tr>
 * </table>
 */
final class GuardFields {
    private static final int REPORTED = 2001;
    private static final int ABSTAINS = 2002;
    private static final int PREVIOUS = 2003;

    private GuardFields() {}

    static UnknownFieldSet reported(TermIndex reported) {
        return field(REPORTED, reported.getTerm(), reported.getIndex());
    }

    static TermIndex reportedIn(Message message) {
        List<Long> values = values(message, REPORTED);
        return values.size() == 2
                ? TermIndex.valueOf(values.get(0), values.get(1))
                : DurableIndex.NO_ENTRY;
    }

    static UnknownFieldSet abstention() {
        return field(ABSTAINS, 1);
    }

    static boolean isAbstention(Message reply) {
        return !values(reply, ABSTAINS).isEmpty();
    }

    static UnknownFieldSet previous(LogEntryProto entry) {
        return field(PREVIOUS, fingerprint(entry));
    }

    static OptionalLong previousIn(Message request) {
        return values(request, PREVIOUS).stream().mapToLong(Long::longValue).findFirst();
    }

    /** Distinguishes commands without reading them: each has a unique client and call ID. */
    static long fingerprint(LogEntryProto entry) {
        var command = entry.getStateMachineLogEntry();
        return ((long) crc(command.getClientId()) << Integer.SIZE) ^ command.getCallId();
    }

    static int crc(ByteString bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.asReadOnlyByteBuffer());
        return (int) crc.getValue();
    }

    private static List<Long> values(Message message, int number) {
        return message.getUnknownFields().getField(number).getVarintList();
    }

    private static UnknownFieldSet field(int number, long... values) {
        UnknownFieldSet.Field.Builder field = UnknownFieldSet.Field.newBuilder();
        for (long value : values) {
            field.addVarint(value);
        }
        return UnknownFieldSet.newBuilder().addField(number, field.build()).build();
    }
}
