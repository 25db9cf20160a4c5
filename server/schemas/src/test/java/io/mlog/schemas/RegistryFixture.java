package io.mlog.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.mlog.formats.JsonTrees;
import io.mlog.services.schemas.RegistryApi;
import io.mlog.services.security.Caller;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends requests to a simulated cluster of two brokers, of which the first leads. */
abstract class RegistryFixture {
    static final String V1 = avro("{'name':'id','type':'long'}");
    static final String V2 =
            avro("{'name':'id','type':'long'},{'name':'note','type':'string','default':''}");
    static final String WITH_EMAIL =
            avro("{'name':'id','type':'long'},{'name':'email','type':'string'}");

    SimulatedCluster cluster = new SimulatedCluster(2, 1, 200 << 20);
    Caller caller = Caller.UNRESTRICTED;
    int broker = 1;

    static String avro(String fields) {
        return json("{'type':'record','name':'Order','fields':[" + fields + "]}");
    }

    /** Test texts use single quotes. */
    static String json(String text) {
        return text.replace('\'', '"');
    }

    /** A request body; {@code more} are further fields. */
    static String body(String schema, String... more) {
        return "{\"schema\":"
                + TextNode.valueOf(schema)
                + Stream.of(more).map(field -> "," + json(field)).collect(Collectors.joining())
                + "}";
    }

    static JsonNode parse(String json) {
        try {
            return JsonTrees.MAPPER.readTree(json);
        } catch (JsonProcessingException e) {
            throw new AssertionError(json, e);
        }
    }

    /**
     * @param line such as {@code GET /subjects}
     */
    RegistryApi.Response call(String line, String body) {
        String[] words = line.split(" ", 2);
        return cluster.await(
                cluster.registry(broker)
                        .call(
                                new RegistryApi.Request(
                                        words[0], words[1], body, caller, "127.0.0.1"),
                                false));
    }

    JsonNode ok(String line, String body) {
        RegistryApi.Response response = call(line, body);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return parse(response.body());
    }

    JsonNode ok(String line) {
        return ok(line, "");
    }

    void assertGives(String line, String expected) {
        assertThat(ok(line)).isEqualTo(parse(json(expected)));
    }

    /** Returns the message. */
    String assertFails(int code, String line, String body) {
        RegistryApi.Response response = call(line, body);
        assertThat(parse(response.body()).path("error_code").asInt())
                .as(response.body())
                .isEqualTo(code);
        assertThat(String.valueOf(code)).startsWith(String.valueOf(response.status()));
        return parse(response.body()).path("message").asText();
    }

    String assertFails(int code, String line) {
        return assertFails(code, line, "");
    }

    int register(String subject, String schema, String... more) {
        return ok("POST /subjects/" + subject + "/versions", body(schema, more)).path("id").asInt();
    }

    void write(String key, @Nullable String value) {
        cluster.write(json(key), value == null ? null : json(value));
    }

    void writeSchema(
            String subject, int version, int id, String schema, String moreKey, String... more) {
        String names = "'subject':'%s','version':%d".formatted(subject, version);
        cluster.write(
                json("{'keytype':'SCHEMA'," + names + ",'magic':1" + moreKey + "}"),
                body(
                        schema,
                        Stream.concat(Stream.of(names, "'id':" + id), Stream.of(more))
                                .toArray(String[]::new)));
    }

    void deletePermanently(String subject) {
        ok("DELETE /subjects/" + subject);
        ok("DELETE /subjects/" + subject + "?permanent=true");
    }

    void setLevel(String subject, String level) {
        ok("PUT /config/" + subject, json("{'compatibility':'" + level + "'}"));
    }

    void setMode(String subject, String mode) {
        ok("PUT /mode/" + subject + "?force=true", json("{'mode':'" + mode + "'}"));
    }
}
