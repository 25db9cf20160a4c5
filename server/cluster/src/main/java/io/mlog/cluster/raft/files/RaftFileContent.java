package io.mlog.cluster.raft.files;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import java.util.List;
import java.util.Map;

/** One item of a {@link RaftFile}. */
public sealed interface RaftFileContent {
    /**
     * An undamaged log entry. An entry of an open file may not be committed.
     *
     * @param position in the file
     */
    record Entry(long position, int sizeBytes, long term, long index, Matter matter)
            implements RaftFileContent {}

    /** The content of a snapshot. */
    record Image(MetadataImage image) implements RaftFileContent {}

    /** Texts and numbers by name. */
    record Fields(Map<String, String> fields) implements RaftFileContent {
        public Fields {
            fields = Map.copyOf(fields);
        }
    }

    /** Voting nodes, with their addresses. */
    record Voters(List<String> voters) implements RaftFileContent {
        public Voters {
            voters = List.copyOf(voters);
        }
    }

    /**
     * Damaged bytes; nothing after them can be read.
     *
     * @param tornTail whether a crash can have left them, so that the next start truncates them
     */
    record Damaged(long position, String expected, String found, boolean tornTail)
            implements RaftFileContent {}

    /** The content of an entry. */
    sealed interface Matter {
        /** A change of metadata, to be decided when it is applied. */
        record Command(MetadataCommand command) implements Matter {}

        /** A command of a format that this build does not know. */
        record Unknown(String reason) implements Matter {}

        /** The voters from this entry on. */
        record Configuration(List<String> voters) implements Matter {
            public Configuration {
                voters = List.copyOf(voters);
            }
        }

        /** How far the log was committed. */
        record Committed(long index) implements Matter {}
    }
}
