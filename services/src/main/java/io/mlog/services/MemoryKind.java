package io.mlog.services;

import java.util.Locale;

/**
 * What clients can make a broker hold, and the share of the {@link MemoryBudget} that each kind may
 * use. The shares add up to the whole budget, so a client that exhausts one kind does not take
 * memory from another. A new feature adds a kind here and lowers the other shares.
 */
public enum MemoryKind {
    /** Topics and partitions in the metadata, and this broker's replicas with their segments. */
    PARTITIONS(35, "partitions", "delete topics"),
    /** Consumer groups, their members and their committed offsets. */
    GROUPS(
            20,
            "consumer groups and their offsets",
            "delete unused groups with 'mlog group delete', set offsets-retention-minutes"),
    /** Sequence numbers of idempotent producers, in every partition that they wrote to. */
    PRODUCERS(15, "producer state", "reuse producers instead of creating one for each task"),
    /** Transactional ids and their open transactions. */
    TRANSACTIONS(10, "transactional ids", "reuse transactional ids"),
    /** Fetch sessions of consumers. */
    FETCH_SESSIONS(3, "fetch sessions", "run fewer consumers"),
    /** Short-lived work: decompression, responses that are being built, and compaction. */
    WORK(17, "decompression, responses and compaction", "send smaller records");

    private final int percent;
    private final String description;
    private final String remedy;

    MemoryKind(int percent, String description, String remedy) {
        this.percent = percent;
        this.description = description;
        this.remedy = remedy;
    }

    /** This kind's share of a budget of that size. */
    public long shareOf(long budgetBytes) {
        return budgetBytes / 100 * percent;
    }

    /** The name in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The name in messages. */
    public String description() {
        return description;
    }

    /** What an operator can do when the share is nearly used up. */
    public String remedy() {
        return remedy + ", or raise MLOG_HEAP";
    }
}
