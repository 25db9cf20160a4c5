package io.mlog.systemtests.harness;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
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
            try (ServerSocket socket = new ServerSocket()) {
                socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            } catch (BindException taken) {
                return false;
            }
        }
        return true;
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
