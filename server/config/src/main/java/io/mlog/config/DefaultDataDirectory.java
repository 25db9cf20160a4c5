package io.mlog.config;

import java.util.Map;

/** Computes the default of {@code data-dir} by the platform's convention. Touches no file. */
final class DefaultDataDirectory {
    private DefaultDataDirectory() {}

    /** The path for the user of this process. It is relative if the user has no home directory. */
    static String of(Map<String, String> environment) {
        return of(
                environment,
                System.getProperty("os.name", ""),
                System.getProperty("user.home", "?"));
    }

    /** The same for the given values of the system properties. */
    static String of(Map<String, String> environment, String osName, String userHome) {
        if (osName.startsWith("Windows")) {
            String local = environment.getOrDefault("LOCALAPPDATA", "");
            return (local.isBlank() ? userHome + "\\AppData\\Local" : local) + "\\mlog";
        }
        String home = absoluteOr(environment, "HOME", userHome);
        if (osName.startsWith("Mac")) {
            return home + "/Library/Application Support/mlog";
        }
        return absoluteOr(environment, "XDG_DATA_HOME", home + "/.local/share") + "/mlog";
    }

    /** The XDG Base Directory Specification requires that a relative path is ignored. */
    private static String absoluteOr(
            Map<String, String> environment, String variable, String fallback) {
        String value = environment.getOrDefault(variable, "");
        return value.startsWith("/") ? value : fallback;
    }
}
