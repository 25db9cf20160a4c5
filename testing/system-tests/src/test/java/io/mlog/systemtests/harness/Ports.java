package io.mlog.systemtests.harness;

import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;

/** Finds ports that nobody listens on. */
public final class Ports {
    private Ports() {}

    /**
     * Below the ports that the system gives to outgoing connections, so none of these takes one.
     */
    private static final int FIRST = 15_000;

    private static final int LAST = 32_000;

    /** The first of so many free ports in a row, under the same reserve as {@link #free}. */
    public static int firstOfFree(int count) throws IOException {
        for (int attempt = 0; attempt < 100; attempt++) {
            int first = ThreadLocalRandom.current().nextInt(FIRST, LAST);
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
        Set<Integer> free = new LinkedHashSet<>();
        while (free.size() < count) {
            int port = firstOfFree(1);
            // mlog security init refuses client ports of one host that are closer to each other.
            if (port % 3 == 0) {
                free.add(port);
            }
        }
        return List.copyOf(free);
    }
}
