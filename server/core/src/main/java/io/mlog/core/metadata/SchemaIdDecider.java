package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import java.util.List;

/** Decides which schema IDs count as used. */
final class SchemaIdDecider {
    private SchemaIdDecider() {}

    static Decision raise(MetadataImage image, MetadataCommand.RaiseSchemaIds command) {
        LevelDecider.require(image, MetadataLevel.SAFEGUARDS);
        return Decision.accept(
                List.of(
                        new MetadataRecord.SchemaIdsChanged(
                                image.schemaIds().with(command.ids()))));
    }
}
