package io.mlog.cluster.raft.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.ratis.server.protocol.TermIndex;

/**
 * What this node's metadata log must contain, recorded outside the log. An entry is recorded only
 * after it is durable, so the file may lag behind the log, but is never ahead of an intact log.
 * Entries compare by term first. A file that a rollback has left behind is therefore satisfied by
 * any later leader's log.
 *
 * <table>
 * <caption>The file {@code durable-index}: one sector, overwritten in place, big-endian</caption>
 * <tr><td>4</td><td>CRC-32C of the other 508 bytes</td></tr>
 * <tr><td>1</td><td>format, 1</td></tr>
 * <tr><td>1</td><td>state: 0 complete, 1 incomplete, 2 overruled</td></tr>
 * <tr><td>1</td><td>1 if closed</td></tr>
 * <tr><td>16, 16</td><td>term and index of the durable entry, and of the committed entry</td></tr>
 * <tr><td>1</td><td>number of voters</td></tr>
 * <tr><td>20 each</td><td>CRC-32C of the peer ID, term, index; zeros follow the last voter</td></tr>
 * </table>
 *
 * @param closed whether the log was closed after this was written, so that no write can be torn
 * @param durable the last entry that this node may have acknowledged
 * @param committed the last entry that this node has applied
 * @param voters by the CRC-32C of each voter's ID: the highest commit index that the voter has
 *     reported, with the term of the leader that passed it on
 */
public record DurableIndex(
        State state,
        boolean closed,
        TermIndex durable,
        TermIndex committed,
        Map<Integer, TermIndex> voters) {
    /** The position before the first entry. */
    public static final TermIndex NO_ENTRY = TermIndex.valueOf(0, -1);

    /** The most voters that the file records. */
    public static final int MAX_VOTERS = 20;

    static final String FILE = "durable-index";

    private static final int BYTES = 512;
    private static final byte FORMAT = 1;

    /** Whether the log has all that this node acknowledged. The order is part of the format. */
    public enum State {
        COMPLETE,
        /** Entries are lost, and the node does not vote. */
        INCOMPLETE,
        /** The leader's log contradicts committed entries, so the next start replaces the log. */
        OVERRULED
    }

    public DurableIndex {
        voters = Map.copyOf(voters);
    }

    /** The record of a log that ends with {@code last}, when nothing else is known. */
    static DurableIndex of(State state, TermIndex last) {
        return new DurableIndex(state, false, last, NO_ENTRY, Map.of());
    }

    /** Whether no log can contain both entries, because terms only rise along a log. */
    public static boolean contradicts(TermIndex entry, TermIndex committed) {
        return (entry.getIndex() <= committed.getIndex() && entry.getTerm() > committed.getTerm())
                || (entry.getIndex() >= committed.getIndex()
                        && entry.getTerm() < committed.getTerm());
    }

    /** Reads the file in the directory of the metadata log; empty if it is missing or corrupt. */
    static Optional<DurableIndex> in(Path directory) throws IOException {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file) || Files.size(file) != BYTES) {
            return Optional.empty();
        }
        return parse(ByteBuffer.wrap(Files.readAllBytes(file)));
    }

    /** Empty if the bytes are corrupt. */
    static Optional<DurableIndex> parse(ByteBuffer bytes) {
        return CheckedCopy.content(bytes)
                .filter(content -> content.length == BYTES - Integer.BYTES && content[0] == FORMAT)
                .map(content -> decode(ByteBuffer.wrap(content).position(1)));
    }

    private static DurableIndex decode(ByteBuffer in) {
        State state = State.values()[in.get()];
        boolean closed = in.get() == 1;
        TermIndex durable = entry(in);
        TermIndex committed = entry(in);
        Map<Integer, TermIndex> voters = new HashMap<>();
        for (int left = in.get(); left > 0; left--) {
            voters.put(in.getInt(), entry(in));
        }
        return new DurableIndex(state, closed, durable, committed, voters);
    }

    byte[] toBytes() {
        ByteBuffer out = ByteBuffer.allocate(BYTES).position(Integer.BYTES);
        out.put(FORMAT).put(number(state)).put((byte) (closed ? 1 : 0));
        put(out, durable);
        put(out, committed);
        out.put((byte) voters.size());
        voters.forEach((voter, reported) -> put(out.putInt(voter), reported));
        return out.putInt(0, CheckedCopy.crc(out.slice(Integer.BYTES, BYTES - Integer.BYTES)))
                .array();
    }

    private static byte number(State state) {
        return switch (state) {
            case COMPLETE -> 0;
            case INCOMPLETE -> 1;
            case OVERRULED -> 2;
        };
    }

    private static TermIndex entry(ByteBuffer in) {
        return TermIndex.valueOf(in.getLong(), in.getLong());
    }

    private static void put(ByteBuffer out, TermIndex entry) {
        out.putLong(entry.getTerm()).putLong(entry.getIndex());
    }
}
