package io.mlog.protocol;

import static io.mlog.protocol.BatchFrameFuzzTest.FETCHED;
import static io.mlog.protocol.BatchFrameFuzzTest.PRODUCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

final class ClientCodecTest {
    private final ClientCodec codec = new ClientCodec();

    @Test
    void aBrokerThatIgnoresTheOfferGetsOnlyTheDocumentedForm() throws IOException {
        ByteArrayOutputStream documented = new ByteArrayOutputStream();
        RequestCodec.encode(9, PRODUCE, documented);
        String offering = documented.toString(UTF_8).replaceFirst("}$", ",\"batchFrames\":true}");

        assertThat(encode(PRODUCE)).asString(UTF_8).isEqualTo(offering);
        codec.decode(
                "{\"id\":9,\"type\":\"ProduceBatchResponse\",\"baseOffset\":0,\"lastOffset\":1}"
                        .getBytes(UTF_8));
        assertThat(encode(PRODUCE)).asString(UTF_8).isEqualTo(offering);
    }

    @Test
    void aConfirmedConnectionSendsTheRecordsAsABatch() throws IOException {
        codec.decode(BatchFrameFuzzTest.response());

        var decoded = (RequestCodec.Accepted) RequestCodec.decode(encode(PRODUCE));

        assertThat(decoded.request()).isEqualTo(PRODUCE);
        assertThat(((ProduceBatch.Request) decoded.request()).records())
                .isInstanceOf(BatchedRecords.class);
    }

    @Test
    void fetchedRecordsDoNotReferToTheirFrame() throws IOException {
        byte[] payload = BatchFrameFuzzTest.response();
        var response = (FetchBatch.Response) codec.decode(payload).response();
        Arrays.fill(payload, (byte) 0);

        assertThat(response.entries()).isEqualTo(FETCHED);
    }

    /** The response's pause is the size that its quota was charged. */
    @Test
    void aQuotaCountsTheBatches() throws IOException {
        byte[] payload = BatchFrameFuzzTest.response();

        assertThat(codec.decode(payload).throttleMs())
                .isEqualTo(payload.length - ",\"throttleMs\":100".length());
    }

    @Test
    void aClientNeedsNoCodecLibrary() throws Exception {
        List<URL> classPath = new ArrayList<>();
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            if (!entry.matches(".*(zstd-jni|lz4-java|snappy-java).*")) {
                classPath.add(Path.of(entry).toUri().toURL());
            }
        }
        try (var loader =
                new URLClassLoader(
                        classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThatThrownBy(() -> loader.loadClass("org.xerial.snappy.Snappy"))
                    .isInstanceOf(ClassNotFoundException.class);
            var exchange =
                    (Callable<?>)
                            loader.loadClass(Exchange.class.getName())
                                    .getConstructor()
                                    .newInstance();

            assertThat(exchange.call()).isEqualTo(BatchFrameFuzzTest.request());
        }
    }

    /** Decodes a response with a batch, and encodes a request with one. */
    public static final class Exchange implements Callable<byte[]> {
        @Override
        public byte[] call() throws IOException {
            return BatchFrameFuzzTest.request();
        }
    }

    private byte[] encode(RpcRequest<?> request) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        codec.encode(9, request, out);
        return out.toByteArray();
    }
}
