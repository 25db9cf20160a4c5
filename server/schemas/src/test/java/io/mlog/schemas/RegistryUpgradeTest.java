package io.mlog.schemas;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.mlog.services.schemas.SchemaService;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A registry that release 0.2.0 wrote. One resource has the records of its topic, where the subject
 * {@code mirrored} was produced directly. The other has each registration with that release's
 * response, and a payload with the JSON to which that release decoded it.
 */
class RegistryUpgradeTest extends RegistryFixture {
    private static final String MIRRORED_LEGACY = "a05c6ee5-8578-2fc8-611d-6b9f706c6139";
    private static final String MIRRORED_CONFLUENT = "22804abf-ef40-9083-6199-cc1f03868964";

    private List<JsonNode> registrations = List.of();

    @BeforeEach
    void load() throws IOException {
        for (String line : lines("0.2.0-topic.tsv")) {
            String[] record = line.split("\t", 2);
            cluster.write(record[0], record[1]);
        }
        registrations =
                lines("0.2.0-registrations.jsonl").stream().map(RegistryFixture::parse).toList();
        assertThat(registrations).hasSameSizeAs(cluster.log).isNotEmpty();
    }

    private static List<String> lines(String resource) throws IOException {
        try (InputStream in = RegistryUpgradeTest.class.getResourceAsStream(resource)) {
            return new String(Objects.requireNonNull(in).readAllBytes(), UTF_8).lines().toList();
        }
    }

    @Test
    void everySchemaKeepsItsIdAndVersion() {
        for (JsonNode old : registrations) {
            for (String route : List.of("", "/versions")) {
                JsonNode now =
                        ok(
                                "POST /subjects/" + old.path("subject").asText() + route,
                                old.path("request").toString());

                assertThat(now.path("id")).as("%s", old).isEqualTo(old.path("id"));
                assertThat(now.path("version")).as("%s", old).isEqualTo(old.path("version"));
                assertThat(now.path("guid").asText())
                        .isEqualTo(
                                old.path("guid")
                                        .asText()
                                        .replace(MIRRORED_LEGACY, MIRRORED_CONFLUENT));
            }
        }
    }

    @Test
    void everySchemaKeepsItsIdInANewSubject() {
        for (JsonNode old : registrations) {
            JsonNode now =
                    ok(
                            "POST /subjects/new" + cluster.log.size() + "/versions",
                            old.path("request").toString());

            assertThat(now.path("id")).as("%s", old).isEqualTo(old.path("id"));
        }
    }

    @Test
    void aVersionThatInheritedNothingKeepsItsIdAfterASoftDelete() {
        ok("DELETE /subjects/owned/versions/3");

        assertThat(register("owned", json("['null','string']"))).isEqualTo(7);
    }

    @ParameterizedTest
    @ValueSource(strings = {"default", "owned", "later", "map", "pattern", "mirrored"})
    void aSoftDeletedSubjectGetsItsIdsBack(String subject) {
        ok("DELETE /subjects/" + subject);

        for (JsonNode old : registrationsOf(subject)) {
            JsonNode now =
                    ok("POST /subjects/" + subject + "/versions", old.path("request").toString());

            assertThat(now.path("id")).as("%s", old).isEqualTo(old.path("id"));
        }
    }

    @Test
    void anInvalidDefaultIsAcceptedOnlyAfterTheSchemaThatItFollowed() {
        String first = registrationsOf("default").getFirst().at("/request/schema").asText();
        String invalid = registrationsOf("default").getLast().at("/request/schema").asText();
        assertFails(409, "POST /subjects/item/versions", body(invalid));

        ok("DELETE /subjects/default/versions/2");
        assertThat(register("default", invalid)).isEqualTo(4);

        ok("DELETE /subjects/default/versions/3");
        register("default", first.replace("\"fields\"", "\"doc\":\"d\",\"fields\""));
        assertFails(409, "POST /subjects/default/versions", body(invalid));
    }

    @Test
    void aSoftDeletedVersionMustStillBeCompatible() {
        setLevel("a", "NONE");
        register("a", V1);
        register("a", WITH_EMAIL);
        ok("DELETE /subjects/a/versions/2");
        setLevel("a", "BACKWARD");

        assertFails(409, "POST /subjects/a/versions", body(WITH_EMAIL));
    }

    @Test
    void aSoftDeletedVersionInheritsRulesThatWereAddedAfterTheUpgrade() {
        ok("DELETE /subjects/owned/versions/3");
        ok(
                "POST /subjects/owned/versions",
                json("{'ruleSet':{'domainRules':[{'name':'encrypt'}]}}"));

        int id = register("owned", json("['null','string']"));

        assertThat(ok("GET /schemas/ids/" + id).at("/ruleSet/domainRules/0/name").asText())
                .isEqualTo("encrypt");
    }

    @Test
    void aSoftDeletedDuplicateYieldsToTheVersionWithReferences() {
        ok("DELETE /subjects/order/versions/2");

        assertThat(
                        register(
                                "order",
                                registrationsOf("order").getLast().at("/request/schema").asText()))
                .isEqualTo(2);
    }

    private List<JsonNode> registrationsOf(String subject) {
        return registrations.stream()
                .filter(each -> each.path("subject").asText().equals(subject))
                .toList();
    }

    @Test
    void oldRecordsDecodeAsBeforeByIdAndByGuid() {
        for (JsonNode old : registrations) {
            String payload = old.path("payload").asText();
            // The three bytes of message indexes belong to the header.
            int indexes = old.at("/request/schemaType").asText().equals("PROTOBUF") ? 6 : 0;
            String header =
                    "01"
                            + old.path("guid").asText().replace("-", "")
                            + payload.substring(0, indexes);

            assertThat(decode(null, "%010x%s".formatted(old.path("id").asInt(), payload)))
                    .isEqualTo(old.path("decoded").asText())
                    .isEqualTo(decode(bytes(header), payload.substring(indexes)));
        }
    }

    private String decode(@Nullable ByteBuffer header, String value) {
        SchemaService.Decoder decoder = cluster.registry(broker).decoder("t", caller);
        SchemaService.Decoded decoded =
                cluster.awaitBlocking(() -> decoder.decode(false, header, bytes(value), 1000))
                        .orElseThrow();
        return new String(Objects.requireNonNull(decoded.json(), decoded.problem()), UTF_8);
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(hex));
    }

    @Test
    void bothGuidsResolveUntilTheSchemaIsDeletedPermanently() {
        List<String> guids = List.of(MIRRORED_LEGACY, MIRRORED_CONFLUENT);
        deletePermanently("reused");
        ok("DELETE /subjects/mirrored/versions/1");
        assertThat(
                        new String(
                                Objects.requireNonNull(cluster.log.getLast().value()).toByteArray(),
                                UTF_8))
                .contains("IoBKv+9AkINhmcwfA4aJZA==");
        cluster.compact(true);
        cluster.restart(broker);

        guids.forEach(each ->
                assertGives("GET /schemas/guids/" + each + "/ids", "[{'context':'.','id':50}]"));
        ok("DELETE /subjects/mirrored/versions/1?permanent=true");
        guids.forEach(each -> assertFails(40403, "GET /schemas/guids/" + each));
    }
}
