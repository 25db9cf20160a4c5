package io.mlog.schemas.state;

import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The highest ID of each context in a backup of the registry's topic. The source may have assigned
 * more IDs after that backup, and serializers have cached them, so a restored registry must not
 * assign them to other schemas. Keeps no schema. One thread.
 */
public final class HighestIds {
    private static final int SKIPPED = 1_000_000;

    private final RegistryState highest = new RegistryState();

    public HighestIds() {
        highest.noteId(Subject.DEFAULT_CONTEXT, 0);
    }

    /** Takes a record of the topic. */
    public void note(@Nullable Bytes key, @Nullable Bytes value) {
        RegistryState ofRecord = new RegistryState();
        try {
            LogRecords.apply(0, key, value, ofRecord);
        } catch (IllegalArgumentException unreadable) {
            // The registry skips this record too, but still counts an ID that it has read.
        }
        ofRecord.markedContexts()
                .forEach(context -> highest.noteId(context, ofRecord.highestId(context)));
    }

    /** The records that make the registry continue far above these IDs. */
    public List<NewRecord> raised() {
        RegistryState raised = new RegistryState();
        for (String context : highest.markedContexts()) {
            int id = Math.max(0, highest.highestId(context));
            raised.noteId(context, id + Math.min(SKIPPED, (Integer.MAX_VALUE - id) / 2));
        }
        return raised.markedContexts().stream()
                .map(each -> LogRecords.highestId(raised, each))
                .toList();
    }

    /** The highest ID of each context. */
    public Map<String, Integer> byContext() {
        return highest.markedContexts().stream()
                .collect(Collectors.toMap(context -> context, highest::highestId));
    }
}
