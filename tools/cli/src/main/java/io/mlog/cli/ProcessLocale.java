package io.mlog.cli;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Makes the process of a broker or command independent of the user's language. The encoding of file
 * names and of the terminal stays as the user has set it.
 *
 * <p>Java exposes no error numbers. A full disk, a lack of file descriptors and a closed pipe
 * differ from other I/O errors only in the C library's message, which mlog and its libraries
 * therefore need untranslated.
 */
final class ProcessLocale {
    /** The category's number on Linux, in both glibc and musl. */
    private static final int LC_MESSAGES = 5;

    private ProcessLocale() {}

    /** Call this before any thread starts: the C library's locale is not thread-safe. */
    static void useEnglish() {
        Locale.setDefault(Locale.US);
        // Linking a C function slows the start, so a process avoids it where possible.
        if ("Linux".equals(System.getProperty("os.name")) && mayTranslate(System.getenv())) {
            Libc.stopTranslating();
        }
    }

    /** Whether the C library may translate its messages in this environment. */
    static boolean mayTranslate(Map<String, String> environment) {
        for (String variable : List.of("LC_ALL", "LC_MESSAGES", "LANG")) {
            String name = environment.getOrDefault(variable, "");
            if (name.startsWith("C.") || name.startsWith("en_US")) {
                return !environment.getOrDefault("LANGUAGE", "").isEmpty();
            }
            if (!name.isEmpty()) {
                return !name.equals("C") && !name.equals("POSIX");
            }
        }
        return false;
    }

    /** A class of its own, so that the foreign function API loads only when it is needed. */
    private static final class Libc {
        @SuppressWarnings("restricted") // bin/mlog allows native access.
        static void stopTranslating() {
            Linker linker = Linker.nativeLinker();
            // The locale C always exists, so the result needs no check.
            MethodHandle setlocale =
                    linker.downcallHandle(
                            linker.defaultLookup().findOrThrow("setlocale"),
                            FunctionDescriptor.ofVoid(ValueLayout.JAVA_INT, ValueLayout.ADDRESS));
            try (Arena arena = Arena.ofConfined()) {
                setlocale.invokeExact(LC_MESSAGES, arena.allocateFrom("C"));
            } catch (Throwable e) {
                throw new AssertionError("setlocale throws no exception", e);
            }
        }
    }
}
