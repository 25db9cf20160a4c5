package io.mlog.cluster.raft.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * The quorum according to a node's log and snapshots.
 *
 * @param lastTerm of the last entry or snapshot; 0 without any
 * @param lastCovered the last entry that a snapshot covers; -1 without one
 * @param voters the entries that set the voters, in order
 */
record LoggedQuorum(long lastTerm, long lastCovered, List<LogEntryProto> voters) {
    /**
     * Reads the undamaged parts.
     *
     * @param directory of the group's log
     */
    static LoggedQuorum read(Path directory) throws IOException {
        long lastTerm = 0;
        long lastCovered = -1;
        for (RaftFile file : RaftFile.in(directory.resolveSibling("sm"))) {
            if (file instanceof RaftFile.Snapshot snapshot) {
                lastTerm = Math.max(lastTerm, snapshot.term());
                lastCovered = Math.max(lastCovered, snapshot.index());
            }
        }
        List<LogEntryProto> voters = new ArrayList<>();
        for (RaftFile file : RaftFile.in(directory)) {
            if (file instanceof RaftFile.Log) {
                for (LogEntryProto entry : entries(file.path())) {
                    lastTerm = Math.max(lastTerm, entry.getTerm());
                    if (entry.hasConfigurationEntry()) {
                        voters.add(entry);
                    }
                }
            }
        }
        return new LoggedQuorum(lastTerm, lastCovered, List.copyOf(voters));
    }

    private static List<LogEntryProto> entries(Path log) throws IOException {
        List<LogEntryProto> entries = new ArrayList<>();
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(log));
        int at = LogEntries.HEADER_BYTES;
        while (at > 0) {
            int size = LogEntries.sizeAt(bytes, at);
            if (size > 0) {
                entries.add(LogEntries.read(bytes, at, size));
                at += size;
            } else {
                at = LogEntries.wholeBehind(bytes, at);
            }
        }
        return entries;
    }

    /** The last entry about the voters that is certainly committed. */
    Optional<LogEntryProto> committedVoters() {
        return voters.stream()
                .filter(entry -> entry.getIndex() <= lastCovered)
                .max(Comparator.comparingLong(LogEntryProto::getIndex));
    }
}
