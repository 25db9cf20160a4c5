package io.mlog.systemtests.faults;

import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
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
     * Reading /proc is slow, so one scan serves all connections that wait to be accepted. The
     * kernel does not use a pair of ports again within this time.
     */
    static final long SCAN_VALID_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final Supplier<Map<Integer, Long>> processes;
    private final LongSupplier nanos;

    /** Read without the lock, so that a scan for one port does not stall the other ports. */
    private volatile Scan latest = new Scan(Map.of(), 0);

    /** The caller of each connection, by its {@link #key}. */
    private record Scan(Map<String, Integer> callers, long endedNanos) {}

    /**
     * @param processes the process of each node that has one, at the moment
     */
    SocketOwners(Supplier<Map<Integer, Long>> processes) {
        this(processes, System::nanoTime);
    }

    SocketOwners(Supplier<Map<Integer, Long>> processes, LongSupplier nanos) {
        this.processes = processes;
        this.nanos = nanos;
    }

    @Override
    public int of(Socket accepted) throws IOException {
        String key = key(accepted);
        Scan scan = latest;
        if (!covers(scan, key)) {
            scan = scanFor(key);
        }
        return scan.callers.getOrDefault(key, GONE);
    }

    private boolean covers(Scan scan, String key) {
        return scan.callers.containsKey(key)
                && nanos.getAsLong() - scan.endedNanos <= SCAN_VALID_NANOS;
    }

    private static String key(Socket accepted) {
        // The proxy connects to the same port at another address, possibly from the same port.
        int address =
                ByteBuffer.wrap(accepted.getLocalAddress().getAddress())
                        .order(ByteOrder.nativeOrder())
                        .getInt();
        return ":%04X %08X:%04X".formatted(accepted.getPort(), address, accepted.getLocalPort());
    }

    private synchronized Scan scanFor(String key) throws IOException {
        if (covers(latest, key)) {
            return latest;
        }
        Map<String, Long> inodes = new HashMap<>();
        read("tcp6", inodes);
        if (!inodes.containsKey(key)) {
            read("tcp", inodes);
        }
        Map<String, Integer> owners = new HashMap<>();
        processes.get().forEach((node, pid) -> addOpenFiles(pid, node, owners));
        Map<String, Integer> callers = new HashMap<>();
        inodes.forEach((connection, inode) -> {
            int owner = owners.getOrDefault("socket:[" + inode + "]", FaultyNetwork.CLIENTS);
            callers.put(connection, inode == 0 ? GONE : owner);
        });
        latest = new Scan(callers, nanos.getAsLong());
        return latest;
    }

    private static void read(String table, Map<String, Long> inodes) throws IOException {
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

    private static void addOpenFiles(long pid, int node, Map<String, Integer> owners) {
        Path descriptors = PROC.resolve(Long.toString(pid)).resolve("fd");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(descriptors)) {
            for (Path file : files) {
                target(file).ifPresent(name -> owners.put(name, node));
            }
        } catch (IOException | DirectoryIteratorException e) {
            // The process has ended.
        }
    }

    private static Optional<String> target(Path descriptor) {
        try {
            return Optional.of(Files.readSymbolicLink(descriptor).toString());
        } catch (IOException e) {
            return Optional.empty(); // closed meanwhile
        }
    }
}
