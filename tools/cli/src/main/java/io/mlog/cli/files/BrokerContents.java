package io.mlog.cli.files;

import io.mlog.core.metadata.image.MetadataFormatException;
import io.mlog.core.producer.SavedProducer;
import io.mlog.core.transaction.TransactionRecords;
import io.mlog.model.InternalTopics;
import io.mlog.records.LogRecord;
import io.mlog.storage.inspect.Contents;
import io.mlog.storage.inspect.DumpLine;
import io.mlog.tiering.backup.BackupContents;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads snapshots of producers, backups, and the records in the folders of {@code
 * __transaction_state}.
 */
final class BrokerContents implements Contents {
    @Override
    public Optional<Map<Long, Long>> openTransactions(ByteBuffer snapshot) {
        Map<Long, Long> open = new HashMap<>();
        for (SavedProducer producer : SavedProducer.read(snapshot)) {
            producer.transaction()
                    .ifPresent(each -> open.put(producer.producerId(), each.firstOffset()));
        }
        return Optional.of(open);
    }

    @Override
    public Optional<Function<LogRecord, DumpLine>> recordsOf(Path segment) {
        return Optional.ofNullable(segment.toAbsolutePath().normalize().getParent())
                .map(Path::getFileName)
                .filter(folder ->
                        folder.toString().matches(InternalTopics.TRANSACTION_STATE + "-[0-9]+"))
                .map(_ -> BrokerContents::transaction);
    }

    @Override
    public void backup(ByteBuffer body, Consumer<DumpLine> sink) {
        BackupContents backup;
        try {
            backup =
                    BackupContents.decode(body)
                            .orElseThrow(
                                    () -> new IllegalArgumentException("its lengths do not fit"));
        } catch (MetadataFormatException unreadable) {
            throw new IllegalArgumentException(unreadable.getMessage(), unreadable);
        }
        sink.accept(
                DumpLine.of(
                        "users",
                        "count",
                        backup.users(),
                        "encryptedBytes",
                        backup.encrypted().remaining()));
        new RaftDump(sink).print(backup.image());
    }

    private static DumpLine transaction(LogRecord record) {
        ByteBuffer key = record.key();
        ByteBuffer value = record.value();
        if (key == null) {
            throw new IllegalArgumentException("a record without a key");
        }
        Optional<String> id = TransactionRecords.id(key.duplicate());
        if (id.isEmpty()) {
            return DumpLine.of("recordOfUnknownType", "offset", record.offset());
        }
        if (value == null) {
            return DumpLine.of("transactionalIdExpired", "offset", record.offset(), "id", id.get());
        }
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("offset", record.offset());
        fields.putAll(RecordFields.of(TransactionRecords.transaction(id.get(), value.duplicate())));
        fields.remove("previousEpoch"); // The log does not keep it.
        return new DumpLine("transaction", fields);
    }
}
