package io.mlog.systemtests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.Mlog;
import io.mlog.core.metadata.balance.Blocker;
import io.mlog.model.FindingCause;
import io.mlog.scale.ManualPage;
import io.mlog.services.cluster.Health;
import io.mlog.systemtests.harness.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import picocli.CommandLine;

/** Compares the entries of the runbook with the causes of findings and with the alerts. */
final class FindingsPageTest {
    private static final List<String> CAUSES =
            Stream.of(FindingCause.values()).map(Enum::name).toList();

    private static final CommandLine COMMANDS = Mlog.commandLine();

    private final List<String> entries =
            matches("(?m)^### (.*)\n\n[^#]", ManualPage.at("operations/runbook.md").text());

    @Test
    void everyCauseHasOneEntryAndEveryOtherEntryHasAnAlert() throws IOException {
        List<String> expected = new ArrayList<>(CAUSES);
        for (String alert : alerts()) {
            String name = alert.lines().findFirst().orElseThrow();
            if (anchors(alert).contains(anchor(name))) {
                expected.add(name);
            }
        }

        assertThat(entries).containsExactlyInAnyOrderElementsOf(expected);
    }

    @ParameterizedTest
    @EnumSource(FindingCause.class)
    void theCommandsInTheEntryOfACauseParse(FindingCause cause) {
        List<String> entry =
                matches(
                        "(?ms)^### " + cause + "\n(.*?)(?=^##|\\z)",
                        ManualPage.at("operations/runbook.md").text());

        assertThat(entry).hasSize(1);
        for (String command : matches("(?m)(?:`|^ *)mlog ([^`\n|#]+)", entry.getFirst())) {
            assertParses(command.split(" "));
        }
    }

    /**
     * {@code OperatorMistakesTest} also parses the complete commands of the findings that it
     * provokes.
     */
    @Test
    void theCommandAndOptionsOfEveryRemedyExist() throws IOException {
        List<String> remedies = new ArrayList<>();
        for (String part : List.of("api", "server", "tools")) {
            try (Stream<Path> files = Files.walk(Checkout.root().resolve(part))) {
                for (Path file :
                        files.filter(each -> each.toString().matches(".*/src/main/.*\\.java"))
                                .toList()) {
                    remedies.addAll(
                            matches(
                                    "(?s)Remedy\\.of(\\(\"[a-z -]+\"\\).*?)(?:;|(?=Remedy\\.of))",
                                    Files.readString(file)));
                }
            }
        }

        assertThat(remedies).hasSizeGreaterThan(25);
        for (String source : remedies) {
            List<String> words =
                    new ArrayList<>(List.of(matches("\"(.*?)\"", source).getFirst().split(" ")));
            words.addAll(matches("\"(--[a-z-]+)", source));
            assertParses(words.toArray(String[]::new));
        }
    }

    /**
     * Placeholders are no valid values, so this checks the names of the command and of its options.
     */
    private static void assertParses(String... words) {
        CommandLine command = COMMANDS;
        int next = 0;
        while (next < words.length && command.getSubcommands().containsKey(words[next])) {
            command = command.getSubcommands().get(words[next++]);
        }
        assertThat(command)
                .as("a command for %s", List.of(words))
                .isNotSameAs(COMMANDS)
                .matches(found ->
                        found.getCommand() instanceof Callable
                                || found.getCommand() instanceof Runnable);
        // The server reads its flags from the table of settings.
        if (!words[0].equals("server")) {
            assertThat(
                            Stream.of(words)
                                    .filter(word -> word.matches("--[a-z].*"))
                                    .map(word -> word.replaceFirst("=.*", "")))
                    .as("the options of %s", List.of(words))
                    .isSubsetOf(command.getCommandSpec().optionsMap().keySet());
        }
    }

    @Test
    void everyAlertRefersToAnEntry() throws IOException {
        List<String> existing = entries.stream().map(FindingsPageTest::anchor).toList();

        assertThat(alerts())
                .isNotEmpty()
                .allSatisfy(alert -> assertThat(anchors(alert)).isSubsetOf(existing));
    }

    /** These become causes by their names, which the compiler cannot check. */
    @Test
    void brokerProblemsAndBlockersOfTheBalancerAreCauses() {
        assertThat(Health.Kind.values())
                .filteredOn(kind -> !CAUSES.contains(kind.name()))
                .as("problems that are reported as the finding of the missing broker")
                .containsExactly(Health.Kind.LEADERLESS_PARTITIONS, Health.Kind.TOO_FEW_IN_SYNC);
        assertThat(Stream.of(Blocker.Cause.values()).map(cause -> "BALANCE_" + cause))
                .isSubsetOf(CAUSES);
    }

    private static List<String> alerts() throws IOException {
        String rules = Files.readString(Checkout.root().resolve("infra/prometheus-alerts.yml"));
        return Pattern.compile("- alert: ").splitAsStream(rules).skip(1).toList();
    }

    /** The anchors to which Prometheus can expand an alert's annotation. */
    private static List<String> anchors(String alert) {
        List<String> targets = matches("runbook: \"docs/operations/runbook.md#(.+)\"", alert);
        assertThat(targets).as("the runbook annotation of " + alert).hasSize(1);
        return switch (targets.getFirst()) {
            case "{{ $labels.cause | toLower }}" ->
                    CAUSES.stream().map(FindingsPageTest::anchor).toList();
            case "{{ print `balance_` $labels.cause }}" ->
                    matches("(\\w+)", matches("cause=~\"(.+?)\"", alert).getFirst()).stream()
                            .map(cause -> "balance_" + cause)
                            .toList();
            default -> targets;
        };
    }

    private static String anchor(String heading) {
        return heading.toLowerCase(Locale.ROOT);
    }

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(each -> each.group(1)).toList();
    }
}
