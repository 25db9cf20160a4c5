package io.mlog.core.metadata;

import io.mlog.core.metadata.command.CommandResult.Outcome;
import io.mlog.core.metadata.command.MetadataCommand.AllocateProducerIds;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataLimits;
import io.mlog.core.metadata.image.MetadataRecord.ProducerIdsAllocated;
import io.mlog.core.metadata.image.ProducerIdRange;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import java.util.List;

/** Decides which producer ids are given out. */
final class ProducerIdDecider {
    private ProducerIdDecider() {}

    static Decision allocate(MetadataImage image, AllocateProducerIds command) {
        int count = command.count();
        if (count < 1 || count > MetadataLimits.PRODUCER_IDS_AT_ONCE) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "a request can reserve 1 to %d producer ids, not %d"
                            .formatted(MetadataLimits.PRODUCER_IDS_AT_ONCE, count));
        }
        if (command.ownRange()) {
            LevelDecider.require(image, MetadataLevel.LINKS);
        }
        // Only the first block moves the cluster, so that a link knows if shared IDs are in use.
        long first =
                command.ownRange() && image.nextProducerId() == 0
                        ? ProducerIdRange.nextOwn(image)
                        : image.nextProducerId();
        return new Decision.Accepted(
                List.of(new ProducerIdsAllocated(Math.addExact(first, count))),
                after -> new Outcome.ProducerIds(first, count));
    }
}
