package io.mlog.config;

import io.mlog.config.SecurityConfig.Demand;

/**
 * What a listener requires of its clients.
 *
 * @param login SASL; a client certificate also satisfies this requirement
 */
public record ConnectionRules(Demand tls, Demand clientCertificates, Demand login) {
    /** Whether plaintext connections are rejected. */
    public boolean requiresTls() {
        return tls == Demand.REQUIRED;
    }

    /** Whether every connection must present a client certificate. */
    public boolean requiresCertificates() {
        return requiresTls() && clientCertificates == Demand.REQUIRED;
    }

    /** Whether anonymous clients are rejected. */
    public boolean requiresAuthentication() {
        return login == Demand.REQUIRED || requiresCertificates();
    }

    /** The protocol with which every client can connect. */
    public ListenerProtocol protocol() {
        if (login == Demand.REQUIRED) {
            return requiresTls() ? ListenerProtocol.SASL_SSL : ListenerProtocol.SASL_PLAINTEXT;
        }
        return requiresTls() ? ListenerProtocol.SSL : ListenerProtocol.PLAINTEXT;
    }
}
