package io.mlog.kafka.transactions;

import io.mlog.core.transaction.TransactionalProducer;
import io.mlog.kafka.api.FieldReader;
import io.mlog.kafka.api.NamedPartitions;
import io.mlog.model.TopicId;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Readable;

/**
 * An AddPartitionsToTxn request: one entry from a client, or from version 4 on an array of them
 * from a broker.
 *
 * <pre>
 * entry: transactional id string, producer id int64, epoch int16, verify only bool (4+), [topics]
 * </pre>
 */
record AddPartitionsToTxnRequest(List<Entry> entries) {
    static final short FIRST_OF_BROKERS = 4;

    record Entry(
            TransactionalProducer producer,
            boolean verifyOnly,
            List<NamedPartitions> topics,
            TopicId topicId) {}

    static AddPartitionsToTxnRequest read(Readable in, short version) {
        FieldReader fields = new FieldReader(in, ApiKeys.ADD_PARTITIONS_TO_TXN, version);
        if (version < FIRST_OF_BROKERS) {
            return new AddPartitionsToTxnRequest(List.of(entry(fields, false)));
        }
        List<Entry> entries = fields.list(() -> entry(fields, true));
        fields.end();
        return new AddPartitionsToTxnRequest(entries);
    }

    private static Entry entry(FieldReader fields, boolean ofBroker) {
        return new Entry(
                new TransactionalProducer(fields.string(), fields.int64(), fields.int16()),
                ofBroker && fields.bool(),
                fields.list(() -> NamedPartitions.read(fields)),
                TopicIdField.in(fields.endWithFirstTaggedField()));
    }
}
