package io.mlog.services;

/** Lets a feature act for a user who has no connection to this broker. Thread-safe. */
public interface Callers {
    /** That principal, coming from that IP address; without TLS and logins all are anonymous. */
    Caller caller(String principal, String host);

    /**
     * Counts time against {@code request_percentage}, and returns the ms to delay the next request.
     */
    int chargeTime(Caller caller, String clientId, long nanos);
}
