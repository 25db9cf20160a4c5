package io.mlog.admin;

import io.mlog.model.Remedy;
import io.mlog.protocol.Diagnosis;
import io.mlog.protocol.Finding;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Recovers the commands from the sentences of brokers before 0.4.0, which send no {@link Remedy}.
 *
 * <p>A sentence can quote names that clients have chosen, and such a name can look like a command.
 * A command is therefore taken only from a cause that suggests it, and a command for a group is
 * built from the group's name.
 */
final class OlderRemedies {
    /** One argument, without the period that ends a sentence. */
    private static final String WORD = "\\w(?:[\\w.:/-]*[\\w/-])?";

    private static final Pattern ARGUMENT = Pattern.compile("(?:[^ ']|'[^']*')+");

    private OlderRemedies() {}

    static Diagnosis of(Finding finding) {
        if (finding.cause().equals("DELETED_BEFORE_DELIVERY")) {
            return Diagnosis.of(
                    finding, Remedy.of("group accept-loss").with("--group=" + finding.name()));
        }
        // The lookahead rejects a command of which only the beginning is understood.
        return new Diagnosis(
                finding,
                commandOf(finding.cause()).stream()
                        .flatMap(command ->
                                Pattern.compile("mlog (" + command + ")(?='?[.,;]?(?:$| [^-]))")
                                        .matcher(finding.sentence())
                                        .results())
                        .map(found ->
                                new Remedy(
                                        ARGUMENT.matcher(found.group(1))
                                                .results()
                                                .map(word -> word.group().replace("'", ""))
                                                .toList()))
                        .distinct()
                        .toList());
    }

    private static Optional<String> commandOf(String cause) {
        return Optional.ofNullable(
                switch (cause) {
                    case "SETTINGS_DIFFER", "SETTING_IGNORED", "RETENTION_PAUSED" ->
                            "config(?: --node="
                                    + WORD
                                    + ")?(?: --set [\\w-]+=(?:-?"
                                    + WORD
                                    + "|'[\\w.,:/ -]*')?)+";
                    case "SINGLE_REPLICA", "TOO_FEW_REPLICAS" ->
                            "topic reassign " + WORD + " --replication-factor \\d+";
                    case "UPGRADE_HELD", "TAKE_OVER_HELD" -> "cluster finish-upgrade";
                    case "ERASURE_PAUSED" -> "topic alter " + WORD + " --config " + WORD + "=false";
                    case "BACKUP_AVAILABLE" -> "cluster restore --from " + WORD;
                    case "BACKUP_OLD" -> "cluster backup|why partition " + WORD;
                    case "BALANCE_PLAN" -> "cluster balance";
                    case "LINK_NOT_COPYING", "LINK_STOPPED" -> "link resume " + WORD;
                    default -> null;
                });
    }
}
