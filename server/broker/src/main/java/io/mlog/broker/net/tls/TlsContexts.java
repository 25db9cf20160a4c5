package io.mlog.broker.net.tls;

import io.mlog.config.SecurityConfig.Demand;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.interfaces.ECKey;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The TLS contexts for one state of the files. BoringSSL is faster than the JDK, but accepts some
 * keys with which every handshake then fails. A handshake in memory selects the implementation.
 *
 * @param client for connections to other brokers
 */
record TlsContexts(TlsFiles files, SslContext server, SslContext client) {
    private static final int MAX_FLIGHTS = 10;
    private static final int MIN_RSA_BITS = 2048;

    /**
     * Builds the contexts.
     *
     * @param presentsCertificate whether the clients present the broker's certificate
     * @param atStart skips the test handshake for the usual keys, because it delays the start
     * @throws IOException if no implementation can serve the certificate
     */
    static TlsContexts of(
            TlsFiles files, Demand clientCertificates, boolean presentsCertificate, boolean atStart)
            throws IOException, GeneralSecurityException {
        SslProvider provider =
                atStart && hasUsualKey(files)
                        ? SslContext.defaultServerProvider()
                        : testedProvider(files);
        X509ExtendedTrustManager trust = files.trustManager();
        SslContextBuilder server =
                SslContextBuilder.forServer(files.key(), files.chain())
                        .sslProvider(provider)
                        .trustManager(new ClientCertificateTrust(trust))
                        .clientAuth(
                                switch (clientCertificates) {
                                    case OFF -> ClientAuth.NONE;
                                    case OPTIONAL -> ClientAuth.OPTIONAL;
                                    case REQUIRED -> ClientAuth.REQUIRE;
                                });
        SslContextBuilder client =
                SslContextBuilder.forClient()
                        .trustManager(trust)
                        .endpointIdentificationAlgorithm("HTTPS");
        if (presentsCertificate) {
            client.keyManager(files.key(), files.chain());
        }
        return new TlsContexts(files, server.build(), client.sslProvider(provider).build());
    }

    private static SslProvider testedProvider(TlsFiles files) throws SSLException {
        SslProvider fastest = SslContext.defaultServerProvider();
        if (failure(files, fastest, SslProvider.JDK)
                .or(() -> failure(files, fastest, fastest))
                .isEmpty()) {
            return fastest;
        }
        Optional<Throwable> failure = failure(files, SslProvider.JDK, SslProvider.JDK);
        if (failure.isPresent()) {
            throw new SSLException("a test handshake failed", failure.get());
        }
        return SslProvider.JDK;
    }

    private static boolean hasUsualKey(TlsFiles files) {
        return switch (files.key()) {
            case RSAKey rsa ->
                    files.key().getAlgorithm().equals("RSA")
                            && rsa.getModulus().bitLength() >= MIN_RSA_BITS;
            case ECKey ec -> List.of(256, 384).contains(ec.getParams().getOrder().bitLength());
            default -> false;
        };
    }

    /** Why a handshake fails in which both sides present the certificate; empty if it succeeds. */
    private static Optional<Throwable> failure(
            TlsFiles files, SslProvider server, SslProvider client) {
        List<EmbeddedChannel> ends = new ArrayList<>();
        try {
            ends.add(
                    end(
                            SslContextBuilder.forServer(files.key(), files.chain())
                                    .sslProvider(server)
                                    .clientAuth(ClientAuth.REQUIRE)));
            ends.add(
                    end(
                            SslContextBuilder.forClient()
                                    .sslProvider(client)
                                    .keyManager(files.key(), files.chain())));
            for (int flight = 0; flight < MAX_FLIGHTS; flight++) {
                EmbeddedChannel from = ends.get(flight % 2);
                for (Object bytes = from.readOutbound();
                        bytes != null;
                        bytes = from.readOutbound()) {
                    ends.get(1 - flight % 2).writeInbound(bytes);
                }
            }
            return ends.stream().allMatch(TlsContexts::hasShakenHands)
                    ? Optional.empty()
                    : Optional.of(new SSLException("the handshake did not complete"));
        } catch (SSLException | RuntimeException e) {
            return Optional.of(Objects.requireNonNullElse(e.getCause(), e));
        } finally {
            for (EmbeddedChannel end : ends) {
                end.pipeline().close();
                end.releaseOutbound();
            }
        }
    }

    /** Both ends are this broker, in memory, so there is nothing to verify but the signatures. */
    private static EmbeddedChannel end(SslContextBuilder context) throws SSLException {
        return new EmbeddedChannel(
                context.trustManager(InsecureTrustManagerFactory.INSTANCE)
                        .endpointIdentificationAlgorithm(null)
                        .build()
                        .newHandler(ByteBufAllocator.DEFAULT));
    }

    private static boolean hasShakenHands(EmbeddedChannel end) {
        SslHandler tls = end.pipeline().get(SslHandler.class);
        return tls != null && tls.handshakeFuture().isSuccess();
    }
}
