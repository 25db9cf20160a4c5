package io.mlog.client;

import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS context of PEM files as they are now; the last good one while they are being replaced.
 * Guarded by its monitor.
 */
final class PemContexts implements Supplier<SSLContext> {
    private static final Logger LOG = LoggerFactory.getLogger(PemContexts.class);

    private final Optional<Path> ca;
    private final Optional<Own> own;
    private List<String> texts;
    private SSLContext context;

    /** The client's certificate and its key. */
    record Own(Path certificate, Path key) {}

    PemContexts(Optional<Path> ca, Optional<Own> own) {
        this.ca = ca;
        this.own = own;
        this.texts = read();
        this.context = build();
    }

    @Override
    public synchronized SSLContext get() {
        try {
            List<String> now = read();
            if (!now.equals(texts)) {
                context = build();
                texts = now;
            }
        } catch (IllegalArgumentException e) {
            LOG.warn(
                    "cannot reload the certificates, so the previous ones remain in use: {}",
                    e.getMessage());
        }
        return context;
    }

    private List<String> read() {
        return Stream.concat(
                        ca.stream(),
                        own.stream().flatMap(files -> Stream.of(files.certificate, files.key)))
                .map(SmallFile::text)
                .toList();
    }

    private SSLContext build() {
        SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        try {
            ca.ifPresent(file -> builder.trustManager(file.toFile()));
            own.ifPresent(
                    files -> builder.keyManager(files.certificate.toFile(), files.key.toFile()));
            return ((JdkSslContext) builder.build()).context();
        } catch (IllegalArgumentException | SSLException e) {
            throw new IllegalArgumentException(
                    e.getMessage()
                            + ": use PEM files, with the key in unencrypted PKCS #8 format (BEGIN PRIVATE KEY); convert other keys with openssl pkcs8 -topk8 -nocrypt",
                    e);
        }
    }
}
