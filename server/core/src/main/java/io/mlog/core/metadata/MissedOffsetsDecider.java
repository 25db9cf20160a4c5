package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.MissedOffsets;
import java.util.List;

/** Keeps the first loss of each share group until an operator acknowledges it. */
final class MissedOffsetsDecider {
    private MissedOffsetsDecider() {}

    static Decision set(MetadataImage image, MetadataCommand.SetMissedOffsets command) {
        LevelDecider.require(image, MetadataLevel.SAFEGUARDS);
        boolean known = image.missedOffsets().containsKey(command.group());
        boolean changes =
                command.offsets() == null
                        ? known
                        : !known && MissedOffsets.hasRoom(image.missedOffsets());
        return Decision.accept(
                changes
                        ? List.of(
                                new MetadataRecord.MissedOffsetsChanged(
                                        command.group(), command.offsets()))
                        : List.of());
    }
}
