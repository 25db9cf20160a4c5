package io.mlog.systemtests.harness;

import io.mlog.fixtures.Await;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds ports that nobody listens on. A port is handed out again only after all the others, so
 * brokers that have not started yet never get the same one.
 */
public final class Ports {
    /**
     * Below the ports that the system gives to outgoing connections, so none of these takes one.
     */
    private static final int FIRST = 15_000;

    private static final int LAST = 32_000;

    /** mlog security init rejects client ports of one host that are closer to each other. */
    private static final int SPACING = 3;

    private static int next = ThreadLocalRandom.current().nextInt(FIRST, LAST);

    private Ports() {}

    /** The first of so many free ports in a row, under the same reserve as {@link #free}. */
    public static synchronized int firstOfFree(int count) throws IOException {
        for (int attempt = 0; attempt < 100; attempt++) {
            int first = next + count > LAST ? FIRST : next;
            next = first + Math.max(count, SPACING);
            if (areFree(first, count)) {
                return first;
            }
        }
        throw new IOException("no " + count + " free ports in a row were found");
    }

    private static boolean areFree(int first, int count) throws IOException {
        for (int port = first; port < first + count; port++) {
            if (!isFree(new InetSocketAddress(InetAddress.getLoopbackAddress(), port))) {
                return false;
            }
        }
        return true;
    }

    /**
     * Waits until a closed port is free. A process that this JVM is starting holds a copy of every
     * open socket for a moment.
     */
    public static void awaitFree(InetSocketAddress address) {
        Await.eventually(address + " to be free", () -> isFree(address));
    }

    /** The probe does not listen, so a copy of it in a new process cannot block the port. */
    private static boolean isFree(InetSocketAddress address) throws IOException {
        try (Socket probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(address);
            return true;
        } catch (BindException taken) {
            return false;
        }
    }

    /**
     * Different free ports of the loopback address. They are free when this returns; another
     * program may still take one before it is used.
     */
    public static List<Integer> free(int count) throws IOException {
        List<Integer> free = new ArrayList<>();
        while (free.size() < count) {
            free.add(firstOfFree(1));
        }
        return List.copyOf(free);
    }
}
