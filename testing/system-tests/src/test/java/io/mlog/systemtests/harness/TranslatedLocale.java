package io.mlog.systemtests.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/**
 * A locale in which the C library translates its error messages.
 *
 * @param variables the environment that selects the locale
 */
public record TranslatedLocale(Map<String, String> variables) {
    private static final Duration LIMIT = Duration.ofSeconds(60);

    /** Compiles a locale such as {@code de_DE} into a directory, and checks its translation. */
    public static TranslatedLocale compileOrSkip(String name, Path directory) throws Exception {
        Tools.requireOrSkip("localedef");
        Path messages = Path.of("/usr/share/locale", name.split("_")[0], "LC_MESSAGES/libc.mo");
        Tools.requireOrSkip(
                Files.exists(Path.of("/usr/share/i18n/locales", name)) && Files.exists(messages),
                "the packages locales and libc-l10n are not installed");
        String fullName = name + ".UTF-8";
        String compiled = directory.resolve(fullName).toString();
        Commands.run(LIMIT, Launch.of("localedef", "-i", name, "-f", "UTF-8", compiled)).ok();

        TranslatedLocale locale =
                new TranslatedLocale(
                        Map.of(
                                "LOCPATH",
                                directory.toString(),
                                "LC_ALL",
                                fullName,
                                "LANGUAGE",
                                ""));
        Launch failing = locale.applyTo(Launch.of("cat", compiled + "/absent"));
        assertThat(Commands.run(LIMIT, failing).err())
                .contains("absent")
                .doesNotContain("No such file");
        return locale;
    }

    /** The same process in this locale. */
    public Launch applyTo(Launch launch) {
        Launch translated = launch;
        for (var variable : variables.entrySet()) {
            translated = translated.env(variable.getKey(), variable.getValue());
        }
        return translated;
    }
}
