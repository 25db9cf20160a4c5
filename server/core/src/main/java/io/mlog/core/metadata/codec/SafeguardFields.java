package io.mlog.core.metadata.codec;

import io.mlog.core.metadata.image.ClusterDefaults;
import io.mlog.core.metadata.image.LoweredMinIsr;
import io.mlog.core.metadata.image.MetadataLevel;
import io.mlog.core.metadata.image.MissedOffsets;
import io.mlog.core.metadata.image.SchemaIds;
import io.mlog.core.metadata.image.TopicBackups;
import java.util.List;
import java.util.Map;

/**
 * The fields of schema IDs and of lowered {@code min.insync.replicas}. Both are maps from a text to
 * 4 bytes; the schema IDs begin with their floor (4 bytes). Missed offsets are a partition and two
 * offsets (8 bytes each). The cluster defaults are a flag, the declared texts by broker ID (4
 * bytes), the agreed texts, and from metadata version 13 the {@link TopicBackups} (1 byte).
 */
final class SafeguardFields {
    /** By their stored codes. */
    private static final List<TopicBackups> BACKUPS =
            List.of(TopicBackups.UNAVAILABLE, TopicBackups.ON_REQUEST, TopicBackups.BY_DEFAULT);

    private SafeguardFields() {}

    static void put(SchemaIds ids, FieldWriter out) {
        out.putInt(ids.floor());
        putNumbers(ids.byContext(), out);
        putNumbers(ids.stored(), out);
    }

    static void put(LoweredMinIsr lowered, FieldWriter out) {
        putNumbers(lowered.wanted(), out);
    }

    static void put(MissedOffsets offsets, FieldWriter out) {
        out.putPartition(offsets.partition());
        out.putLong(offsets.firstOffset());
        out.putLong(offsets.lastOffset());
    }

    static void put(ClusterDefaults defaults, int level, FieldWriter out) {
        out.putByte(defaults.sinceBootstrap() ? 1 : 0);
        out.putMap(
                defaults.declared(),
                (broker, values) -> {
                    out.putInt(broker);
                    out.putTexts(values);
                });
        out.putTexts(defaults.agreed());
        if (level >= MetadataLevel.TOPIC_BACKUPS) {
            out.putByte(BACKUPS.indexOf(defaults.backups()));
        }
    }

    static ClusterDefaults takeDefaults(FieldReader in, int level) {
        return new ClusterDefaults(
                in.takeFlag(),
                in.takeMap(2 * Integer.BYTES, in::takeInt, in::takeTexts),
                in.takeTexts(),
                level >= MetadataLevel.TOPIC_BACKUPS ? takeBackups(in) : TopicBackups.UNAVAILABLE);
    }

    private static TopicBackups takeBackups(FieldReader in) {
        int code = in.takeByte();
        if (code < 0 || code >= BACKUPS.size()) {
            throw in.damaged("an unknown default of topic backups " + code);
        }
        return BACKUPS.get(code);
    }

    static MissedOffsets takeMissedOffsets(FieldReader in) {
        return new MissedOffsets(in.takePartition(), in.takeLong(), in.takeLong());
    }

    static SchemaIds takeSchemaIds(FieldReader in) {
        return new SchemaIds(in.takeInt(), takeNumbers(in), takeNumbers(in));
    }

    static LoweredMinIsr takeLoweredMinIsr(FieldReader in) {
        return new LoweredMinIsr(takeNumbers(in));
    }

    static void putNumbers(Map<String, Integer> numbers, FieldWriter out) {
        out.putMap(
                numbers,
                (name, number) -> {
                    out.putText(name);
                    out.putInt(number);
                });
    }

    static Map<String, Integer> takeNumbers(FieldReader in) {
        return in.takeMap(2 * Integer.BYTES, in::takeText, in::takeInt);
    }
}
