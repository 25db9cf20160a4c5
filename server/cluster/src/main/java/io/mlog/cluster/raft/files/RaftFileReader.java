package io.mlog.cluster.raft.files;

import io.mlog.cluster.raft.files.RaftFileContent.Damaged;
import io.mlog.cluster.raft.files.RaftFileContent.Entry;
import io.mlog.cluster.raft.files.RaftFileContent.Matter;
import io.mlog.core.metadata.codec.CommandCodec;
import io.mlog.core.metadata.codec.ImageCodec;
import io.mlog.core.metadata.image.MetadataFormatException;
import io.mlog.model.Plural;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;

/** Reads the files of the metadata log for display. Changes nothing; one thread; blocks. */
public final class RaftFileReader {
    /** Far larger than an image that a node could hold. */
    private static final long MOST_BYTES = LogEntries.MOST_FILE_BYTES;

    private RaftFileReader() {}

    /**
     * Passes the items of the file to {@code visitor} in order, and ends with the first damage.
     *
     * @throws IOException when the file cannot be read
     */
    public static void read(RaftFile file, Consumer<RaftFileContent> visitor) throws IOException {
        ByteBuffer bytes = bytes(file.path(), visitor);
        if (bytes != null) {
            read(file, bytes, visitor);
        }
    }

    private static void read(RaftFile file, ByteBuffer bytes, Consumer<RaftFileContent> visitor)
            throws IOException {
        switch (file) {
            case RaftFile.Log log -> readLog(log, bytes, visitor);
            case RaftFile.Snapshot _ -> readImage(bytes, visitor);
            case RaftFile.SnapshotSum _ ->
                    visitor.accept(new RaftFileContent.Fields(Map.of("md5", text(bytes).strip())));
            case RaftFile.Vote _ -> visitor.accept(vote(bytes));
            case RaftFile.LastVoters _ -> readVoters(bytes, visitor);
            case RaftFile.Durable _ -> visitor.accept(durableIndex(bytes));
            case RaftFile.Copy copy -> {
                Optional<byte[]> content = CheckedCopy.content(bytes);
                if (content.isPresent()) {
                    read(copy.original(), ByteBuffer.wrap(content.get()), visitor);
                } else {
                    visitor.accept(
                            new Damaged(0, "a valid checksum", bytes.limit() + " bytes", false));
                }
            }
        }
    }

    private static @Nullable ByteBuffer bytes(Path file, Consumer<RaftFileContent> visitor)
            throws IOException {
        long size = Files.size(file);
        if (size > MOST_BYTES) {
            visitor.accept(
                    new Damaged(0, "at most " + MOST_BYTES + " bytes", size + " bytes", false));
            return null;
        }
        return ByteBuffer.wrap(Files.readAllBytes(file));
    }

    private static void readLog(
            RaftFile.Log log, ByteBuffer bytes, Consumer<RaftFileContent> visitor) {
        if (bytes.limit() == 0 && log.open()) {
            return;
        }
        if (!LogEntries.hasHeader(bytes)) {
            boolean torn = log.open() && LogEntries.isZero(bytes, 0);
            visitor.accept(new Damaged(0, "RaftLog1", "a different file header", torn));
            return;
        }
        int at = LogEntries.HEADER_BYTES;
        long index = log.firstIndex();
        for (int size = LogEntries.sizeAt(bytes, at);
                size > 0;
                size = LogEntries.sizeAt(bytes, at)) {
            LogEntryProto entry = entry(bytes, at, size, visitor);
            if (entry == null) {
                return;
            }
            if (entry.getIndex() != index) {
                visitor.accept(
                        new Damaged(at, "entry " + index, "entry " + entry.getIndex(), false));
                return;
            }
            visitor.accept(new Entry(at, size, entry.getTerm(), index, matter(entry)));
            at += size;
            index++;
        }
        if (!log.open() && index != log.lastIndex() + 1) {
            visitor.accept(
                    new Damaged(
                            at,
                            "entries up to " + log.lastIndex(),
                            "entries up to " + (index - 1),
                            false));
        } else if (!LogEntries.isZero(bytes, at)) {
            int later = LogEntries.wholeBehind(bytes, at);
            visitor.accept(
                    new Damaged(
                            at,
                            "entry " + index + " with a valid checksum",
                            Plural.of(bytes.limit() - at, "byte")
                                    + " without a valid entry at the start",
                            log.open() && later == 0));
        }
    }

    private static @Nullable LogEntryProto entry(
            ByteBuffer bytes, int at, int size, Consumer<RaftFileContent> visitor) {
        try {
            return LogEntries.read(bytes, at, size);
        } catch (InvalidProtocolBufferException e) {
            visitor.accept(new Damaged(at, "a log entry", String.valueOf(e.getMessage()), false));
            return null;
        }
    }

    private static Matter matter(LogEntryProto entry) {
        return switch (entry.getLogEntryBodyCase()) {
            case STATEMACHINELOGENTRY -> command(entry);
            case CONFIGURATIONENTRY ->
                    new Matter.Configuration(names(entry.getConfigurationEntry()));
            case METADATAENTRY -> new Matter.Committed(entry.getMetadataEntry().getCommitIndex());
            case LOGENTRYBODY_NOT_SET -> new Matter.Unknown("the entry is empty");
        };
    }

    private static Matter command(LogEntryProto entry) {
        try {
            return new Matter.Command(
                    CommandCodec.decode(
                            entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
        } catch (MetadataFormatException e) {
            return new Matter.Unknown(String.valueOf(e.getMessage()));
        }
    }

    private static List<String> names(RaftConfigurationProto voters) {
        return voters.getPeersList().stream()
                .map(peer -> peer.getId().toStringUtf8() + "@" + peer.getAddress())
                .toList();
    }

    private static void readImage(ByteBuffer bytes, Consumer<RaftFileContent> visitor) {
        try {
            visitor.accept(new RaftFileContent.Image(ImageCodec.decode(bytes)));
        } catch (MetadataFormatException e) {
            visitor.accept(
                    new Damaged(0, "a metadata snapshot", String.valueOf(e.getMessage()), false));
        }
    }

    private static void readVoters(ByteBuffer bytes, Consumer<RaftFileContent> visitor) {
        try {
            LogEntryProto entry = LogEntryProto.parseFrom(bytes);
            visitor.accept(new RaftFileContent.Voters(names(entry.getConfigurationEntry())));
        } catch (InvalidProtocolBufferException e) {
            visitor.accept(new Damaged(0, "voters", String.valueOf(e.getMessage()), false));
        }
    }

    private static RaftFileContent vote(ByteBuffer bytes) {
        Optional<StoredVote> vote = StoredVote.parse(text(bytes).getBytes(StandardCharsets.UTF_8));
        return vote.isPresent()
                ? new RaftFileContent.Fields(
                        Map.of(
                                "term", String.valueOf(vote.get().term()),
                                "votedFor", vote.get().votedFor()))
                : new Damaged(0, "term and votedFor", "different contents", false);
    }

    /** The file is overwritten in place, so a power loss can tear it. */
    private static RaftFileContent durableIndex(ByteBuffer bytes) {
        DurableIndex index = DurableIndex.parse(bytes).orElse(null);
        return index == null
                ? new Damaged(0, "a valid checksum", bytes.limit() + " bytes", true)
                : new RaftFileContent.Fields(
                        Map.of(
                                "state",
                                index.state().name(),
                                "durableIndex",
                                String.valueOf(index.durable().getIndex()),
                                "durableTerm",
                                String.valueOf(index.durable().getTerm()),
                                "committedIndex",
                                String.valueOf(index.committed().getIndex())));
    }

    private static String text(ByteBuffer bytes) {
        return StandardCharsets.UTF_8.decode(bytes).toString();
    }
}
