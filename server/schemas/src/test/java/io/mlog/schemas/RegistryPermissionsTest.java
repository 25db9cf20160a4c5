package io.mlog.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.FakeCaller;
import io.mlog.model.Operation;
import io.mlog.services.security.Caller;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RegistryPermissionsTest extends RegistryFixture {
    private static final String USES_SECRET =
            "'references':[{'name':'Secret','subject':'secret','version':1}]";
    private static final String WITH_SECRET = avro("{'name':'s','type':'Secret'}");

    private final List<String> audit = new ArrayList<>();

    @BeforeEach
    void registerSubjects() {
        register("orders-value", V1);
        register("secret", json("{'type':'fixed','name':'Secret','size':1}"));
    }

    /** Each grant is such as {@code WRITE orders}, and implies DESCRIBE. */
    private void grant(String... grants) {
        caller =
                new FakeCaller(
                        (operation, _, name) ->
                                Stream.of(grants)
                                        .anyMatch(each ->
                                                each.equals(operation + " " + name)
                                                        || (operation == Operation.DESCRIBE
                                                                && each.endsWith(" " + name))),
                        audit);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    DESCRIBE orders             | GET /schemas/ids/1                                |
                    DESCRIBE orders             | GET /schemas/ids/1/schema                         |
                    DESCRIBE orders             | GET /schemas/ids/1/sample                         |
                    DESCRIBE orders             | GET /schemas/ids/1/versions                       |
                    DESCRIBE orders             | GET /subjects/orders-value/versions               |
                    DESCRIBE orders             | GET /subjects/orders-value/versions/1             |
                    DESCRIBE orders             | GET /subjects/orders-value/versions/1/referencedby |
                    DESCRIBE orders             | GET /subjects/orders-value/metadata               |
                    DESCRIBE orders             | GET /schemas/ids/1?format=resolved                |
                    DESCRIBE orders             | GET /config/orders-value?defaultToGlobal=true     |
                    DESCRIBE orders             | POST /subjects/orders-value                       | V1
                    DESCRIBE orders             | POST /compatibility/subjects/orders-value/versions | V1
                    WRITE orders                | POST /subjects/orders-key/versions                | V1
                    WRITE shop.Order            | POST /subjects/:.test:shop.Order/versions         | V1
                    DELETE orders               | DELETE /subjects/orders-value                     |
                    DELETE orders               | DELETE /subjects/orders-value/versions/1          |
                    ALTER_CONFIGS orders        | PUT /config/orders-value                          | {'compatibility':'NONE'}
                    ALTER_CONFIGS orders        | PUT /mode/orders-value                            | {'mode':'READONLY'}
                    ALTER_CONFIGS kafka-cluster | PUT /config                                       | {'compatibility':'NONE'}
                    ALTER_CONFIGS kafka-cluster | PUT /config/:.test:                               | {'compatibility':'NONE'}
                    ALTER_CONFIGS kafka-cluster | DELETE /mode                                      |
                    ALTER_CONFIGS kafka-cluster | DELETE /schemas/lost                              |
                    """)
    void aRouteNeedsItsPermission(String needed, String line, @Nullable String content) {
        String body = content == null ? "" : content.equals("V1") ? body(V1) : json(content);
        String resource = needed.substring(needed.indexOf(' '));
        grant(
                needed.startsWith("DESCRIBE")
                        ? new String[] {"WRITE other", "ALTER_CONFIGS kafka-cluster"}
                        : Stream.of("WRITE", "DELETE", "ALTER_CONFIGS")
                                .map(operation -> operation + resource)
                                .filter(each -> !each.equals(needed))
                                .toArray(String[]::new));
        assertThat(assertFails(40301, line, body)).contains("User:ann");
        assertThat(audit).containsExactly("denied " + needed);

        if (content != null) {
            grant("WRITE other");
            assertFails(40301, line, "{ not JSON");
        }

        grant(needed);
        ok(line, body);
    }

    @Test
    void theClusterIdNeedsNoPermission() {
        grant();

        assertGives(
                "GET /v1/metadata/id",
                "{'id':'','scope':{'path':[],'clusters':{'kafka-cluster':'simulated','schema-registry-cluster':'schema-registry'}}}");
    }

    @Test
    void listsOmitWhatTheCallerMayNotDescribe() {
        register(":.hidden:other", V1);
        register("other", V1);
        grant("DESCRIBE orders");

        assertGives("GET /subjects", "['orders-value']");
        assertGives("GET /schemas/ids/1/subjects", "['orders-value']");
        assertGives("GET /contexts", "['.']");
        assertThat(ok("GET /schemas")).hasSize(1);
        assertThat(audit).isEmpty();
    }

    @Test
    void aReaderMayReadWhatItsSchemasReferenceButCannotReferenceMore() {
        String guid = ok("GET /schemas/ids/2").path("guid").asText();
        grant("WRITE billing");
        assertFails(40301, "GET /schemas/guids/" + guid);
        assertFails(40301, "POST /subjects/billing-value/versions", body(WITH_SECRET, USES_SECRET));

        caller = Caller.UNRESTRICTED;
        register("billing-value", WITH_SECRET, USES_SECRET);
        grant("WRITE billing");

        ok("GET /subjects/secret/versions/1");
        ok("GET /schemas/guids/" + guid);
        assertFails(40301, "GET /subjects/secret/versions/latest");
    }

    @ParameterizedTest
    @CsvSource({"pay-eu", ":.test:pay-eu", "pay-eu-key"})
    void aSubjectThatAnotherTopicAcceptsNeedsWriteOnThatTopic(String subject) {
        cluster.topics.addAll(List.of("pay", "pay-eu"));
        ok("PUT /config/pay-eu-key", json("{'alias':'pay-eu'}"));
        grant("WRITE pay-eu", "WRITE team-common");

        assertThat(assertFails(40301, "POST /subjects/" + subject + "/versions", body(V1)))
                .contains("--operation WRITE --topic pay");
        assertThat(audit).containsExactly("denied WRITE pay");
        register("pay-eu-value", V1);
        register("team-common", V1);

        grant("WRITE pay-eu", "WRITE pay");
        int id = register(subject, V1);
        grant("WRITE pay-eu");
        assertThat(register(subject, V1)).isEqualTo(id);
    }

    @Test
    void anAliasGrantsNothing() {
        ok("PUT /config/orders-key", json("{'alias':'secret'}"));
        grant("WRITE orders");

        assertFails(40301, "GET /subjects/orders-key/versions/1");
    }

    @Test
    void aWriterMaySetOnlyTheLevelThatAlreadyApplies() {
        grant("WRITE orders");

        setLevel("orders-value", "BACKWARD");

        assertFails(40408, "GET /config/orders-value");
    }

    @Test
    void importingNeedsThePermissionOnTheCluster() {
        grant("ALTER_CONFIGS billing", "WRITE billing");
        assertFails(40301, "PUT /mode/billing", json("{'mode':'IMPORT'}"));

        grant("ALTER_CONFIGS billing", "ALTER_CONFIGS kafka-cluster");
        setMode("billing", "IMPORT");

        grant("WRITE billing");
        assertFails(40301, "POST /subjects/billing/versions", body(V2, "'id':2147483647"));
    }

    @Test
    void eachChangeIsAuditedOnce() {
        grant("WRITE orders", "DELETE orders");

        register("orders-value", V2);
        register("orders-value", V2);
        ok("DELETE /subjects/orders-value/versions/2");

        assertThat(audit)
                .containsExactly(
                        "register version 2 with ID 3: subject orders-value",
                        "soft-delete version 2: subject orders-value");
    }
}
