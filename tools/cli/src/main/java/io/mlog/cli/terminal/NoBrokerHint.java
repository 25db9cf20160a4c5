package io.mlog.cli.terminal;

import io.mlog.model.HostPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Says how to start a broker when none of a command's addresses accepts a connection. The command
 * keeps retrying regardless.
 */
final class NoBrokerHint implements Runnable {
    /** Most commands have ended by then, and open no extra connection. */
    private static final long DELAY_MS = 250;

    /** Until the second check. A broker that is just starting causes no hint. */
    private static final long QUIET_MS = 2750;

    private static final int CONNECT_TIMEOUT_MS = 500;

    private final List<HostPort> addresses;
    private final Consumer<String> hints;
    private final AtomicBoolean reached = new AtomicBoolean();

    NoBrokerHint(List<HostPort> addresses, Consumer<String> hints) {
        this.addresses = addresses;
        this.hints = hints;
    }

    /** Checks in the background. */
    void start() {
        daemon(this);
    }

    @Override
    public void run() {
        try {
            Thread.sleep(DELAY_MS);
            connectToAll();
            if (!reached.get()) {
                Thread.sleep(QUIET_MS);
                connectToAll();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return;
        }
        if (!reached.get()) {
            hints.accept(
                    "no broker is reachable at %s; retrying. Start one with 'mlog server', or give the address of a running broker with -b HOST:PORT."
                            .formatted(
                                    addresses.stream()
                                            .map(HostPort::toString)
                                            .collect(Collectors.joining(","))));
        }
    }

    private void connectToAll() throws InterruptedException {
        List<Thread> attempts = new ArrayList<>();
        for (HostPort address : addresses) {
            attempts.add(daemon(() -> connect(address)));
        }
        for (Thread attempt : attempts) {
            attempt.join();
        }
    }

    private void connect(HostPort address) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(
                    new InetSocketAddress(address.host(), address.port()), CONNECT_TIMEOUT_MS);
            reached.set(true);
        } catch (IOException e) {
            // The client reports the reason.
        }
    }

    private static Thread daemon(Runnable task) {
        return Thread.ofPlatform().daemon().name("broker-check").start(task);
    }
}
