package io.mlog.broker.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.mlog.model.Acks;
import io.mlog.model.ErrorCode;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.Bytes;
import io.mlog.protocol.CallSchemaRegistry;
import io.mlog.protocol.DecodeRecords;
import io.mlog.protocol.DecodedRecord;
import io.mlog.protocol.EncodeValues;
import io.mlog.protocol.ErrorResponse;
import io.mlog.protocol.FetchedRecord;
import io.mlog.protocol.NewRecord;
import io.mlog.protocol.ProduceBatch;
import io.mlog.protocol.RecordFilter;
import io.mlog.protocol.RpcRequest;
import io.mlog.protocol.RpcResponse;
import io.mlog.protocol.Search;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.JoinGroupResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The schema registry in a real broker. The anonymous user may do anything with topics named {@code
 * open…}.
 */
class SchemasOnABrokerTest {
    private static final String SCHEMA =
            "{\"schema\":\"{'type':'record','name':'Order','fields':[{'name':'apples','type':'int'},{'name':'city','type':'string'}]}\"}"
                    .replace("'", "\\\"");

    private static SecuredBroker broker;
    private static int id;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        broker = new SecuredBroker(folder, "acls=on");
        for (String topic : List.of("open-kafka", "open-json", "open-search", "open-new")) {
            broker.addAcls("ANONYMOUS", List.of("ALLOW ALL TOPIC " + topic));
            broker.admin()
                    .createTopics(
                            List.of(
                                    new NewTopic(topic, 1, (short) 1)
                                            .configs(Map.of("schema.validation", "full"))))
                    .all()
                    .get();
        }
        broker.addAcls("ANONYMOUS", List.of("ALLOW READ TOPIC unrelated"));
        for (String topic : List.of("open-kafka", "open-json", "open-search")) {
            id =
                    Integer.parseInt(
                            register(topic + "-value")
                                    .body()
                                    .replaceAll("\\{\"id\":(\\d+).*", "$1"));
        }
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private static RpcResponse ask(RpcRequest<?> request) throws IOException {
        try (Wire wire = broker.plain()) {
            return wire.ask(request);
        }
    }

    private static CallSchemaRegistry.Response register(String subject) throws IOException {
        return (CallSchemaRegistry.Response)
                ask(
                        new CallSchemaRegistry.Request(
                                "POST",
                                "/subjects/" + subject + "/versions",
                                SCHEMA,
                                Optional.empty()));
    }

    /** An order of fewer than 64 apples; the city's length is given, so that it can be wrong. */
    private static byte[] order(int apples, int length, String city) {
        return ByteBuffer.allocate(7 + city.length())
                .put((byte) 0)
                .putInt(id)
                .put((byte) (2 * apples))
                .put((byte) (2 * length))
                .put(city.getBytes(UTF_8))
                .array();
    }

    private static RpcResponse produce(String topic, byte[]... values) throws IOException {
        List<NewRecord> records =
                Stream.of(values).map(value -> NewRecord.of(Bytes.of(value))).toList();
        return ask(
                new ProduceBatch.Request(
                        topic,
                        records,
                        OptionalInt.of(0),
                        Acks.ALL,
                        Optional.empty(),
                        10_000,
                        Optional.empty()));
    }

    private static void set(String name, String value) throws Exception {
        AlterConfigOp change =
                new AlterConfigOp(
                        new org.apache.kafka.clients.admin.ConfigEntry(name, value),
                        AlterConfigOp.OpType.SET);
        broker.admin()
                .incrementalAlterConfigs(
                        Map.of(new ConfigResource(ConfigResource.Type.BROKER, ""), List.of(change)))
                .all()
                .get();
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "zstd"})
    void aKafkaProducerLearnsTheBadRecordAndItsField(String compression) throws Exception {
        try (var producer =
                broker.producer(
                        "admin", Map.of("compression.type", compression, "linger.ms", 60_000))) {
            var good = producer.send(new ProducerRecord<>("open-kafka", order(1, 4, "Lyon")));
            var bad = producer.send(new ProducerRecord<>("open-kafka", order(2, 9, "Lyon")));
            producer.flush();
            var next = producer.send(new ProducerRecord<>("open-kafka", order(3, 4, "Lyon")));
            producer.flush();

            assertThat(catchThrowable(bad::get))
                    .cause()
                    .isInstanceOf(InvalidRecordException.class)
                    .hasMessageContaining("field 'city'");
            assertThat(catchThrowable(good::get)).cause().hasMessageContaining("part of a batch");
            assertThat(next.get().hasOffset()).isTrue();
        }
    }

    @Test
    void aJsonClientLearnsTheBadRecordAndItsField() throws IOException {
        assertThat(produce("open-json", order(1, 4, "Lyon"), order(2, 9, "Lyon")))
                .isInstanceOfSatisfying(
                        ErrorResponse.class,
                        error -> {
                            assertThat(error.code()).isEqualTo(ErrorCode.INVALID_RECORD);
                            assertThat(error.message()).contains("record 1: field 'city'");
                        });
        assertThat(produce("open-json", order(1, 4, "Lyon")))
                .isEqualTo(new ProduceBatch.Response(0, 0, 0));
    }

    @Test
    void anInvalidValidationModeIsRejected() {
        NewTopic topic =
                new NewTopic("typo", 1, (short) 1).configs(Map.of("schema.validation", "true"));

        assertThatThrownBy(() -> broker.admin().createTopics(List.of(topic)).all().get())
                .hasMessageContaining("off, id or full");
    }

    @Test
    void encodedValuesAreFoundByTheirFieldsOnlyIfTheSearchDecodes() throws IOException {
        List<Bytes> documents =
                Stream.of(
                                "{'apples':2,'city':'Lyon'}",
                                "{'apples':3,'city':'Nice'}",
                                "{'apples':'many','city':''}")
                        .map(json -> Bytes.utf8(json.replace('\'', '"')))
                        .toList();
        var encoded =
                (EncodeValues.Response)
                        ask(
                                new EncodeValues.Request(
                                        "open-search",
                                        OptionalInt.empty(),
                                        Optional.empty(),
                                        documents,
                                        OptionalInt.empty()));
        assertThat(encoded.values().get(0).bytes()).contains(Bytes.of(order(2, 4, "Lyon")));
        assertThat(encoded.values().get(2).problem().orElseThrow()).contains("field 'apples'");
        produce("open-search", order(2, 4, "Lyon"), order(3, 4, "Nice"));
        RecordFilter filter =
                new RecordFilter(
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.of("city=Lyon"),
                        OptionalLong.empty(),
                        OptionalLong.empty());

        assertThat(search(filter)).isEmpty();
        assertThat(search(filter.decoding()))
                .singleElement()
                .satisfies(match -> {
                    assertThat(match.record().value()).isEqualTo(Bytes.of(order(2, 4, "Lyon")));
                    assertThat(
                                    match.decoded()
                                            .flatMap(DecodedRecord::value)
                                            .flatMap(DecodedRecord.Part::json))
                            .contains(documents.getFirst().utf8());
                });
    }

    private static List<Search.Match> search(RecordFilter filter) throws IOException {
        return ((Search.Response)
                        ask(
                                new Search.Request(
                                        "open-search",
                                        filter,
                                        List.of(),
                                        10,
                                        OptionalInt.empty(),
                                        false,
                                        List.of())))
                .matches();
    }

    @Test
    void decodingNeedsPermissionForTheSchemaAndLeavesNumericKeysAlone() throws Exception {
        broker.addAcls("ANONYMOUS", List.of("ALLOW WRITE TOPIC private"));
        var secret =
                (CallSchemaRegistry.Response)
                        ask(
                                new CallSchemaRegistry.Request(
                                        "POST",
                                        "/subjects/private/versions",
                                        "{\"schema\":\"\\\"int\\\"\"}",
                                        Optional.empty()));
        broker.addAcls("ANONYMOUS", List.of("DENY ALL TOPIC private"));
        int secretId = Integer.parseInt(secret.body().replaceAll("\\{\"id\":(\\d+).*", "$1"));
        Bytes number = Bytes.of(ByteBuffer.allocate(8).putLong((long) id << 24).array());
        List<FetchedRecord> records =
                Stream.of(
                                order(1, 4, "Lyon"),
                                ByteBuffer.allocate(6).putInt(1, secretId).array(),
                                ByteBuffer.allocate(6).putInt(1, 999).array())
                        .map(value -> new FetchedRecord(0, 0, number, Bytes.of(value), List.of()))
                        .toList();

        List<DecodedRecord> decoded =
                ((DecodeRecords.Response)
                                ask(
                                        new DecodeRecords.Request(
                                                "unrelated", records, OptionalInt.empty())))
                        .records();

        assertThat(decoded).allMatch(each -> each.key().isEmpty());
        assertThat(
                        decoded.stream()
                                .map(each -> each.value().orElseThrow())
                                .map(part -> part.json().or(part::problem).orElseThrow()))
                .satisfiesExactly(
                        first -> assertThat(first).contains("Lyon"),
                        second -> assertThat(second).contains("is not allowed to DESCRIBE"),
                        third -> assertThat(third).isEqualTo("schema ID 999 is not registered"));
    }

    @Test
    void aClientCannotActAsAnotherPrincipal() throws IOException {
        var response =
                (CallSchemaRegistry.Response)
                        ask(
                                new CallSchemaRegistry.Request(
                                        "POST",
                                        "/subjects/closed/versions",
                                        SCHEMA,
                                        Optional.of(
                                                new Authenticate.OnBehalfOf(
                                                        "User:admin", "127.0.0.1"))));

        assertThat(response.status()).isEqualTo(403);
        assertThat(response.body()).contains("User:ANONYMOUS");
    }

    @Test
    void nothingIsChangedWhileAnotherRegistrysGroupHasMembers() throws Exception {
        JoinGroupRequestData join =
                new JoinGroupRequestData()
                        .setGroupId("schema-registry")
                        .setProtocolType("sr")
                        .setSessionTimeoutMs(300_000)
                        .setRebalanceTimeoutMs(300_000);
        join.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("v0"));
        broker.addAcls("ANONYMOUS", List.of("ALLOW READ GROUP *"));
        broker.admin().listConsumerGroupOffsets("schema-registry").all().get();
        try (Wire other = broker.plain()) {
            assertThat(((JoinGroupResponse) other.ask(join, 3)).error())
                    .isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED);

            broker.addAcls("ANONYMOUS", List.of("ALLOW WRITE TOPIC _schemas"));
            String member = ((JoinGroupResponse) other.ask(join, 3)).data().memberId();
            broker.addAcls("ANONYMOUS", List.of("DENY WRITE TOPIC _schemas"));

            assertThat(register("open-new-key").body())
                    .contains("42205", "another schema registry is running");
            assertThat(register("open-kafka-value").status()).isEqualTo(200);
            other.ask(
                    new LeaveGroupRequestData().setGroupId("schema-registry").setMemberId(member),
                    1);
        }
        assertThat(register("open-new-key").status()).isEqualTo(200);
    }

    @Test
    void theSettingMakesTheRegistryReadOnlyOrTurnsItOff() throws Exception {
        try {
            set("schema-registry", "read");
            assertThat(register("open-new").body()).contains("schema-registry=read");
            assertThat(register("open-kafka-value").status()).isEqualTo(200);

            set("schema-registry", "off");
            assertThat(register("open-kafka-value").body()).contains("schema-registry=off");
            assertThat(produce("open-kafka", order(1, 4, "Lyon")).toString())
                    .contains("POLICY_VIOLATION", "schema-registry=off");
        } finally {
            set("schema-registry", "auto");
        }
    }

    @Test
    void theTopicIsCompactedAndOnlyForThoseWithPermission() throws IOException {
        assertThat(broker.topic("_schemas").configs())
                .containsEntry("cleanup.policy", "compact")
                .containsEntry("flush", "group");
        assertThat(produce("_schemas", new byte[1]).toString())
                .contains("TOPIC_AUTHORIZATION_FAILED");
    }
}
