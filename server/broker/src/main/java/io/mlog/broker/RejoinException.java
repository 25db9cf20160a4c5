package io.mlog.broker;

import java.io.IOException;

/**
 * The broker has stopped in order to join its real cluster. Start it again, with the same settings.
 */
public final class RejoinException extends IOException {
    RejoinException() {
        super(
                "this broker has lost its disk and bootstrapped a second cluster: start it again to join its real cluster");
    }
}
