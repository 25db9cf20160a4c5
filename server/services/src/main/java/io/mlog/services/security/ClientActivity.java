package io.mlog.services.security;

import io.mlog.model.ErrorCode;

/**
 * Records what the client of one connection does, for {@code mlog clients}. Any thread; never
 * blocks.
 */
public interface ClientActivity {
    /** Records nothing. */
    ClientActivity NONE = new ClientActivity() {};

    /** A request has arrived. The other methods have no effect before the first one. */
    default void request(String clientId, String library) {}

    default void produced(String topic, long bytes) {}

    default void consumed(String topic, long bytes) {}

    /** A quota delays the client. */
    default void throttled() {}

    /** The client gets an error. {@code topic} is empty if the error concerns none. */
    default void failed(String request, String topic, ErrorCode error) {}
}
