package io.mlog.config;

import io.mlog.protocol.text.TrailingComment;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

/**
 * Decides whether the text after {@code #} in a line of the configuration file is a comment.
 * Release 0.2.0 read it as part of the value. Where a broker could start that way, removing it
 * would change the broker's data or who has access, so it stays. For {@code super-users}, {@link
 * LiveConfig#settleSuperUsers} decides later.
 */
final class ValueComments {
    private static final List<Setting<?>> OF_ACCESS =
            List.of(
                    SecuritySettings.SUPER_USERS,
                    SecuritySettings.PRINCIPAL_MAPPING_RULES,
                    SecuritySettings.OAUTH_ISSUER,
                    SecuritySettings.OAUTH_AUDIENCE,
                    SecuritySettings.OAUTH_PRINCIPAL_CLAIM,
                    IdentitySettings.GROUPS_CLAIM,
                    IdentitySettings.CLIENT_ID,
                    IdentitySettings.CLI_CLIENT_ID,
                    IdentitySettings.KUBERNETES_AUDIENCE);

    private ValueComments() {}

    /** Whether the whole text, which appears to have a comment, is the value. Reads files. */
    static boolean belongsToValue(Setting<?> setting, String text, Path folder) {
        if (setting.kind().isSecret()) {
            return true;
        }
        if (setting.equals(Settings.DATA_DIR)) {
            // Release 0.1.0 created directories with names that are now invalid.
            return isValid(setting, text) || exists(Path.of(""), text);
        }
        if (!isValid(setting, text)) {
            return false;
        }
        if (setting.equals(SecuritySettings.OAUTH_KEYS)) {
            return text.matches("(?i)https?://.*") || exists(Path.of(""), text);
        }
        if (setting.equals(SecuritySettings.BOOTSTRAP_USER)) {
            // The name is a super user even if the password file is missing, so it must not change.
            return !Quotes.without(TrailingComment.remove(text))
                            .startsWith(text.substring(0, text.indexOf(':') + 1))
                    || exists(folder, text.substring(text.indexOf(':') + 1));
        }
        return OF_ACCESS.contains(setting)
                || setting.kind() instanceof ValueKind.Store
                || exists(folder, text);
    }

    /** What to tell the operator about such a value. */
    static String advice(Setting<?> setting, String origin) {
        if (setting.kind().isSecret()) {
            return "%s (from %s) is a secret, so a comment after it is part of the value: put comments on their own line"
                    .formatted(setting.name(), origin);
        }
        return "The text after # in %s is part of the value of %s: %s."
                .formatted(
                        origin,
                        setting.name(),
                        setting.equals(Settings.DATA_DIR)
                                        || setting.kind() instanceof ValueKind.Store
                                ? "the data is stored under that name, so put the whole value in quotes"
                                : "move the comment to its own line, or put the whole value in quotes");
    }

    static boolean exists(Path folder, String path) {
        try {
            return Files.exists(folder.resolve(path));
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private static boolean isValid(Setting<?> setting, String text) {
        try {
            var _ = setting.parse(text, "");
            return true;
        } catch (ConfigRefusedException e) {
            return false;
        }
    }
}
