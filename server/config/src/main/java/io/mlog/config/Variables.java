package io.mlog.config;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The process's variables that begin with {@code MLOG_}. An empty one counts as not set, and so do
 * those that Kubernetes makes for a service whose name begins with {@code mlog}. Immutable.
 */
final class Variables {
    /**
     * Variables that look like settings but belong to the launchers, the commands and the tests.
     */
    private static final List<String> OTHERS =
            List.of(
                    "MLOG_CONFIG",
                    "MLOG_JAVA_HOME",
                    "MLOG_JAVA_MIN",
                    "MLOG_JVM_OPTS",
                    "MLOG_HEAP",
                    "MLOG_AOT",
                    "MLOG_ADDRS",
                    "MLOG_CONTEXT",
                    "MLOG_TIMEOUT",
                    "MLOG_HOME",
                    "MLOG_ADDRESS_FILE",
                    "MLOG_KAFKA_VARIABLES",
                    "MLOG_ALL_KAFKA_VARIABLES",
                    "MLOG_KAFKA_PROPERTIES",
                    "MLOG_REQUIRE_TOOLS");

    private static final Pattern SERVICE_NAME =
            Pattern.compile(
                    "MLOG_(.+_)?(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_\\d+_(TCP|UDP|SCTP)(_.+)?)");
    private static final Pattern SERVICE_ADDRESS = Pattern.compile("(tcp|udp|sctp)://.*");

    private final Map<String, String> environment;

    Variables(Map<String, String> environment) {
        this.environment = Map.copyOf(environment);
    }

    /** The value given for a setting, as it was typed. */
    Optional<String> value(Setting<?> setting) {
        return Optional.ofNullable(environment.get(setting.variable()))
                .map(String::strip)
                .filter(text -> !text.isEmpty() || !setting.kind().mayBeEmpty())
                .filter(text -> !isServiceAddress(setting, text));
    }

    /** The file named by {@code MLOG_CONFIG}. */
    Optional<String> configFile() {
        return Optional.ofNullable(environment.get("MLOG_CONFIG"))
                .map(text -> Quotes.without(text.strip()))
                .filter(text -> !text.isEmpty());
    }

    /** A line for each variable that has no effect although somebody may expect one. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        for (String variable : new TreeSet<>(environment.keySet())) {
            if (variable.startsWith("MLOG_")
                    && !variable.startsWith("MLOG_CLIENT_")
                    && !OTHERS.contains(variable)) {
                warning(variable).ifPresent(warnings::add);
            }
        }
        return warnings;
    }

    private Optional<String> warning(String variable) {
        String text = environment.getOrDefault(variable, "").strip();
        Optional<Setting<?>> setting =
                Settings.all().stream().filter(s -> s.variable().equals(variable)).findFirst();
        if (setting.isPresent()) {
            return isServiceAddress(setting.get(), text)
                    ? Optional.of(
                            "ignoring the environment variable %s='%s', which Kubernetes sets for a service of that name; set enableServiceLinks: false in the pod to prevent this"
                                    .formatted(variable, text))
                    : Optional.empty();
        }
        boolean ofService =
                SERVICE_NAME.matcher(variable).matches() || SERVICE_ADDRESS.matcher(text).matches();
        return ofService
                ? Optional.empty()
                : Optional.of(
                        "the environment variable "
                                + variable
                                + " is not a setting and is ignored");
    }

    /** Nobody writes a port like this: a value of the pod's own would have replaced it. */
    private static boolean isServiceAddress(Setting<?> setting, String text) {
        return setting.equals(Settings.RPC_PORT) && SERVICE_ADDRESS.matcher(text).matches();
    }
}
