package io.mlog.cli.terminal;

import static java.util.Map.entry;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Finds what the user may have meant by an unknown command or option. */
final class Suggestions {
    /** Commands of other tools, with the closest command of mlog. */
    private static final Map<String, String> FOREIGN_COMMANDS =
            Map.ofEntries(
                    entry("mlog pub", "mlog produce"),
                    entry("mlog publish", "mlog produce"),
                    entry("mlog send", "mlog produce"),
                    entry("mlog sub", "mlog consume"),
                    entry("mlog subscribe", "mlog consume"),
                    entry("mlog tail", "mlog consume"),
                    entry("mlog stream", "mlog topic"),
                    entry("mlog consumer-groups", "mlog group"),
                    entry("mlog start", "mlog server"),
                    entry("mlog broker", "mlog server"),
                    entry("mlog brokers", "mlog cluster"),
                    entry("mlog status", "mlog cluster"),
                    entry("mlog cluster info", "mlog cluster"),
                    entry("mlog cluster status", "mlog cluster"),
                    entry("mlog cluster describe", "mlog cluster"),
                    entry("mlog cluster list", "mlog cluster"),
                    entry("mlog cluster ls", "mlog cluster"),
                    entry("mlog cluster health", "mlog why cluster"),
                    entry("mlog cluster decommission", "mlog cluster leave"),
                    entry("mlog topic add", "mlog topic create"),
                    entry("mlog topic edit", "mlog topic alter"),
                    entry("mlog topic add-partitions", "mlog topic alter"),
                    entry("mlog group reset-offsets", "mlog group seek"),
                    entry("mlog queue list", "mlog group list"),
                    entry("mlog queue describe", "mlog group describe"),
                    entry("mlog consumer list", "mlog group list"),
                    entry("mlog consumer ls", "mlog group list"),
                    entry("mlog registry", "mlog schema"),
                    entry("mlog schema-registry", "mlog schema"),
                    entry("mlog schema create", "mlog schema register"),
                    entry("mlog schema add", "mlog schema register"),
                    entry("mlog schema get", "mlog schema show"),
                    entry("mlog schema describe", "mlog schema show"),
                    entry("mlog schema check-compatibility", "mlog schema check"),
                    entry("mlog schema config", "mlog schema compatibility"),
                    entry("mlog acl create", "mlog acl add"),
                    entry("mlog acl delete", "mlog acl remove"),
                    entry("mlog user create", "mlog user set"));

    /** Options of other tools, with the closest options of mlog's commands. */
    private static final Map<String, List<String>> FOREIGN_OPTIONS =
            Map.ofEntries(
                    entry("--broker-list", List.of("--bootstrap-server")),
                    entry("--zookeeper", List.of("--bootstrap-server")),
                    entry("--server", List.of("--bootstrap-server")),
                    entry("-s", List.of("--bootstrap-server")),
                    entry("--consumer.config", List.of("--command-config")),
                    entry("--producer.config", List.of("--command-config")),
                    entry("-F", List.of("--command-config")),
                    entry("--user", List.of("--login")),
                    entry("--json", List.of("--output")),
                    entry("-J", List.of("--output")),
                    entry("--format", List.of("--output")),
                    entry("--property", List.of("--key-separator", "--format")),
                    entry("--add-config", List.of("--config")),
                    entry("--topic-config", List.of("--config")),
                    entry("--schema-version", List.of("--version")),
                    entry("--schema-id", List.of("--schema", "--id")),
                    entry("--use-schema-registry", List.of("--decode")),
                    entry("--num", List.of("--max")),
                    entry("--count", List.of("--max")),
                    entry("--isolation-level", List.of("--uncommitted")));

    private Suggestions() {}

    /** Complete commands, such as {@code mlog topic list}, for a word after {@code parent}. */
    static List<String> commands(CommandSpec parent, String word) {
        String prefix = parent.qualifiedName() + " ";
        String foreign = FOREIGN_COMMANDS.get(prefix + word);
        if (foreign != null) {
            return List.of(foreign);
        }
        List<String> names = new ArrayList<>(List.of("help"));
        List<String> deeper = new ArrayList<>();
        for (CommandSpec command : HelpText.subcommands(parent)) {
            names.add(command.name());
            CommandLine below = command.subcommands().get(word);
            if (below != null) {
                deeper.add(below.getCommandSpec().qualifiedName());
            }
        }
        return deeper.isEmpty()
                ? closest(word, names).stream().map(name -> prefix + name).toList()
                : deeper;
    }

    /** Options of the command. */
    static List<String> options(CommandSpec command, String word) {
        List<String> names = new ArrayList<>();
        for (OptionSpec option : command.options()) {
            if (!option.hidden()) {
                names.addAll(List.of(option.names()));
            }
        }
        names.removeIf(name -> !name.startsWith("--"));
        List<String> foreign =
                FOREIGN_OPTIONS.getOrDefault(word, List.of()).stream()
                        .filter(names::contains)
                        .toList();
        return foreign.isEmpty() ? closest(word, names) : foreign;
    }

    /** The names that are the fewest typing errors away, or else those that share its start. */
    private static List<String> closest(String word, Collection<String> names) {
        String typed = bare(word);
        int allowed = typed.length() < 3 ? 0 : typed.length() < 6 ? 1 : 2;
        for (int errors = 0; errors <= allowed; errors++) {
            int limit = errors;
            List<String> found =
                    names.stream().filter(name -> distance(typed, bare(name)) <= limit).toList();
            if (!found.isEmpty()) {
                return found;
            }
        }
        return names.stream()
                .filter(name ->
                        (typed.length() > 1 && bare(name).startsWith(typed))
                                || typed.startsWith(bare(name) + "-"))
                .toList();
    }

    private static String bare(String word) {
        return word.replaceFirst("^-+", "").toLowerCase(Locale.ROOT);
    }

    /** Counts inserted, deleted, replaced and swapped letters. */
    private static int distance(String a, String b) {
        int[][] cost = new int[a.length() + 1][b.length() + 1];
        for (int i = 0; i <= a.length(); i++) {
            for (int j = 0; j <= b.length(); j++) {
                if (i == 0 || j == 0) {
                    cost[i][j] = i + j;
                    continue;
                }
                int replace = cost[i - 1][j - 1] + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                cost[i][j] = Math.min(replace, Math.min(cost[i - 1][j], cost[i][j - 1]) + 1);
                if (i > 1
                        && j > 1
                        && a.charAt(i - 1) == b.charAt(j - 2)
                        && a.charAt(i - 2) == b.charAt(j - 1)) {
                    cost[i][j] = Math.min(cost[i][j], cost[i - 2][j - 2] + 1);
                }
            }
        }
        return cost[a.length()][b.length()];
    }
}
