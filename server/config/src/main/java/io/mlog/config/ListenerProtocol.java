package io.mlog.config;

import io.mlog.config.SecurityConfig.Demand;
import java.util.Optional;
import java.util.stream.Stream;

/** The security of a named listener, under Kafka's names. */
public enum ListenerProtocol {
    PLAINTEXT(false, false),
    SSL(true, false),
    SASL_PLAINTEXT(false, true),
    SASL_SSL(true, true);

    private final boolean tls;
    private final boolean sasl;

    ListenerProtocol(boolean tls, boolean sasl) {
        this.tls = tls;
        this.sasl = sasl;
    }

    public boolean usesTls() {
        return tls;
    }

    public boolean usesSasl() {
        return sasl;
    }

    /** The protocol with this name, in any letter case. */
    public static Optional<ListenerProtocol> named(String name) {
        return Stream.of(values()).filter(each -> each.name().equalsIgnoreCase(name)).findAny();
    }

    /**
     * The protocol's requirements. As in Kafka, only SSL listeners request client certificates.
     *
     * @param clientCertificates the value of {@code tls-client-certificates}
     */
    ConnectionRules rules(Demand clientCertificates) {
        return new ConnectionRules(
                tls ? Demand.REQUIRED : Demand.OFF,
                this == SSL ? clientCertificates : Demand.OFF,
                sasl ? Demand.REQUIRED : Demand.OFF);
    }
}
