package io.mlog.cluster.net;

import io.mlog.model.HostPort;
import java.io.IOException;
import java.net.Socket;

/** A source of incoming connections. Any thread; one thread at a time accepts. */
public interface Acceptor extends AutoCloseable {
    /** The address as configured, with the port that was bound. */
    HostPort address();

    /** The next connection; blocks. Fails once closed. */
    Socket accept() throws IOException;

    /** Accepts no further connections. */
    @Override
    void close() throws IOException;
}
