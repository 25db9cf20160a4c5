package io.mlog.shares.feature;

import io.mlog.core.metadata.command.CommandResult;
import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MissedOffsets;
import io.mlog.features.FeatureContext;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Stores in the metadata that records were deleted before a share group had finished them. */
final class DeletedRecords {
    private DeletedRecords() {}

    /** Null acknowledges the loss. Completes when this broker's image has the change. */
    static CompletableFuture<?> note(
            FeatureContext broker, String group, @Nullable MissedOffsets offsets) {
        return broker.log()
                .submit(new MetadataCommand.SetMissedOffsets(group, offsets))
                .thenCompose(result ->
                        result instanceof CommandResult.Refused refused
                                ? CompletableFuture.failedFuture(refused.toException())
                                : broker.log().barrier());
    }
}
