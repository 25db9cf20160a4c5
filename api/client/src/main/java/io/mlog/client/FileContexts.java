package io.mlog.client;

import io.mlog.protocol.tls.CertifiedKey;
import io.mlog.protocol.tls.KeyFile;
import io.mlog.protocol.tls.Pem;
import io.mlog.protocol.tls.SystemTrust;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context of certificate files as they are now; the last good one while they are being
 * replaced. Guarded by its monitor.
 */
final class FileContexts implements Supplier<SSLContext> {
    private static final Logger LOG = LoggerFactory.getLogger(FileContexts.class);

    private final Optional<Source> ca;
    private final Optional<Own> own;
    private List<ByteBuffer> contents;
    private SSLContext context;

    /** A file or PEM text, and its password, which is empty if it has none. */
    record Source(String name, Supplier<byte[]> bytes, String password) {
        Source(Path file, String password) {
            this(file.toString(), () -> SmallFile.bytes(file), password);
        }

        <T> T parse(Function<KeyFile, T> parser) {
            KeyFile content = new KeyFile(bytes.get(), password);
            try {
                return parser.apply(content);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(name + " " + e.getMessage(), e);
            }
        }

        /** Without the password. */
        @Override
        public String toString() {
            return name;
        }
    }

    /** The client's certificate and its key. */
    record Own(Source certificate, Source key) {
        Own(Path certificate, Path key, String password) {
            this(new Source(certificate, password), new Source(key, password));
        }

        CertifiedKey read() {
            List<X509Certificate> certificates = certificate.parse(KeyFile::certificates);
            return key.parse(file -> file.keyOf(certificates));
        }
    }

    FileContexts(Optional<Source> ca, Optional<Own> own) {
        this.ca = ca;
        this.own = own;
        this.contents = read();
        this.context = build();
    }

    @Override
    public synchronized SSLContext get() {
        try {
            List<ByteBuffer> now = read();
            if (!now.equals(contents)) {
                context = build();
                contents = now;
            }
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "cannot reload the certificates, so the previous ones remain in use: {}",
                    e.getMessage());
        }
        return context;
    }

    /**
     * The certificates and the decrypted key as PEM text, under the names of Kafka's properties.
     */
    static Map<String, String> asPem(Optional<Source> ca, Optional<Own> own) {
        Map<String, String> properties = new HashMap<>();
        ca.ifPresent(source ->
                properties.put(
                        "ssl.truststore.certificates",
                        Pem.of(source.parse(KeyFile::certificates))));
        own.map(Own::read)
                .ifPresent(key -> {
                    properties.put("ssl.keystore.certificate.chain", Pem.of(key.chain()));
                    properties.put("ssl.keystore.key", Pem.of(key.key()));
                });
        return properties;
    }

    private List<ByteBuffer> read() {
        return Stream.concat(
                        ca.stream(),
                        own.stream().flatMap(files -> Stream.of(files.certificate, files.key)))
                .map(source -> ByteBuffer.wrap(source.bytes().get()))
                .toList();
    }

    private SSLContext build() {
        SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        List<X509Certificate> trusted =
                ca.map(source -> source.parse(KeyFile::certificates))
                        .orElseGet(SystemTrust::authorities);
        if (!trusted.isEmpty()) {
            builder.trustManager(trusted);
        }
        own.map(Own::read).ifPresent(key -> builder.keyManager(key.key(), key.chain()));
        try {
            return ((JdkSslContext) builder.build()).context();
        } catch (SSLException e) {
            throw new IllegalArgumentException(
                    "the certificates cannot be used: " + e.getMessage(), e);
        }
    }
}
