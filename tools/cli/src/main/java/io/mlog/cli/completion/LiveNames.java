package io.mlog.cli.completion;

import io.mlog.cli.terminal.ConnectOptions;
import io.mlog.cli.terminal.Contexts;
import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.model.HostPort;
import io.mlog.protocol.ListGroups;
import io.mlog.protocol.ListTopics;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;

/** Looks up names for completion. A lookup that fails or takes too long finds none. */
final class LiveNames {
    private static final long LIMIT_MS = Long.getLong("mlog.completion.timeout.ms", 2000);

    @Mixin private ConnectOptions connect = new ConnectOptions();

    private LiveNames() {}

    /** {@code flags} are the connection options on the command line. */
    static List<String> topics(List<String> flags) {
        return fromCluster(
                flags, admin -> admin.listTopics().stream().map(ListTopics.Topic::name).toList());
    }

    static List<String> groups(List<String> flags) {
        return fromCluster(
                flags, admin -> admin.listGroups().stream().map(ListGroups.Group::group).toList());
    }

    static List<String> contexts() {
        return lookUp(new Contexts(System.getenv())::names);
    }

    private static List<String> fromCluster(
            List<String> flags, Function<AdminClient, List<String>> list) {
        LiveNames options = new LiveNames();
        CommandLine parser = new CommandLine(options).setExpandAtFiles(false);
        return lookUp(() -> {
            parser.parseArgs(flags.toArray(String[]::new));
            ConnectionConfig connection = options.connect.connection();
            if (connection.addresses().stream().allMatch(LiveNames::isDown)) {
                return List.of();
            }
            try (AdminClient admin = AdminClient.connect(connection)) {
                return list.apply(admin);
            }
        });
    }

    /** The client would retry until the limit, although the result is known at once. */
    private static boolean isDown(HostPort address) {
        try (Socket socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), 100);
            return false;
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }

    /** Omits names that would control the terminal or be read as an option. */
    private static List<String> lookUp(Callable<List<String>> names) {
        FutureTask<List<String>> lookup = new FutureTask<>(names);
        Thread.ofPlatform().daemon().name("completion").start(lookup);
        try {
            return lookup.get(LIMIT_MS, TimeUnit.MILLISECONDS).stream()
                    .filter(name -> name.matches("(?!-)\\P{C}+"))
                    .sorted()
                    .toList();
        } catch (ExecutionException | TimeoutException e) {
            return List.of();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return List.of();
        } finally {
            lookup.cancel(true);
        }
    }
}
