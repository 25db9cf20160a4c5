package io.mlog.systemtests.faults;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Finds out which process of this machine made a connection: the kernel names the inode of each
 * socket, and a process its sockets' (Linux only). All connections on one machine come from one
 * address, so nothing else tells nodes apart.
 */
final class SocketOwners implements ProxyPort.Callers {
    private static final Path PROC = Path.of("/proc");
    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final int STATE = 3;
    private static final int INODE = 9;

    /** The state of a caller that has closed its socket before the connection was accepted. */
    private static final String FIN_WAIT2 = "05";

    private static final Pattern SPACES = Pattern.compile(" +");

    /**
     * Reading the kernel's table is slow, so one reading serves all connections that wait to be
     * accepted. The kernel does not use a pair of ports again within this time.
     */
    private static final long TABLE_VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Supplier<Map<Integer, Long>> processes;
    private final Map<String, Long> inodes = new HashMap<>(); // guarded by this
    private long readNanos; // guarded by this

    /**
     * @param processes the process of each node that has one, at the moment
     */
    SocketOwners(Supplier<Map<Integer, Long>> processes) {
        this.processes = processes;
    }

    @Override
    public int of(Socket accepted) throws IOException {
        long inode = inode(accepted);
        if (inode == 0) {
            return GONE;
        }
        Path socket = Path.of("socket:[" + inode + "]");
        for (var node : processes.get().entrySet()) {
            if (has(node.getValue(), socket)) {
                return node.getKey();
            }
        }
        return FaultyNetwork.CLIENTS;
    }

    /** The inode of the caller's socket; 0 when it has none. */
    private synchronized long inode(Socket accepted) throws IOException {
        // The proxy connects to the same port at another address, possibly from the same port.
        int address =
                ByteBuffer.wrap(accepted.getLocalAddress().getAddress())
                        .order(ByteOrder.nativeOrder())
                        .getInt();
        String key =
                ":%04X %08X:%04X".formatted(accepted.getPort(), address, accepted.getLocalPort());
        if (System.nanoTime() - readNanos > TABLE_VALID_NANOS || !inodes.containsKey(key)) {
            inodes.clear();
            read("tcp6");
            if (!inodes.containsKey(key)) {
                read("tcp");
            }
            readNanos = System.nanoTime();
        }
        return inodes.getOrDefault(key, 0L);
    }

    private void read(String table) throws IOException {
        List<String> lines = Files.readAllLines(PROC.resolve("net").resolve(table));
        for (String line : lines.subList(1, lines.size())) {
            String[] fields = SPACES.split(line.strip(), INODE + 2);
            if (fields.length > INODE
                    && (!fields[INODE].equals("0") || fields[STATE].equals(FIN_WAIT2))) {
                inodes.merge(
                        port(fields[LOCAL]) + " " + ipv4(fields[REMOTE]),
                        Long.parseLong(fields[INODE]),
                        Math::max);
            }
        }
    }

    private static String port(String address) {
        return address.substring(address.indexOf(':'));
    }

    /** The IPv4 address and the port, without the prefix that the IPv6 table adds. */
    private static String ipv4(String address) {
        return address.substring(address.indexOf(':') - 2 * Integer.BYTES);
    }

    private static boolean has(long pid, Path socket) {
        Path descriptors = PROC.resolve(Long.toString(pid)).resolve("fd");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(descriptors)) {
            for (Path file : files) {
                if (is(file, socket)) {
                    return true;
                }
            }
            return false;
        } catch (IOException e) {
            return false; // the process has ended
        }
    }

    private static boolean is(Path descriptor, Path socket) {
        try {
            return Files.readSymbolicLink(descriptor).equals(socket);
        } catch (IOException e) {
            return false; // closed meanwhile
        }
    }
}
