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
import java.util.*;
@interface Codec {}
@interface Default { String value() default ""; }
@interface NullIfEmpty {}
interface Message { default String type() { return ""; } }
sealed interface RpcRequest<R> extends Message permits Ping.Request {}
sealed interface RpcResponse extends Message permits Ping.Response {}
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
    record Request(%s) implements RpcRequest<Response> {}
    record Response() implements RpcResponse {}
}
""";

    @TempDir private Path directory;

    /** Returns the compiler's messages for a request with these components. */
    private String compile(String components) throws IOException {
        Path source =
                Files.writeString(directory.resolve("Ping.java"), PROTOCOL.formatted(components));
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
                        source.toString());
        return messages.toString(StandardCharsets.UTF_8);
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
