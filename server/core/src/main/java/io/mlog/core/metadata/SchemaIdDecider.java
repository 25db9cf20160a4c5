package io.mlog.core.metadata;

import io.mlog.core.metadata.command.MetadataCommand;
import io.mlog.core.metadata.image.MetadataImage;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MetadataRecord;
import io.mlog.core.metadata.image.SchemaIds;
import java.util.List;

/** Decides which schema IDs count as used. */
final class SchemaIdDecider {
    private SchemaIdDecider() {}

    static Decision raise(MetadataImage image, MetadataCommand.RaiseSchemaIds command) {
        return change(image, image.schemaIds().with(command.ids()));
    }

    static Decision setStored(MetadataImage image, MetadataCommand.SetStoredSchemaIds command) {
        return change(image, image.schemaIds().withStored(command.ids()));
    }

    private static Decision change(MetadataImage image, SchemaIds ids) {
        LevelDecider.require(image, MetadataLevel.SAFEGUARDS);
        return Decision.accept(List.of(new MetadataRecord.SchemaIdsChanged(ids)));
    }
}
