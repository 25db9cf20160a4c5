package io.mlog.rpc;

import io.mlog.core.metadata.image.TopicImage;
import io.mlog.protocol.CountMisplacedKeys;
import java.util.concurrent.CompletableFuture;

/** Knows whether all records of a topic are in the partitions of their keys. Does not block. */
public interface KeyPlacementService {
    /**
     * Completes if no partition of the topic has a misplaced record. Fails with MISPLACED_KEYS if
     * one has, and with OFFSET_NOT_AVAILABLE while that is unknown.
     */
    CompletableFuture<Void> requirePlaced(TopicImage topic);

    /** Counts the misplaced records in the topic's partitions that this broker leads. */
    CompletableFuture<CountMisplacedKeys.Response> countMisplaced(String topic);
}
