package io.mlog.broker.net;

import io.mlog.model.HostPort;
import java.net.BindException;
import java.net.InetSocketAddress;

/**
 * An address to listen on.
 *
 * @param address port 0 takes a free one
 * @param flag the setting that names the port, such as {@code --rpc-port}, for messages
 */
public record ListenAddress(HostPort address, String flag) {
    InetSocketAddress toSocketAddress() {
        return new InetSocketAddress(address.host(), address.port());
    }

    /** The error for an operator whose port is not available. */
    BindException refused(Throwable cause) {
        BindException refused =
                new BindException(
                        "%s %d: cannot listen on %s (%s); stop the process that uses the port, or choose another port with 'mlog server %s PORT'"
                                .formatted(flag, address.port(), address, why(cause), flag));
        refused.initCause(cause);
        return refused;
    }

    private static String why(Throwable cause) {
        String message = cause.getMessage();
        return message == null ? cause.toString() : message;
    }
}
