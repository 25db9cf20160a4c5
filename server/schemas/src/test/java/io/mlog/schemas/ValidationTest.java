package io.mlog.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.MlogException;
import io.mlog.records.Codec;
import io.mlog.records.RecordBatchBuilder;
import io.mlog.records.RecordHeader;
import io.mlog.records.Room;
import io.mlog.services.records.ValueValidation;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class ValidationTest extends RegistryFixture {
    /** The long 1, as the only field of {@link #V1}. */
    private static final byte[] ORDER = {2};

    private static final String BACKREFERENCE = json("{'pattern':'(a)\\\\1'}");

    private static ByteBuffer value(int id, byte... payload) {
        return ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(id).put(payload).flip();
    }

    private static ByteBuffer batch(
            Codec codec, List<RecordHeader> headers, @Nullable ByteBuffer... values) {
        RecordBatchBuilder builder = new RecordBatchBuilder(1000, 64 << 20);
        builder.reset(codec);
        for (ByteBuffer value : values) {
            builder.append(1, null, value, headers);
        }
        return builder.build();
    }

    private ValueValidation validation() {
        return cluster.registry(broker).validation();
    }

    private List<String> problemsOf(boolean full, ByteBuffer batch) {
        ValueValidation.Verdict now =
                validation().validateNow("orders", full, batch, Room.UNSHARED);
        return (now.decided()
                        ? now.bad()
                        : cluster.await(
                                validation().validateLater("User:ann", "orders", full, batch)))
                .stream()
                        .flatMap(bad -> bad.records().stream())
                        .map(bad -> bad.index() + ": " + bad.reason())
                        .toList();
    }

    private List<String> problems(boolean full, @Nullable ByteBuffer... values) {
        return problemsOf(full, batch(Codec.NONE, List.of(), values));
    }

    @Test
    void aTopicAcceptsTheSchemasOfItsFormerNameOnlyWhileItsConfigSaysSo() {
        register("sales-value", V1);
        cluster.formerNames.put("orders", "sales");
        assertThat(problems(true, value(1, ORDER))).isEmpty();

        cluster.formerNames.clear();

        assertThat(problems(true, value(1, ORDER)))
                .singleElement()
                .asString()
                .contains("orders-value");
    }

    @ParameterizedTest
    @EnumSource(
            value = Codec.class,
            names = {"NONE", "GZIP"})
    void badRecordsAreNamedByIndexAndField(Codec codec) {
        register("orders-value", V2);
        register("other-value", V1);
        ByteBuffer batch =
                batch(
                        codec,
                        List.of(),
                        value(1, (byte) 2, (byte) 0),
                        null,
                        UTF_8.encode("text".repeat(100)),
                        value(2, ORDER),
                        value(1, (byte) 2, (byte) 40));

        assertThat(problemsOf(false, batch))
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("2: ").contains("no schema ID"),
                        second ->
                                assertThat(second)
                                        .startsWith("3: ")
                                        .contains(
                                                "schema ID 2 is not registered under the subject 'orders-value'"));
        assertThat(problemsOf(true, batch))
                .hasSize(3)
                .last()
                .asString()
                .startsWith("4: field 'note'");
    }

    @ParameterizedTest
    @CsvSource({
        "orders-value, true",
        ":.test:orders-value, true",
        "orders-shop.Order, true",
        "orders-key, false",
        "orders-eu-value, false",
        "orders-eu-shop.Order, false",
        "orders, false"
    })
    void onlySubjectsOfTheTopicsValuesCount(String subject, boolean accepted) {
        register(subject, V1);

        assertThat(problems(true, value(1, ORDER)).isEmpty()).isEqualTo(accepted);
    }

    @Test
    void anotherContextCannotReplaceTheTopicsOwnSubject() {
        register(":.other:unrelated", "\"int\"");
        register(":.other:orders-value", V1);
        assertThat(problems(true, value(2, ORDER))).isEmpty();

        register("orders-value", V2);

        assertThat(problems(true, value(2, ORDER)))
                .singleElement()
                .asString()
                .contains("not registered");
    }

    @Test
    void duringAnOutageOnlyTheFirstUnknownSchemaWaits() {
        register("orders-value", V1);
        cluster.leader = -1;
        assertThatThrownBy(() -> problems(true, value(2, ORDER))).hasMessageContaining("_schemas");
        long before = cluster.nowMs();

        assertThatThrownBy(() -> problems(true, value(3, ORDER))).hasMessageContaining("_schemas");
        assertThat(cluster.nowMs()).isEqualTo(before);

        cluster.leader = 0;
        cluster.run(1000);
        assertThat(problems(true, value(3, ORDER))).hasSize(1);
    }

    @Test
    void aGuidInAHeaderNamesTheSchema() {
        register("orders-value", V1);
        UUID guid = UUID.fromString(ok("GET /schemas/ids/1").path("guid").asText());
        ByteBuffer header =
                ByteBuffer.allocate(17)
                        .put((byte) 1)
                        .putLong(guid.getMostSignificantBits())
                        .putLong(guid.getLeastSignificantBits())
                        .flip();
        List<RecordHeader> headers = List.of(new RecordHeader("__value_schema_id", header));

        assertThat(
                        problemsOf(
                                true,
                                batch(
                                        Codec.NONE,
                                        headers,
                                        ByteBuffer.wrap(ORDER),
                                        ByteBuffer.allocate(0))))
                .singleElement()
                .asString()
                .startsWith("1: field 'id'");
    }

    @Test
    void aSchemaThatAnotherBrokerHasJustRegisteredIsAcceptedAndThenKnown() {
        register("orders-value", V1);
        broker = 0;
        register("orders-value", V2);
        broker = 1;
        ByteBuffer batch = batch(Codec.NONE, List.of(), value(2, (byte) 2, (byte) 0));

        assertThat(problemsOf(true, batch)).isEmpty();
        assertThat(validation().validateNow("orders", true, batch, Room.UNSHARED))
                .isEqualTo(ValueValidation.Verdict.VALID);
    }

    @Test
    void aHardDeleteThroughAnotherBrokerTakesEffectWithinSeconds() {
        register("orders-value", V1);
        assertThat(problems(true, value(1, ORDER))).isEmpty();
        broker = 0;
        ok("DELETE /subjects/orders-value");
        assertThat(problems(true, value(1, ORDER))).isEmpty();
        ok("DELETE /subjects/orders-value?permanent=true");
        broker = 1;

        cluster.run(11_000);

        assertThat(problems(true, value(1, ORDER))).hasSize(1);
    }

    @Test
    void withoutALeaderKnownSchemasValidateAndUnknownOnesAreRetriable() {
        register("orders-value", V1);
        cluster.leader = -1;

        assertThat(problems(true, value(1, ORDER))).isEmpty();
        assertThatThrownBy(() -> problems(true, value(2, ORDER)))
                .cause()
                .isInstanceOfSatisfying(
                        MlogException.class,
                        failure -> assertThat(failure.code().retriable()).isTrue());
    }

    @Test
    void jsonRecordsLeaveTheNetworkThreadIfTheyAreLargeOrSlow() {
        register(
                "orders-value",
                json("{'pattern':'^[A-Z][a-zA-Z0-9 ]{0,254}$'}"),
                "'schemaType':'JSON'");
        ByteBuffer name = value(1, ("\"A" + "a".repeat(200) + '"').getBytes(UTF_8));
        assertThat(problems(true, name)).isEmpty();
        ByteBuffer large =
                batch(
                        Codec.NONE,
                        List.of(),
                        value(1, "1".concat(" ".repeat(20_000)).getBytes(UTF_8)));
        assertThat(validation().validateNow("orders", true, large, Room.UNSHARED).decided())
                .isFalse();

        cluster.msPerClockReading = 100;

        assertThat(
                        validation()
                                .validateNow(
                                        "orders",
                                        true,
                                        batch(Codec.NONE, List.of(), name, name),
                                        Room.UNSHARED)
                                .decided())
                .isFalse();
    }

    @Test
    void aPatternWithABackreferenceAllowsOnlyTheIdCheck() {
        register("orders-value", BACKREFERENCE, "'schemaType':'JSON'");

        assertThat(problems(false, value(1, "\"a\"".getBytes(UTF_8)))).isEmpty();
        assertThat(problems(true, value(1, "\"a\"".getBytes(UTF_8))))
                .singleElement()
                .asString()
                .contains("schema.validation=id", "(a)\\1");
    }

    @Test
    void aFullyValidatedTopicGetsNoNewSchemaThatCannotBeValidated() {
        String type = "'schemaType':'JSON'";
        int id = register("old-value", BACKREFERENCE, type);
        cluster.fullyValidated.addAll(List.of("old", "orders"));

        for (String subject : List.of("orders-value", "orders-shop.Order")) {
            assertThat(
                            assertFails(
                                    42201,
                                    "POST /subjects/" + subject + "/versions",
                                    body(BACKREFERENCE, type)))
                    .contains("topic orders has schema.validation=full", "backreferences");
        }
        assertThat(register("old-value", BACKREFERENCE, type)).isEqualTo(id);
        assertThat(register("orders-key", BACKREFERENCE, type)).isEqualTo(id);
    }

    @Test
    void anyLiveVersionOfATopicCanBeAnObstacle() {
        register("orders-value", BACKREFERENCE, "'schemaType':'JSON'");
        register("orders-value", "{}", "'schemaType':'JSON'");

        assertThat(
                        cluster.await(cluster.registry(broker).validationObstacle("orders"))
                                .orElseThrow())
                .contains("version 1", "orders-value", "backreferences");
        assertThat(cluster.await(cluster.registry(broker).validationObstacle("other"))).isEmpty();
        ok("DELETE /subjects/orders-value/versions/1");
        assertThat(cluster.await(cluster.registry(broker).validationObstacle("orders"))).isEmpty();
    }

    @Test
    void largeBatchesLeaveTheNetworkThreadAndHugeOnesAreRejected() {
        register("orders-value", "\"bytes\"");
        assertThat(problems(true, value(1, ORDER))).isEmpty();
        ByteBuffer large = batch(Codec.GZIP, List.of(), value(1, new byte[2 << 20]));

        assertThat(validation().validateNow("orders", true, large, Room.UNSHARED).decided())
                .isFalse();
        assertThat(problemsOf(true, large)).isEmpty();
        assertThatThrownBy(() ->
                        problemsOf(
                                true, batch(Codec.GZIP, List.of(), value(1, new byte[17 << 20]))))
                .hasMessageContaining("send smaller batches");
    }

    @Test
    void aBatchThatTakesTooLongLeavesTheNetworkThreadAndIsThenRejected() {
        register("orders-value", V1);
        assertThat(problems(true, value(1, ORDER))).isEmpty();
        ByteBuffer batch =
                batch(
                        Codec.NONE,
                        List.of(),
                        Collections.nCopies(1000, value(1, ORDER)).toArray(ByteBuffer[]::new));
        cluster.msPerClockReading = 100;

        assertThat(validation().validateNow("orders", true, batch, Room.UNSHARED).decided())
                .isFalse();
        assertThatThrownBy(() -> problemsOf(true, batch)).hasMessageContaining("takes more than");
    }

    @Test
    void aCostlyPatternIsNotMatchedOnTheNetworkThread() {
        register("orders-value", json("{'pattern':'[a-z]{1,1000}@'}"), "'schemaType':'JSON'");
        ByteBuffer batch =
                batch(
                        Codec.NONE,
                        List.of(),
                        value(1, ('"' + "a".repeat(1000) + "@\"").getBytes(UTF_8)));

        assertThat(problemsOf(true, batch)).isEmpty();
        assertThat(validation().validateNow("orders", true, batch, Room.UNSHARED).decided())
                .isFalse();
    }

    @Test
    void manySmallSlowBatchesLeaveTheNetworkThreadForAWhile() {
        register("orders-value", "{}", "'schemaType':'JSON'");
        ByteBuffer batch = batch(Codec.NONE, List.of(), value(1, (byte) '1'));
        assertThat(problemsOf(true, batch)).isEmpty();
        Supplier<Boolean> decided =
                () -> validation().validateNow("orders", true, batch, Room.UNSHARED).decided();

        cluster.msPerClockReading = 5;
        assertThat(Stream.generate(decided).limit(10)).startsWith(true).endsWith(false);
        cluster.run(1000);
        assertThat(decided.get()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"User:ann, other", "User:bob, orders"})
    void anotherTopicOrUserOvertakesASlowBatchWhoseRecordsAreEachCheckedOnce(
            String user, String topic) {
        register("orders-value", V1);
        register("other-value", V1);
        ByteBuffer[] values =
                IntStream.range(0, 400)
                        .mapToObj(i -> i % 8 == 7 ? value(1) : value(1, ORDER))
                        .toArray(ByteBuffer[]::new);
        cluster.msPerClockReading = 20;

        var slow =
                validation()
                        .validateLater(
                                "User:ann", "orders", true, batch(Codec.GZIP, List.of(), values));
        var fast =
                validation()
                        .validateLater(
                                user, topic, true, batch(Codec.NONE, List.of(), value(1, ORDER)));

        assertThat(cluster.await(fast)).isEmpty();
        assertThat(slow).isNotDone();
        assertThat(cluster.await(slow).orElseThrow().records().stream().map(bad -> bad.index()))
                .isEqualTo(IntStream.range(0, 50).mapToObj(i -> 8 * i + 7).toList());
    }
}
