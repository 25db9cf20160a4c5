package io.mlog.console.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.model.MlogException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ReplyTest {
    @Test
    void omittedFieldsHaveTheirDefaultsAndUnknownFieldsAreIgnored() {
        SchemaResponse response =
                reply(200, "{'schema':'x','guid':{'a':[1]},'metadata':null}")
                        .as(SchemaResponse.class);

        assertThat(response.toSchema()).isEqualTo(new Schema("AVRO", List.of(), "x"));
        assertThat(response.hasMetadataOrRules()).isFalse();
    }

    @Test
    void fieldsMayComeInAnyOrder() {
        SchemaResponse response =
                reply(
                                200,
                                "[{'ruleSet':{},'id':7,'references':[{'version':1,'subject':'b','name':'B'}],'schema':'x','schemaType':'JSON','version':2,'subject':'a'}]")
                        .listOf(SchemaResponse.class)
                        .getFirst();

        assertThat(response.toVersion())
                .isEqualTo(
                        new SubjectVersion(
                                "a",
                                2,
                                7,
                                new Schema(
                                        "JSON", List.of(new Schema.Reference("B", "b", 1)), "x")));
        assertThat(response.hasMetadataOrRules()).isTrue();
        assertThat(reply(200, "3").as(Integer.class)).isEqualTo(3);
        assertThat(reply(200, "{'a':true}").fields()).isEqualTo(Map.of("a", true));
    }

    @Test
    void errorsAreThrownWithTheMessageOfTheRegistry() {
        Reply error = reply(404, "{'error_code':40401,'message':'no subject'}");

        assertThat(error.is(Reply.NO_SUBJECT)).isTrue();
        assertThat(error.is(Reply.NO_VERSION)).isFalse();
        assertThatThrownBy(() -> error.listOf(String.class)).hasMessage("no subject");
    }

    @Test
    void responsesOfAnotherFormAreReported() {
        assertThatThrownBy(() -> reply(200, "[1]").as(SchemaResponse.class))
                .isInstanceOf(MlogException.class)
                .hasMessageStartingWith("unexpected response from the schema registry");
    }

    private static Reply reply(int status, String json) {
        return new Reply(status, json.replace('\'', '"'));
    }
}
