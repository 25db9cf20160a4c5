package io.mlog.cluster.raft.files;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Properties;

/**
 * The vote that a node must remember across restarts, or two leaders could be elected in one term.
 *
 * @param term the last term in which the node took part
 * @param votedFor the candidate that it voted for in that term; empty without a vote
 */
public record StoredVote(long term, String votedFor) {
    static final String FILE = "raft-meta";

    /** Reads Ratis's file, or the bytes of {@link #toBytes}; empty when the bytes are neither. */
    public static Optional<StoredVote> parse(byte[] text) {
        Properties fields = new Properties();
        try {
            fields.load(new StringReader(new String(text, StandardCharsets.UTF_8)));
            long term = Long.parseLong(fields.getProperty("term", ""));
            String votedFor = fields.getProperty("votedFor");
            return term < 0 || votedFor == null
                    ? Optional.empty()
                    : Optional.of(new StoredVote(term, votedFor));
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    public byte[] toBytes() throws IOException {
        Properties fields = new Properties();
        fields.setProperty("term", Long.toString(term));
        fields.setProperty("votedFor", votedFor);
        StringWriter text = new StringWriter();
        fields.store(text, null);
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Whether a node can have changed from {@code other} to this vote. */
    boolean isLaterThan(StoredVote other) {
        return term > other.term
                || (term == other.term && other.votedFor.isEmpty() && !votedFor.isEmpty());
    }

    /** The vote as text for messages. */
    @Override
    public String toString() {
        return "term %d with %s"
                .formatted(term, votedFor.isEmpty() ? "no vote" : "a vote for " + votedFor);
    }
}
