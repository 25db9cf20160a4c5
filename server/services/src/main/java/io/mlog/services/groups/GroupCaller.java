package io.mlog.services.groups;

import io.mlog.services.security.Caller;

/**
 * The client that sent a request about a group.
 *
 * @param clientId the client's own name
 * @param host the client's address, without port
 * @param access what it may do
 */
public record GroupCaller(String clientId, String host, Caller access) {
    /** A client that may do everything. */
    public GroupCaller(String clientId, String host) {
        this(clientId, host, Caller.UNRESTRICTED);
    }
}
