package io.mlog.systemtests.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.Tools;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Hosts in network namespaces, on networks that reach nothing else. They share one table of names,
 * in which their own host names are missing. Closing ends everything that was started on them.
 */
final class Hosts implements AutoCloseable {
    static final Duration LIMIT = Duration.ofMinutes(3);

    private static final String SETUP =
            """
            . "$1"
            hostname unlisted
            mount --bind "$0" /etc/hosts
            ip link set lo up
            echo ready
            read line
            """;

    private final Deque<Child> processes = new ArrayDeque<>();
    private final Map<String, String> names = new TreeMap<>();
    private final Set<Integer> networks = new HashSet<>();
    private final Path hostsFile;
    private final Host bridges;

    Hosts(Path folder) throws Exception {
        for (String tool : List.of("unshare", "nsenter", "ip", "curl")) {
            Tools.requireOrSkip(tool);
        }
        Tools.requireOrSkip(
                Commands.run(LIMIT, Launch.of("unshare", "--net", "--mount", "--uts", "true"))
                                .exit()
                        == 0,
                "this user may make no namespaces");
        hostsFile = folder.resolve("hosts");
        name("localhost", "127.0.0.1");
        bridges = add();
    }

    /** A host with only a loopback interface. */
    Host add() throws Exception {
        Child holder =
                Child.start(
                        Launch.of(
                                "unshare",
                                "--net",
                                "--mount",
                                "--uts",
                                "sh",
                                "-ec",
                                SETUP,
                                hostsFile.toString(),
                                testFile("shell/detach-disks.sh")));
        processes.push(holder);
        Await.until(LIMIT, "a new host", () -> holder.out().text().contains("ready"));
        return new Host(holder.pid());
    }

    /** Makes the name resolve to this address on all hosts. */
    void name(String name, String address) throws IOException {
        names.put(name, address);
        StringBuilder lines = new StringBuilder();
        names.forEach((each, itsAddress) -> lines.append(itsAddress + " " + each + "\n"));
        Files.writeString(hostsFile, lines);
    }

    /** One host. */
    final class Host {
        private final long pid;
        private final Set<Integer> connected = new HashSet<>();

        private Host(long pid) {
            this.pid = pid;
        }

        /**
         * Gives the host the address 10.NETWORK.0.NUMBER instead of its earlier one, and returns
         * it.
         */
        String connect(int network, int number) throws Exception {
            if (networks.add(network)) {
                bridges.shell("ip link add net%d up type bridge".formatted(network));
            }
            if (connected.add(network)) {
                bridges.shell(
                        "ip link add v%1$d-%2$d up master net%1$d type veth peer name eth%1$d netns %2$d"
                                .formatted(network, pid));
            }
            String address = "10.%d.0.%d".formatted(network, number);
            shell(
                    "ip addr flush dev eth%1$d; ip addr add %2$s/24 dev eth%1$d; ip link set eth%1$d up"
                            .formatted(network, address));
            return address;
        }

        /** Starts a process, which ends at the latest when the hosts are closed. */
        Child start(Launch launch) throws IOException {
            processes.push(Child.start(inside(launch)));
            return processes.element();
        }

        Ran run(Launch launch) throws Exception {
            return Commands.run(LIMIT, inside(launch));
        }

        /** Runs commands that must succeed, and returns their output. */
        String shell(String script) throws Exception {
            return run(Launch.of("bash", "-eo", "pipefail", "-c", script)).ok().out();
        }

        /** Starts the image's entry point with the image's variables, and these above them. */
        Child startImage(Map<String, String> variables) throws IOException {
            return start(image(variables).with("server"));
        }

        /** Waits until a page of a broker on this host has status 200. */
        void awaitPage(Child broker, int port, String path) throws Exception {
            Ran curl =
                    run(
                            Launch.of(
                                            "curl",
                                            "-sS",
                                            "--fail-with-body",
                                            "--retry",
                                            "60",
                                            "--retry-delay",
                                            "1",
                                            "--retry-all-errors")
                                    .with("http://127.0.0.1:" + port + path));

            assertThat(curl.exit()).as("%s\n%s", broker.output(), curl.out()).isZero();
        }

        private Launch inside(Launch launch) {
            List<String> command =
                    new ArrayList<>(
                            List.of("nsenter", "--target", "" + pid, "--net", "--mount", "--uts"));
            command.addAll(launch.command());
            return new Launch(command, launch.environment(), launch.stdin(), launch.stdout());
        }
    }

    /** The image's entry point, on the checkout's jars. */
    static Launch image(Map<String, String> variables) throws IOException {
        Path infra = Checkout.root().resolve("infra");
        Map<String, String> all =
                new HashMap<>(Map.of("MLOG_HOME", Checkout.root().toString(), "MLOG_HEAP", "256m"));
        Files.readAllLines(infra.resolve("Dockerfile")).stream()
                .filter(line -> line.startsWith("ENV "))
                .flatMap(line -> Stream.of(line.substring("ENV ".length()).split(" ")))
                .map(variable -> variable.split("=", 2))
                .forEach(parts -> all.put(parts[0], parts[1]));
        all.remove("MLOG_ADDRESS_FILE"); // The hosts share /dev/shm.
        all.putAll(variables);
        return new Launch(
                List.of("sh", infra.resolve("image/entrypoint").toString()),
                all,
                Optional.empty(),
                Optional.empty());
    }

    /** Reads lines of the form NAME=VALUE. */
    static Map<String, String> variables(String lines) {
        return lines.lines()
                .map(line -> line.split("=", 2))
                .collect(
                        Collectors.toMap(
                                parts -> parts[0],
                                parts -> parts[1],
                                (_, later) -> later,
                                HashMap::new));
    }

    static String testFile(String path) {
        return Checkout.root().resolve("testing/system-tests/src/test").resolve(path).toString();
    }

    @Override
    public void close() {
        processes.forEach(Child::close);
    }
}
