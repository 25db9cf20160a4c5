package io.mlog.schemas.state;

import io.mlog.services.memory.MemoryBudget;
import io.mlog.services.memory.MemoryKind;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * The recently used contents of schemas. It takes up to half of the memory that the index leaves.
 * Owned by the registry's thread.
 */
public final class TextCache {
    private final MemoryBudget memory;
    private final LongSupplier indexBytes;
    private final Function<StoredSchema, SchemaText> reader;
    private final Map<StoredSchema, SchemaText> recent = new LinkedHashMap<>(16, 0.75f, true);

    /** Also read by other threads, for metrics. */
    private final AtomicLong heapBytes = new AtomicLong();

    public TextCache(
            MemoryBudget memory,
            LongSupplier indexBytes,
            Function<StoredSchema, SchemaText> reader) {
        this.memory = memory;
        this.indexBytes = indexBytes;
        this.reader = reader;
    }

    /**
     * The content of a stored schema. Blocks on a miss.
     *
     * @throws io.mlog.model.MlogException a retriable one, if the topic cannot be read
     */
    public SchemaText of(StoredSchema schema) {
        SchemaText content = recent.get(schema);
        if (content == null) {
            content = reader.apply(schema);
            put(schema, content);
            evict();
        }
        return content;
    }

    /** Keeps a content that nobody has asked for yet, unless that needs borrowed memory. */
    public void offer(StoredSchema schema, SchemaText content) {
        if (heapBytes() + schema.contentBytes()
                <= (memory.shareBytes(MemoryKind.SCHEMAS) - indexBytes.getAsLong()) / 2) {
            put(schema, content);
        }
    }

    private void put(StoredSchema schema, SchemaText content) {
        recent.put(schema, content);
        heapBytes.addAndGet(schema.contentBytes());
    }

    public long heapBytes() {
        return heapBytes.get();
    }

    /** For texts and parsed schemas together. Even an overfull index leaves them a little. */
    long roomBytes() {
        return Math.max(
                memory.limitBytes(MemoryKind.SCHEMAS) - indexBytes.getAsLong(),
                memory.shareBytes(MemoryKind.SCHEMAS) / 8);
    }

    void evict() {
        long limit = roomBytes() / 2;
        for (Iterator<StoredSchema> oldest = recent.keySet().iterator();
                heapBytes() > limit;
                oldest.remove()) {
            heapBytes.addAndGet(-oldest.next().contentBytes());
        }
    }

    void forgetRemoved() {
        recent.keySet().removeIf(each -> each.versions().isEmpty());
        heapBytes.set(recent.keySet().stream().mapToLong(StoredSchema::contentBytes).sum());
    }
}
