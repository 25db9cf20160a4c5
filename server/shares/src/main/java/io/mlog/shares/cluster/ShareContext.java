package io.mlog.shares.cluster;

import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.TopicImage;
import io.mlog.services.MemoryBudget;
import io.mlog.services.RecordService;
import io.mlog.services.Timer;
import io.mlog.services.TopicService;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * The parts of a broker that share groups use. The broker owns and closes them.
 *
 * @param currentImage returns the metadata after every change so far, or fails
 * @param stateTopic returns {@code __share_group_state}, and creates it if necessary
 * @param deadLetterRules the current settings
 * @param deletedRecords takes a group, and a description of offsets that were deleted before it
 *     received them
 */
public record ShareContext(
        int brokerId,
        TopicService topics,
        Supplier<CompletableFuture<MetadataImage>> currentImage,
        RecordService records,
        StateLogs stateLogs,
        Supplier<CompletableFuture<TopicImage>> stateTopic,
        Peers peers,
        Supplier<DeadLetterRules> deadLetterRules,
        BiConsumer<String, String> deletedRecords,
        Timer timer,
        MemoryBudget memory) {

    /** The newest metadata that this broker has. */
    public MetadataImage image() {
        return topics.metadata();
    }
}
