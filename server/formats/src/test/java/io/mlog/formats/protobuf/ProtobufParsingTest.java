package io.mlog.formats.protobuf;

import static io.mlog.formats.protobuf.Examples.PROTO3;
import static io.mlog.formats.protobuf.Examples.base64;
import static io.mlog.formats.protobuf.Examples.descriptor;
import static io.mlog.formats.protobuf.Examples.fromJson;
import static io.mlog.formats.protobuf.Examples.parse;
import static io.mlog.formats.protobuf.Examples.proto3;
import static io.mlog.formats.protobuf.Examples.resource;
import static io.mlog.formats.protobuf.Examples.toJson;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.mlog.formats.Import;
import io.mlog.formats.InvalidSchemaException;
import io.mlog.scale.Scale;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class ProtobufParsingTest {
    @ParameterizedTest
    @ValueSource(strings = {"order", "legacy", "edition", "groups"})
    void aTextAndTheDescriptorOfProtocHaveOneIdentity(String name) {
        ProtobufSchema text = parse(resource(name + ".proto"));

        assertThat(parse(resource(name + ".base64")).identity()).isEqualTo(text.identity());
        assertThat(parse(text.canonical()).canonical()).isEqualTo(text.canonical());
        assertThat(parse(text.serialized().orElseThrow()).identity()).isEqualTo(text.identity());
    }

    @ParameterizedTest
    @ValueSource(strings = {"order", "legacy", "edition", "groups"})
    void theSerializedFormHasTheTypesOfProtocInTheSameOrder(String name) {
        FileDescriptorProto expected = descriptor(resource(name + ".base64"));
        FileDescriptorProto ours =
                descriptor(parse(resource(name + ".proto")).serialized().orElseThrow());

        assertThat(structure(ours.getMessageTypeList()))
                .isEqualTo(structure(expected.getMessageTypeList()));
        assertThat(ours.getExtensionList()).isEqualTo(expected.getExtensionList());
        assertThat(ours.getDependencyList()).isEqualTo(expected.getDependencyList());
        assertThat(ours.getServiceList()).isEqualTo(expected.getServiceList());
    }

    /** Options and defaults have several encodings, and the identity covers them. */
    private static List<DescriptorProto> structure(List<DescriptorProto> messages) {
        return messages.stream()
                .map(message -> {
                    DescriptorProto.Builder copy = message.toBuilder().clearOptions();
                    copy.getFieldBuilderList().forEach(f -> f.clearOptions().clearDefaultValue());
                    return copy.build();
                })
                .toList();
    }

    @Test
    void theCanonicalTextHasOneDeclarationPerLine() {
        String text =
                "\ufeffsyntax='proto3';\r\npackage a.b;// x\r\nmessage M{a.b.N n=2;oneof o{int32 i=1;}}message N{}";

        assertThat(parse(text).canonical())
                .isEqualTo(
                        """
                        syntax = "proto3";
                        package a.b;

                        message M {
                          N n = 2;
                          oneof o {
                            int32 i = 1;
                          }
                        }

                        message N {
                        }
                        """);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "optional int32 a = 1;",
                "repeated int32 a = 1;",
                "int64 a = 1;",
                "int32 b = 1;",
                "int32 a = 2;",
                "oneof o { int32 a = 1; }",
                "int32 a = 1 [json_name = 'A'];",
                "int32 a = 1 [deprecated = true];",
                "int32 a = 1 [(mine) = 1];",
                "int32 a = 1; reserved 2;"
            })
    void anotherMeaningHasAnotherIdentity(String body) {
        assertThat(proto3("message M {" + body + "}").identity())
                .isNotEqualTo(proto3("message M { int32 a = 1; }").identity());
    }

    @Test
    void aHiddenTypeKeepsItsFullName() {
        String text =
                "package p; message A {} message string {} message M { message A {} .p.A x = 1; A y = 2; .p.string z = 3; }";

        assertThat(proto3(text).canonical())
                .contains(" .p.A x = 1;", " A y = 2;", " .p.string z = 3;");
    }

    @Test
    void anExplicitEntryTypeEqualsAMap() {
        String explicit =
                "message M { repeated .M.TagsEntry tags = 1; message TagsEntry { option map_entry = true; string key = 1; int32 value = 2; } }";

        assertThat(proto3(explicit).identity())
                .isEqualTo(proto3("message M { map<string, int32> tags = 1; }").identity());
    }

    @Test
    void anExplicitEntryStaysIfAMessageFollowsIt() {
        String entry =
                "message TagsEntry { option map_entry = true; string key = 1; int32 value = 2; }";
        String inner = "message Inner { int32 x = 1; }";
        String start = "package p; message M { repeated TagsEntry tags = 1;";
        ProtobufSchema schema = proto3(start + entry + inner + "}");
        String storedBy020 =
                """
                syntax = "proto3";
                package p;

                message M {
                  map<string, int32> tags = 1;
                  message Inner {
                    int32 x = 1;
                  }
                }
                """;

        assertThat(List.of(schema.canonical(), schema.normalized()))
                .allSatisfy(text ->
                        assertThat(text).containsSubsequence("message TagsEntry", "message Inner"));
        assertThat(List.of(schema.identity(), schema.normalizedIdentity()))
                .containsOnly(storedBy020);
        for (ProtobufSchema each : List.of(schema, parse(storedBy020))) {
            assertThat(toJson(each, Examples.hex("040002 0807"))).isEqualTo("{\"x\":7}");
        }
        assertThat(proto3(start + inner + entry + "}").canonical()).doesNotContain("TagsEntry");
    }

    /** The payloads are from {@code protoc --encode}. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    edition | 080118002202010228012802330a016134380142080a016b12030a0162 | {"id":1,"explicit":0,"packed":[1,2],"expanded":[1,2],"label":{"text":"a"},"size":"SMALL","labels":{"k":{"text":"b"}}}
                    groups | 0b12020805232802240cab060a0163ac06 | {"line":[{"price":{"cents":5},"weight":{"grams":2}}],"[shop.coupon]":{"code":"c"}}
                    """)
    void editionsAndGroupsHaveTheEncodingOfProtoc(String name, String payload, String json) {
        ProtobufSchema schema = parse(resource(name + ".proto"));
        byte[] record = Examples.hex("00" + payload);

        Examples.validate(schema, record);
        assertThat(toJson(schema, record)).isEqualTo(json);
        assertThat(fromJson(schema, json)).isEqualTo(record);
    }

    @Test
    void featuresDecideValidationAndCompatibility() {
        String text = resource("edition.proto");
        ProtobufSchema schema = parse(text);

        assertThat(toJson(schema, Examples.hex("00 0801 1000"))).isEqualTo("{\"id\":1}");
        assertThatThrownBy(() -> Examples.validate(schema, Examples.hex("00")))
                .hasMessageContaining("required field");
        assertThatThrownBy(() -> Examples.validate(schema, Examples.hex("00 0801 3802")))
                .hasMessageContaining("no value with the number 2");
        assertThat(
                        parse(text.replace("DELIMITED", "LENGTH_PREFIXED"))
                                .problemsReading(schema, true))
                .hasSize(1);
        assertThat(
                        parse("edition = '2023'; message M { int32 a = 1; }")
                                .problemsReading(proto3("message M { int32 a = 1; }"), true))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"edition.proto", "edition.base64"})
    void customFeaturesStayOutOfTheLibrarysStaticCache(String name) {
        var label = Linker.link(resource(name), List.of()).file().toProto().getMessageType(1);

        assertThat(label.getField(0).getOptions().getFeatures().toByteArray()).isEmpty();
        assertThat(parse(resource(name)).canonical())
                .contains("features.(pb.cpp) = {string_type: STRING}");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    optional int32 a = 1; | no label
                    group G = 1 {} | no groups
                    repeated int32 a = 1 [packed = true]; | no option packed
                    int32 a = 1 [features.field_presense = IMPLICIT]; | no such field
                    int32 a = 1 [features.field_presence = IMPLICIT, default = 1]; | cannot have a default
                    repeated int32 a = 1 [features.field_presence = EXPLICIT]; | cannot set field_presence
                    int32 a = 1 [features.message_encoding = DELIMITED]; | only a message field
                    enum E { A = 1; } | must be 0
                    """)
    void anEditionRejectsWhatProtocRejects(String body, String cause) {
        assertThatThrownBy(() -> parse("edition = '2023'; message M {" + body + "}"))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void normalizingSortsFieldsAndImportsButKeepsTheIndexesOfMessages() {
        String any = "import 'google/protobuf/any.proto';";
        String empty = "import 'google/protobuf/empty.proto';";
        String one =
                proto3(
                                any
                                        + empty
                                        + "message M { map<int32, bool> a = 1; message N {} map<int32, bool> b = 2; }")
                        .normalized();
        String two =
                proto3(
                                empty
                                        + any
                                        + "message M { map<int32, bool> b = 2; message N {} map<int32, bool> a = 1; }")
                        .normalized();

        assertThat(two).isEqualTo(one).containsSubsequence("a = 1", "message N", "b = 2");
    }

    @Test
    void confluentsOptionsReachTheDescriptorAndUndeclaredOnesStayInTheText() {
        ProtobufSchema schema =
                proto3(
                        """
                        import "confluent/meta.proto";
                        message M { string a = 1 [(confluent.field_meta).tags = "PII", (mine).x = {y: [1, "z"]}]; }
                        """);
        FieldDescriptorProto field =
                descriptor(schema.serialized().orElseThrow()).getMessageType(0).getField(0);

        assertThat(schema.canonical())
                .contains(
                        "[(confluent.field_meta) = {tags: [\"PII\"]}, (mine).x = {y: [1, \"z\"]}]");
        assertThat(field.getOptions().toByteArray()).isEqualTo(Examples.hex("8244 05 1a03 504949"));
    }

    @Test
    void everyWellKnownFileCanBeImported() {
        List<String> names =
                resource("well-known.txt")
                        .lines()
                        .filter(l -> l.startsWith("// "))
                        .map(l -> l.substring(3))
                        .toList();
        StringBuilder text = new StringBuilder();
        names.forEach(name -> text.append("import '").append(name).append("';"));
        for (String name :
                "any api descriptor duration empty field_mask source_context struct timestamp type wrappers"
                        .split(" ")) {
            text.append("import 'google/protobuf/").append(name).append(".proto';");
        }
        ProtobufSchema schema =
                proto3(
                        text
                                + "message M { google.type.Money m = 1; confluent.type.Decimal d = 2; }");

        String json = "{\"m\":{\"currency_code\":\"EUR\"},\"d\":{\"scale\":2}}";
        assertThat(toJson(schema, fromJson(schema, json))).isEqualTo(json);
    }

    @Test
    void aRegisteredImportReplacesAWellKnownOne() {
        String name = "google/protobuf/timestamp.proto";
        Import own =
                new Import(
                        name,
                        PROTO3 + "package google.protobuf; message Timestamp { string day = 1; }");
        ProtobufSchema schema =
                proto3(
                        "import '" + name + "'; message M { google.protobuf.Timestamp t = 1; }",
                        own);

        assertThat(toJson(schema, fromJson(schema, "{\"t\":{\"day\":\"x\"}}")))
                .isEqualTo("{\"t\":{\"day\":\"x\"}}");
    }

    @Test
    void importsCanBeDescriptorsAndPublic() {
        Import base =
                new Import(
                        "dir/base.proto",
                        proto3("package b; message B { int32 x = 1; }").serialized().orElseThrow());
        Import middle = new Import("middle.proto", PROTO3 + "import public 'dir/base.proto';");

        assertThat(
                        proto3("import 'middle.proto'; message M { b.B b = 1; }", base, middle)
                                .canonical())
                .contains(".b.B b = 1;");
    }

    @Test
    void anErrorInAnImportNamesTheImport() {
        Import a = new Import("a", "import 'b';");

        assertThatThrownBy(() -> proto3("import 'a';", new Import("b", "message {"), a))
                .hasMessageStartingWith("in the import \"b\": ");
        assertThatThrownBy(() -> proto3("import 'a';", new Import("b", "import 'a';"), a))
                .hasMessageContaining("imports itself");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    message M { int32 a = 1 }                           | but was '}' (line 2, column
                    message M { Nope a = 1; }                           | "Nope" is not defined
                    message M { int32 a = 1; int32 b = 1; }             | has already been used
                    message M {} message M {}                           | already defined
                    message M { int32 a = 0; }                          | must be positive
                    message M { int32 a = 19000; }                      | reserves 19000
                    message M { int32 a = 536870912; }                  | above 536870911
                    message M { reserved 1 to 3; int32 a = 2; }         | M.a: its number is reserved
                    message M { reserved 'a'; int32 a = 2; }            | its name is reserved
                    message M { reserved 1 to 3, 3; }                   | overlaps
                    message M { int32 a_b = 1; int32 aB = 2; }          | same JSON name
                    message M { map<float, int32> a = 1; }              | key of a map
                    message M { map<int32, map<int32, bool>> a = 1; }   | is not defined
                    message M { oneof o { map<int32, bool> a = 1; } }   | member of a oneof
                    message M { oneof o {} }                            | needs a field
                    message M { int32 a = 1 [default = 3]; }            | no default values
                    message M { int32 a = 1 [deprecated = 3]; }         | option deprecated: expected bool
                    enum E { A = 1; }                                   | must be 0
                    enum E { A = 0; B = 0; }                            | allow_alias
                    import 'x.proto';                                   | the import "x.proto" is unknown
                    package a..b;                                       | not a valid package
                    option a = 'b                                       | string is not closed (line 2
                    /* message M {}                                     | comment is not closed
                    message Ü {}                                        | unexpected character U+00DC
                    message M { optional group G = 1 {} }               | proto3 has no groups
                    """)
    void anInvalidSchemaIsRejectedWithItsCause(String text, String cause) {
        assertThatThrownBy(() -> proto3(text))
                .isInstanceOf(InvalidSchemaException.class)
                .hasMessageContaining(cause);
    }

    @Test
    void otherKindsOfTextAreNamed() {
        String editions =
                base64(
                        FileDescriptorProto.newBuilder()
                                .setSyntax("editions")
                                .build()
                                .toByteArray());

        assertThatThrownBy(() -> parse("edition = \"2022\";"))
                .hasMessageContaining("the edition '2022' is not supported");
        assertThatThrownBy(() -> parse(editions)).hasMessageContaining("use 2023 or 2024");
        assertThatThrownBy(() -> parse(" \n")).hasMessage("the schema is empty");
        assertThatThrownBy(() -> parse("nonsense")).hasMessageContaining("neither .proto text nor");
        assertThatThrownBy(() -> parse("message M { int32 a = 1; }"))
                .hasMessageContaining("without syntax = \"proto3\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"order", "legacy", "edition", "groups"})
    @Tag("scaled")
    void aMutatedSchemaIsRejectedOrSurvivesPrinting(String name) {
        Random random = new Random(34);
        String text = resource(name + ".proto");
        byte[] descriptor = descriptor(resource(name + ".base64")).toByteArray();
        for (int i = 0; i < Scale.of(100, 300); i++) {
            int from = random.nextInt(text.length() - 12);
            int to = random.nextInt(text.length() - 12);
            String piece = text.substring(from, from + random.nextInt(12));
            rejectedOrStable(
                    text.substring(0, to) + piece + text.substring(to + random.nextInt(12)));
            byte[] mutated = descriptor.clone();
            mutated[random.nextInt(mutated.length)] ^= (byte) (1 << random.nextInt(8));
            rejectedOrStable(base64(mutated));
        }
    }

    private static void rejectedOrStable(String text) {
        ProtobufSchema schema;
        try {
            schema = parse(text);
        } catch (InvalidSchemaException e) {
            return;
        }
        assertThat(parse(schema.canonical()).identity()).as(text).isEqualTo(schema.identity());
        assertThat(parse(schema.normalized()).problemsReading(schema, true)).as(text).isEmpty();
        assertThat(schema.serialized()).isPresent();
    }
}
