package io.mlog.broker.life;

import io.mlog.model.HostPort;
import java.util.function.Consumer;

/** Checks whether a process listens at an address. */
public interface Probe {
    /**
     * Tries to connect, without blocking the caller.
     *
     * @param done called once, on any thread: true when the connection was refused, so no process
     *     listens there; false when it was accepted, and also when there was no answer, which
     *     proves nothing
     */
    void connect(HostPort address, Consumer<Boolean> done);
}
