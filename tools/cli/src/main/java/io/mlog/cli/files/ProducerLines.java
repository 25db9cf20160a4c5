package io.mlog.cli.files;

import io.mlog.core.producer.SavedProducer;
import io.mlog.storage.inspect.DumpLine;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints the producers of a snapshot, one on each line. */
final class ProducerLines {
    private ProducerLines() {}

    static List<DumpLine> of(ByteBuffer snapshot) {
        return SavedProducer.read(snapshot).stream().map(ProducerLines::line).toList();
    }

    private static DumpLine line(SavedProducer producer) {
        Map<String, Object> fields = new LinkedHashMap<>(sequences(producer).fields());
        if (producer.coordinatorEpoch() >= 0) {
            fields.put("coordinatorEpoch", producer.coordinatorEpoch());
        }
        producer.transaction()
                .ifPresent(open -> fields.put("openTransaction", RecordFields.of(open)));
        return new DumpLine("producer", fields);
    }

    private static DumpLine sequences(SavedProducer producer) {
        return DumpLine.of(
                "producer",
                "producerId",
                producer.producerId(),
                "producerEpoch",
                (int) producer.epoch(),
                "firstSequence",
                producer.firstSequence(),
                "lastAppendMs",
                producer.lastAppendMs(),
                "batches",
                producer.batches().stream().map(ProducerLines::batch).toList());
    }

    private static Map<String, Object> batch(SavedProducer.Batch batch) {
        return DumpLine.of(
                        "batch",
                        "baseSequence",
                        batch.baseSequence(),
                        "records",
                        batch.records(),
                        "baseOffset",
                        batch.baseOffset())
                .fields();
    }
}
