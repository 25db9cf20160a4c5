package io.mlog.services.security;

import io.mlog.core.access.UserGroups;

/** Lets a feature act for a user who has no connection to this broker. Thread-safe. */
public interface Callers {
    /** That user, coming from that IP address; without TLS and logins all are anonymous. */
    Caller caller(UserGroups user, String host);

    /**
     * Counts time against {@code request_percentage}, and returns the ms to delay the next request.
     */
    int chargeTime(Caller caller, String clientId, long nanos);
}
