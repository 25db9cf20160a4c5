package io.mlog.cli.terminal;

import io.mlog.client.AdminClient;
import io.mlog.client.ClientSettings;
import io.mlog.client.ConnectionConfig;
import io.mlog.config.NetworkConfig;
import io.mlog.model.ErrorCode;
import io.mlog.model.HostPort;
import io.mlog.model.MlogException;
import io.mlog.protocol.DescribeCluster;
import io.mlog.protocol.Frame;
import io.mlog.services.text.ShellWord;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;

/** The options that name the brokers, and who the command is to them. */
public class BrokerOptions {
    @Option(
            names = {"-b", "--bootstrap-server", "--brokers", "--addrs"},
            paramLabel = "HOST[:PORT],...",
            split = ",",
            hideParamSyntax = true,
            converter = Address.class,
            description =
                    "Brokers to connect to first. The default port is 9094. Default: MLOG_ADDRS,"
                            + " then the client configuration file or the context, then 127.0.0.1:9094.")
    private List<HostPort> addrs = new ArrayList<>();

    @Option(
            names = "--context",
            paramLabel = "CONTEXT",
            description =
                    "Cluster to use, or none. Default: MLOG_CONTEXT, then the context that 'mlog context use' has selected.")
    private Optional<String> contextFlag = Optional.empty();

    @Option(
            names = "--cluster-id",
            paramLabel = "ID",
            hidden = true,
            description =
                    "Fail unless the cluster has this ID. The console adds it to the commands that it offers.")
    private Optional<String> clusterId = Optional.empty();

    /** Resolved with the connection, because another shell can change the selection. */
    private Optional<String> context = Optional.empty();

    @ArgGroup(validate = false)
    private LoginOptions login = new LoginOptions();

    /** Made once: it may ask for a password, or read it from a pipe. */
    private Optional<ConnectionConfig> connection = Optional.empty();

    private boolean isClusterChecked;

    @Spec(Spec.Target.MIXEE)
    private CommandSpec command = CommandSpec.create();

    /** The client's configuration; requests that keep failing are reported on stderr. */
    public ConnectionConfig connection() {
        if (connection.isEmpty()) {
            try {
                context = resolveContext();
                connection = Optional.of(configure(login.builder(addresses(), context)).build());
            } catch (IllegalArgumentException e) {
                throw refused(String.valueOf(e.getMessage()));
            }
            new NoBrokerHint(connection.get().addresses(), connection.get().notices()).start();
        }
        // A failed check is repeated, in case the command has caught its error.
        if (!isClusterChecked) {
            clusterId.ifPresent(this::requireCluster);
            isClusterChecked = true;
        }
        return connection.get();
    }

    /**
     * A command from the console relies on the selected context, which may be that of another
     * cluster.
     */
    private void requireCluster(String wanted) {
        try (AdminClient admin = AdminClient.connect(connection.orElseThrow())) {
            DescribeCluster.Response cluster = admin.describeCluster();
            if (!cluster.clusterId().equals(wanted)) {
                throw new MlogException(
                        ErrorCode.INCONSISTENT_CLUSTER_ID,
                        "nothing was done: the command is for the cluster with the ID %s, but has reached the cluster %s. Select the right cluster with 'mlog context use', or add --context"
                                .formatted(wanted, cluster.displayName()));
            }
        }
    }

    /**
     * The settings for another client than mlog's own, as {@link ClientSettings#resolved} returns
     * them. They are checked like those of a {@link #connection}. {@code addrs} is always present
     * and has ports, and {@code tls} is {@code true} or {@code false}. Call it once.
     */
    public Map<String, String> settings() {
        try {
            context = resolveContext();
            ClientSettings given = login.settings(addresses(), context);
            Map<String, String> settings = new HashMap<>(given.resolved());
            // The secrets replace their files, because a pipe can be read only once.
            Map<String, String> secrets = new HashMap<>(settings);
            secrets.keySet().retainAll(List.of("password", "token"));
            ConnectionConfig checked = configure(given.with(secrets).builder()).build();
            new NoBrokerHint(checked.addresses(), checked.notices()).start();
            settings.put("addrs", joined(checked.addresses()));
            settings.put("tls", Boolean.toString(checked.tls().isPresent()));
            return settings;
        } catch (IllegalArgumentException e) {
            throw refused(String.valueOf(e.getMessage()));
        }
    }

    /** The file of Kafka's properties, which {@link #settings} leaves to the other client. */
    public Optional<Path> commandConfig() {
        return login.commandConfig();
    }

    /** The context that {@link #connection} or {@link #settings} has used. */
    public Optional<String> context() {
        return context;
    }

    /** The flags to store in a new context. Variables do not count. */
    public Map<String, String> forContext() {
        if (contextFlag.isPresent()) {
            throw refused("a context cannot refer to another context: remove --context");
        }
        return login.forContext(addresses());
    }

    /** The options of a command that connects to a cluster. */
    static Optional<BrokerOptions> of(CommandSpec command) {
        return command.mixins().values().stream()
                .map(CommandSpec::userObject)
                .filter(BrokerOptions.class::isInstance)
                .map(BrokerOptions.class::cast)
                .findFirst();
    }

    /** The options with which another command reaches this cluster; empty if none are needed. */
    String forSuggestions() {
        Optional<String> named = context.or(() -> contextFlag);
        if (named.isEmpty() && !new Contexts(System.getenv()).mayRedirect()) {
            return "";
        }
        Map<String, String> options = new TreeMap<>();
        named.ifPresent(name -> options.put("--context", name));
        if (context.isEmpty() && !login.namesConfigFile()) {
            variable("MLOG_CLIENT_CONFIG").ifPresent(file -> options.put("--client-config", file));
        }
        List<HostPort> used = connection.map(ConnectionConfig::addresses).orElse(addrs);
        if (context.isEmpty() && !used.isEmpty()) {
            options.put("--brokers", joined(used));
        }
        for (OptionSpec option : command.commandLine().getParseResult().matchedOptions()) {
            // The hidden option holds a secret.
            if (HelpText.isLogin(option) && !option.hidden()) {
                options.put(option.longestName(), String.valueOf(option.<Object>getValue()));
            }
        }
        return options.entrySet().stream()
                .map(each -> each.getKey() + "=" + quoted(each.getValue()))
                .collect(Collectors.joining(" "));
    }

    private static String quoted(String value) {
        return value.matches("[\\w.,:/-]+") ? value : ShellWord.of(Printable.of(value));
    }

    /** A context is used whole or not at all, so its credentials go only to its own addresses. */
    private Optional<String> resolveContext() {
        boolean namesCluster = !addrs.isEmpty() || login.namesConfigFile();
        if (contextFlag.isEmpty()) {
            return namesCluster ? Optional.empty() : new Contexts(System.getenv()).current();
        }
        if (contextFlag.get().equals(Contexts.NONE)) {
            return Optional.empty();
        }
        if (namesCluster) {
            throw refused(
                    "--context cannot be combined with -b, --client-config, --command-config or --node-config: keep one");
        }
        return contextFlag;
    }

    private String addresses() {
        return joined(addrs);
    }

    static String joined(List<HostPort> addresses) {
        return addresses.stream().map(HostPort::toString).collect(Collectors.joining(","));
    }

    /** Sets what the options say. */
    protected ConnectionConfig.Builder configure(ConnectionConfig.Builder config) {
        PrintWriter err = command.commandLine().getErr();
        // Base64 makes the response with a large record larger than the request that stored it.
        config.maxFrameBytes(
                Math.clamp(
                        Runtime.getRuntime().maxMemory() / 4,
                        Frame.DEFAULT_MAX_BYTES,
                        NetworkConfig.UNLIMITED_FRAME_BYTES));
        return config.notices(sentence -> {
            err.println("mlog: " + Printable.of(sentence));
            err.flush();
        });
    }

    /** The refusal of an option or variable. */
    protected ParameterException refused(String message) {
        return new ParameterException(command.commandLine(), message);
    }

    /** A variable of this process that is not empty; the launcher takes quotes away. */
    static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name))
                .map(String::strip)
                .filter(text -> !text.isEmpty());
    }

    /** Reads one address as the client does, where the port is optional. */
    static final class Address implements ITypeConverter<HostPort> {
        @Override
        public HostPort convert(String text) {
            try {
                return ConnectionConfig.builder().addresses(text).build().addresses().getFirst();
            } catch (IllegalArgumentException e) {
                throw new TypeConversionException(String.valueOf(e.getMessage()));
            }
        }
    }
}
