package io.mlog.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The two spellings of a Protobuf map in a new cluster. See also {@link RegistryUpgradeTest}. */
class MapEntriesTest extends RegistryFixture {
    private static final String TYPE = "'schemaType':'PROTOBUF'";
    private static final String NESTED = "message N { int32 n = 1; }";
    private static final String MAP = file("map<string, int32> tags = 1;");
    private static final String EXPLICIT =
            file(
                    "repeated TagsEntry tags = 1; message TagsEntry { option map_entry = true; string key = 1; int32 value = 2; }");

    @BeforeEach
    void bootstrap() {
        cluster.upgraded = false;
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "other"})
    void anEntryThatChangesAMessageIndexGetsItsOwnId(String subject) {
        int map = register("first", MAP, TYPE);
        int explicit = register(subject, EXPLICIT, TYPE);

        assertThat(ok("GET /schemas/ids/" + explicit).path("schema").asText())
                .containsSubsequence("message TagsEntry", "message N");
        assertThat(register("first", MAP, TYPE)).isEqualTo(map).isEqualTo(lookUp("first", MAP));
        assertThat(register(subject, EXPLICIT, TYPE))
                .isEqualTo(explicit)
                .isEqualTo(lookUp(subject, EXPLICIT));
    }

    @Test
    void anEntryThatChangesNoIndexSharesTheId() {
        assertThat(register("s", MAP.replace(NESTED, ""), TYPE))
                .isEqualTo(register("s", EXPLICIT.replace(NESTED, ""), TYPE));
    }

    @Test
    void aMapFindsTheExplicitForm() {
        assertThat(register("s", EXPLICIT, TYPE)).isEqualTo(register("s", MAP, TYPE));
    }

    @Test
    void aSerializerThatCannotAddAVersionStillFindsTheMap() {
        int map = register("s", MAP, TYPE);

        assertThat(lookUp("s", EXPLICIT)).isEqualTo(map);
        setMode("s", "READONLY");
        assertThat(register("s", EXPLICIT, TYPE)).isEqualTo(map);
    }

    private int lookUp(String subject, String text) {
        return ok("POST /subjects/" + subject, body(text, TYPE)).path("id").asInt();
    }

    private static String file(String map) {
        return "syntax = \"proto3\"; message M { %s %s }".formatted(map, NESTED);
    }
}
