package io.mlog.schemas;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.fixtures.FakeCaller;
import io.mlog.model.Operation;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.NewRecord;
import io.mlog.records.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The producer may write all topics except {@code secret}, but has no ACL that names the
 * registry's.
 */
class DirectWritesTest extends RegistryFixture {
    private Operation further = Operation.WRITE;
    private final FakeCaller producer =
            new FakeCaller((operation, _, name) ->
                    !List.of("_schemas", "secret").contains(name)
                            && List.of(Operation.WRITE, Operation.DESCRIBE, further)
                                    .contains(operation));

    @BeforeEach
    void mirrorASubject() {
        cluster.topics.add("secret");
        cluster.write(key("SCHEMA a-value 1"), json("{'id':1,'schema':'one'}"));
        cluster.write(key("CONFIG a-value 0"), json("{'compatibilityLevel':'FULL'}"));
    }

    private static String key(String words) {
        return json(
                "{'keytype':'%s','subject':'%s','version':%s}"
                        .formatted((Object[]) words.split(" ", -1)));
    }

    private static NewRecord record(String key, @Nullable String value) {
        return new NewRecord(
                Bytes.utf8(key(key)), value == null ? null : Bytes.utf8(json(value)), List.of());
    }

    private long authorize(NewRecord... records) {
        RecordBatchBuilder batch = new RecordBatchBuilder(1024, 16 << 20);
        for (NewRecord each : records) {
            batch.append(
                    0,
                    each.key() == null ? null : each.key().asByteBuffer(),
                    each.value() == null ? null : each.value().asByteBuffer(),
                    List.of());
        }
        return cluster.await(
                cluster.registry(0)
                        .writes()
                        .authorize(
                                producer, batch.build(), () -> cluster.log.getLast().offset() + 1));
    }

    private void assertDenied(String action, NewRecord... records) {
        producer.audit().clear();
        assertThatThrownBy(() -> authorize(records))
                .hasMessageContainingAll(action, "--user ann --operation WRITE --topic _schemas");
        assertThat(producer.audit()).containsExactly("denied WRITE _schemas");
    }

    @Test
    void newSchemasAndRepeatedRecordsPass() {
        assertThat(
                        authorize(
                                record("SCHEMA a-value 1", "{'id':1,'schema':'one'}"),
                                record("CONFIG a-value 0", "{'compatibilityLevel':'FULL'}"),
                                record("SCHEMA a-value 2", "{'id':9,'schema':'nine'}"),
                                record("SCHEMA b-value 1", "{'id':1,'schema':'one'}"),
                                record(
                                        "SCHEMA b-value 2",
                                        "{'id':5,'schema':'five','deleted':true}"),
                                record("SCHEMA :.test:a-value 1", "{'id':1,'schema':'other'}"),
                                record("SCHEMA gone-value 1", null),
                                record("CONTEXT  0", "{}"),
                                record("NOOP  0", null)))
                .isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    SCHEMA a-value 1         | {'id':1,'schema':'two'}                | replace version 1 |
                    SCHEMA :.:a-value 1      | {'id':2,'schema':'one'}                | replace version 1 |
                    SCHEMA b-value 1         | {'id':1,'schema':'two'}                | replace schema ID |
                    SCHEMA a-value 1         | {'id':1}                               | unreadable        |
                    CONFIG a-value 0         | junk                                   | unreadable        |
                    SCHEMA b-value 1         | {'id':2147483647,'schema':'two'}       | add version 1     |
                    NOOP __mlog_highest_id 0 |                                        | highest schema ID |
                    SCHEMA secret-value 1    | {'id':2,'schema':'two'}                | add a version     |
                    SCHEMA secret-eu 1       | {'id':2,'schema':'two'}                | add a version     |
                    SCHEMA a-value 1         |                                        | delete            | DELETE
                    SCHEMA a-value 1         | {'id':1,'schema':'one','deleted':true} | delete            | DELETE
                    DELETE_SUBJECT a-value 0 | {'version':1}                          | delete            | DELETE
                    DELETE_SUBJECT a-value 0 |                                        | delete            | DELETE
                    CLEAR_SUBJECT a-value 0  | {}                                     | delete            | DELETE
                    CONFIG a-value 0         |                                        | config            | ALTER_CONFIGS
                    MODE  0                  | {'mode':'READONLY'}                    | of the registry   | ALTER_CONFIGS
                    """)
    void anyOtherRecordNeedsMoreThanWrite(
            String key, @Nullable String value, String action, @Nullable Operation enough) {
        for (Operation each : List.of(Operation.WRITE, Operation.DELETE, Operation.ALTER_CONFIGS)) {
            further = each;
            if (each == enough) {
                authorize(record(key, value));
            } else {
                assertDenied(action, record(key, value));
            }
        }
    }

    @Test
    void aRecordThatOtherBrokersCouldNotReadIsDenied() {
        assertDenied("more than", record("NOOP  0", "x".repeat(8 << 20)));
    }

    @Test
    void aReferenceNeedsDescribe() {
        assertDenied(
                "reference",
                record(
                        "SCHEMA b 1",
                        "{'id':2,'schema':'two','references':[{'name':'s','subject':'secret','version':1}]}"));
    }

    @Test
    void aGuidCannotBeGivenToAnotherText() {
        UUID guid = UUID.fromString(ok("GET /schemas/ids/1").path("guid").asText());
        byte[] md5 =
                ByteBuffer.allocate(16)
                        .putLong(guid.getMostSignificantBits())
                        .putLong(guid.getLeastSignificantBits())
                        .array();

        assertDenied(
                "GUID",
                record(
                        "SCHEMA b 1",
                        "{'id':2,'schema':'two','md5':'"
                                + Base64.getEncoder().encodeToString(md5)
                                + "'}"));
    }

    @Test
    void uncommittedRecordsAndThoseOfTheSameBatchCount() {
        cluster.write(key("SCHEMA b 1"), json("{'id':2,'schema':'two'}"));
        cluster.commitLastRecordAfter(1000);

        assertDenied("schema ID 2", record("SCHEMA c 1", "{'id':2,'schema':'other'}"));
        assertDenied(
                "schema ID 3",
                record("SCHEMA c 1", "{'id':3,'schema':'three'}"),
                record("SCHEMA d 1", "{'id':3,'schema':'other'}"));
    }

    @Test
    void theIdOfADeletedSchemaStaysTakenAfterCompaction() {
        ok("DELETE /subjects/a-value");
        ok("DELETE /subjects/a-value?permanent=true");
        register("b-value", V1);
        cluster.compact(true);
        cluster.restart(0);

        assertDenied("use the ID 1", record("SCHEMA a-value 1", "{'id':1,'schema':'two'}"));
    }
}
