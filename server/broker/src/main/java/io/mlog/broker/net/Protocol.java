package io.mlog.broker.net;

import java.util.Locale;

/** The protocol of a connection, found once from its first bytes. */
public enum Protocol {
    JSON,
    KAFKA,
    HTTP,
    /** Wraps one of the others; refused with an alert where there is no certificate. */
    TLS;

    /** The name in metrics. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
