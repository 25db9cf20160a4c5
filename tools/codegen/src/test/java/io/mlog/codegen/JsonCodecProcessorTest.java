package io.mlog.codegen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tests of the module {@code protocol} check what the generated codecs do. */
class JsonCodecProcessorTest {
    private static final String PROTOCOL =
"""
package io.mlog.protocol;
import io.mlog.model.*;
import java.util.*;
@interface Codec {}
@interface Default { String value() default ""; }
@interface NullIfEmpty {}
interface Message { default String type() { return ""; } }
interface RpcRequest<R> extends Message { default void authorize(AccessCheck access) {} }
interface RpcResponse extends Message {}
enum Destination { ANY_BROKER, LEADER, COORDINATOR }
enum Impact { READ }
enum Sender { CLIENT }
record RequestType(String name, Class<?> in, Class<?> out, Destination to, Impact e, Sender by) {}
@interface Sent { Destination to(); Impact impact(); Sender by() default Sender.CLIENT; }
class Requires {
    @interface Nothing { String value(); }
    @interface Topic { String value(); String field() default "topic"; }
}
interface JsonReader {
    String nextField();
    void skip();
    void object();
    <T> T required(String name, T value);
    @Codec String string();
}
interface JsonWriter {
    void field(String name);
    void beginObject();
    void endObject();
    @Codec void value(String value);
}
record Part(String name) {}
class Ping {
    %s record Request(%s) implements RpcRequest<Response> { %s }
    record Response() implements RpcResponse {}
}
""";

    private static final String MODEL = "package io.mlog.model; public interface %s {}";
    private static final String SENT = "@Sent(to = Destination.ANY_BROKER, impact = Impact.READ) ";
    private static final String OPEN = "@Requires.Nothing(\"a test\") ";

    @TempDir private Path directory;

    /** Returns the compiler's messages for a request with these components. */
    private String compile(String components) throws IOException {
        return compile(SENT + OPEN, components, "");
    }

    private String compile(String annotations, String components, String body) throws IOException {
        Path source =
                Files.writeString(
                        directory.resolve("Ping.java"),
                        PROTOCOL.formatted(annotations, components, body));
        ByteArrayOutputStream messages = new ByteArrayOutputStream();
        ToolProvider.getSystemJavaCompiler()
                .run(
                        null,
                        messages,
                        messages,
                        "-processor",
                        JsonCodecProcessor.class.getName(),
                        "-d",
                        directory.toString(),
                        source.toString(),
                        modelType("AccessCheck"),
                        modelType("TopicPartition"));
        return messages.toString(StandardCharsets.UTF_8);
    }

    private String modelType(String name) throws IOException {
        return Files.writeString(directory.resolve(name + ".java"), MODEL.formatted(name))
                .toString();
    }

    @Test
    void aRequestWithoutItsDeclarationDoesNotCompile() throws IOException {
        assertThat(compile(OPEN, "", "")).contains("the request Ping needs @Sent");
        assertThat(compile(SENT, "", "")).contains("the request Ping needs either @Requires");
        assertThat(compile(SENT, "", "void authorize() {}")).contains("needs either @Requires");
    }

    @Test
    void aHandWrittenCheckReplacesTheAnnotations() throws IOException {
        String check = "@Override public void authorize(AccessCheck access) {}";
        assertThat(compile(SENT + OPEN, "", check)).contains("needs either @Requires");
        assertThat(compile(SENT, "", check)).isEmpty();
    }

    @Test
    void aDeclarationThatRefersToAMissingFieldIsAnError() throws IOException {
        assertThat(compile(SENT + "@Requires.Topic(\"READ\")", "String name", ""))
                .contains("missing field 'topic'");
        assertThat(compile(SENT.replace("ANY_BROKER", "LEADER") + OPEN, "String topic", ""))
                .contains("missing field 'partition'");
        assertThat(compile(SENT.replace("ANY_BROKER", "COORDINATOR") + OPEN, "", ""))
                .contains("needs @Requires.Group");
    }

    @Test
    void aNewMessageAndItsNestedRecordsGetCodecsWhateverTheirFieldsAreCalled() throws IOException {
        assertThat(compile("String in, String out, String value, Part name")).isEmpty();

        Path generated = directory.resolve("io/mlog/protocol");
        assertThat(generated.resolve("PartJson.class")).exists();
        assertThat(generated.resolve("MessageTable.java"))
                .content()
                .contains(
                        "case \"Ping\" -> PingJson.readRequest",
                        "case \"PingResponse\" -> PingJson.writeResponse");
    }

    @Test
    void aTypeWithoutACodecIsAnErrorAtItsComponent() throws IOException {
        assertThat(compile("java.time.Duration time"))
                .contains("java.time.Duration has no JSON form", "@Codec");
    }

    @Test
    void anAnnotationThatWouldHaveNoEffectIsAnError() throws IOException {
        assertThat(compile("@Default Optional<String> name")).contains("only on other fields");
        assertThat(compile("@NullIfEmpty String name")).contains("only on optional fields");
    }
}
