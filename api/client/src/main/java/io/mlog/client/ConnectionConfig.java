package io.mlog.client;

import io.mlog.model.HostPort;
import io.mlog.protocol.Frame;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The connection settings of a client. Create them with {@link #builder}.
 *
 * @param addresses one or more bootstrap brokers; the client discovers the other brokers from them
 * @param connectTimeout the timeout for one connection attempt, and for each step of the TLS
 *     handshake and authentication; at most one day
 * @param requestTimeout the timeout for one request, including retries and leader discovery; at
 *     most one day. Produced records have their own delivery timeout
 * @param patience how long to wait for one broker before trying another that can serve the request;
 *     doubles with each further broker; at most one day
 * @param idleTimeout how long an unused connection stays open; keep it below the broker's 10
 *     minutes
 * @param maxConnections the maximum number of open connections; the client opens one per broker
 * @param maxInFlight the maximum number of in-flight requests per connection
 * @param maxFrameBytes the maximum size of a frame sent or received; see {@link Frame#checkLimit}
 * @param backoffFirst the delay before the first retry; doubles with each retry, with jitter
 * @param backoffMax the maximum delay between retries
 * @param notices receives warnings; see {@link Builder#notices}
 * @param tls empty for plaintext connections
 * @param login the SASL credentials; empty for no authentication or for authentication by client
 *     certificate
 */
public record ConnectionConfig(
        List<HostPort> addresses,
        Duration connectTimeout,
        Duration requestTimeout,
        Duration patience,
        Duration idleTimeout,
        int maxConnections,
        int maxInFlight,
        int maxFrameBytes,
        Duration backoffFirst,
        Duration backoffMax,
        Consumer<String> notices,
        Optional<Tls> tls,
        Optional<Login> login) {
    public ConnectionConfig {
        addresses = List.copyOf(addresses);
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("no broker address is set: specify at least one");
        }
        Limits.wait("connectTimeout", connectTimeout);
        Limits.wait("requestTimeout", requestTimeout);
        Limits.wait("patience", patience);
        Limits.atLeast("idleTimeout", idleTimeout, Duration.ofMillis(1));
        Limits.atLeast("maxConnections", maxConnections, 1);
        Limits.atLeast("maxInFlight", maxInFlight, 1);
        Frame.checkLimit(maxFrameBytes);
        Limits.atLeast("backoffFirst", backoffFirst, Duration.ofMillis(1));
        Limits.atLeast("backoffMax", backoffMax, backoffFirst);
        Objects.requireNonNull(notices);
        if (tls.isEmpty() && login.filter(Login::requiresTls).isPresent()) {
            throw new IllegalArgumentException(
                    login.get() + " would send credentials in plaintext: enable TLS or use SCRAM");
        }
    }

    /**
     * Returns a builder with the defaults: 127.0.0.1:9094, a connect timeout of 5 s and a request
     * timeout of 30 s.
     */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder that starts with this configuration. */
    public Builder toBuilder() {
        Builder builder =
                builder()
                        .addresses(addresses)
                        .connectTimeout(connectTimeout)
                        .requestTimeout(requestTimeout)
                        .patience(patience)
                        .idleTimeout(idleTimeout)
                        .maxConnections(maxConnections)
                        .maxInFlight(maxInFlight)
                        .maxFrameBytes(maxFrameBytes)
                        .backoff(backoffFirst, backoffMax)
                        .notices(notices);
        tls.ifPresent(builder::tls);
        login.ifPresent(builder::login);
        return builder;
    }

    /** Sets values that differ from the defaults. */
    public static final class Builder {
        private List<HostPort> addresses =
                List.of(new HostPort("127.0.0.1", BootstrapAddress.DEFAULT_PORT));
        private Duration connectTimeout = Duration.ofSeconds(5);
        private Duration requestTimeout = Duration.ofSeconds(30);
        private Duration patience = Duration.ofSeconds(1);
        private Duration idleTimeout = Duration.ofMinutes(5);
        private int maxConnections = 100;
        private int maxInFlight = 10_000;
        private int maxFrameBytes = Frame.DEFAULT_MAX_BYTES;
        private Duration backoffFirst = Duration.ofMillis(20);
        private Duration backoffMax = Duration.ofSeconds(1);
        private Consumer<String> notices = sentence -> {};
        private Optional<Tls> tls = Optional.empty();
        private Optional<Login> login = Optional.empty();
        private List<String> warnings = List.of();

        private Builder() {}

        /** Sets the warnings about a client file, which {@link #build} reports. */
        Builder warnings(List<String> warnings) {
            this.warnings = warnings;
            return this;
        }

        /**
         * Sets the bootstrap brokers. The port defaults to 9094.
         *
         * @param addresses each is {@code HOST[:PORT]}, or a comma-separated list of such
         *     addresses; put IPv6 addresses in brackets
         */
        public Builder addresses(String... addresses) {
            List<HostPort> parsed = new ArrayList<>();
            for (String several : addresses) {
                for (String one : several.split(",", -1)) {
                    parsed.add(BootstrapAddress.parse(one));
                }
            }
            return addresses(parsed);
        }

        /** Sets the bootstrap brokers. */
        public Builder addresses(List<HostPort> addresses) {
            this.addresses = List.copyOf(addresses);
            return this;
        }

        /** Enables TLS. */
        public Builder tls(Tls tls) {
            this.tls = Optional.of(tls);
            return this;
        }

        /**
         * Authenticates every connection with SASL, and reauthenticates before the session expires.
         */
        public Builder login(Login login) {
            this.login = Optional.of(login);
            return this;
        }

        /** The timeout for one connection attempt; default 5 s. */
        public Builder connectTimeout(Duration connectTimeout) {
            this.connectTimeout = connectTimeout;
            return this;
        }

        /** The timeout for one request, including retries; default 30 s. */
        public Builder requestTimeout(Duration requestTimeout) {
            this.requestTimeout = requestTimeout;
            return this;
        }

        /**
         * How long to wait for one broker before trying another that can serve the request; default
         * 1 s.
         */
        public Builder patience(Duration patience) {
            this.patience = patience;
            return this;
        }

        /** Time after which a connection without requests is closed; default 5 min. */
        public Builder idleTimeout(Duration idleTimeout) {
            this.idleTimeout = idleTimeout;
            return this;
        }

        /** The maximum number of connections, one per broker; default 100. */
        public Builder maxConnections(int maxConnections) {
            this.maxConnections = maxConnections;
            return this;
        }

        /** The maximum number of in-flight requests per connection; default 10,000. */
        public Builder maxInFlight(int maxInFlight) {
            this.maxInFlight = maxInFlight;
            return this;
        }

        /** The maximum frame size; default 100 MiB. */
        public Builder maxFrameBytes(int maxFrameBytes) {
            this.maxFrameBytes = maxFrameBytes;
            return this;
        }

        /** The initial (default 20 ms) and maximum (default 1 s) delay between retries. */
        public Builder backoff(Duration first, Duration max) {
            this.backoffFirst = first;
            this.backoffMax = max;
            return this;
        }

        /**
         * Sets the listener for warnings, which are discarded by default. The listener is called on
         * the client's I/O thread, and must not block, when a request has been failing for five
         * seconds and is still being retried. It is also called by {@link #build} if a password or
         * token file has extra lines.
         */
        public Builder notices(Consumer<String> notices) {
            this.notices = notices;
            return this;
        }

        /**
         * Builds the configuration.
         *
         * @throws IllegalArgumentException if a value is out of range; the message names the value
         */
        public ConnectionConfig build() {
            warnings.forEach(notices);
            login.flatMap(Login::warning).ifPresent(notices);
            return new ConnectionConfig(
                    addresses,
                    connectTimeout,
                    requestTimeout,
                    patience,
                    idleTimeout,
                    maxConnections,
                    maxInFlight,
                    maxFrameBytes,
                    backoffFirst,
                    backoffMax,
                    notices,
                    tls,
                    login);
        }
    }
}
