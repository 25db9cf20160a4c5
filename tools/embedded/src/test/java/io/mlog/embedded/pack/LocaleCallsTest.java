package io.mlog.embedded.pack;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

@Isolated("changes the default locale")
class LocaleCallsTest {
    @SuppressWarnings("StringCaseLocaleUsage") // It stands for a library that makes this mistake.
    public static final class Library implements Supplier<List<String>> {
        @Override
        public List<String> get() {
            return List.of(
                    "%d".formatted(42),
                    String.format("%.1f", 0.5),
                    // The branch needs a stack map.
                    hashCode() == 0 ? "id" : "ID".toLowerCase(),
                    Optional.of("id").map(String::toUpperCase).orElseThrow(),
                    Locale.getDefault().getLanguage());
        }
    }

    @Test
    void aRewrittenClassIgnoresTheDefaultLocale() throws Exception {
        Class<?> loaded = rewritten(Library.class);
        Supplier<?> rewritten = (Supplier<?>) loaded.getConstructor().newInstance();
        List<String> english = List.of("42", "0.5", "id", "ID", "en");

        Locale before = Locale.getDefault();
        Locale.setDefault(Locale.forLanguageTag("tr-u-nu-arab"));
        try {
            assertThat(new Library().get()).doesNotContainAnyElementsOf(english);
            assertThat(rewritten.get()).isEqualTo(english);
        } finally {
            Locale.setDefault(before);
        }
    }

    private static Class<?> rewritten(Class<?> type) throws IOException {
        String file = type.getName().replace('.', '/') + ".class";
        try (InputStream in = ClassLoader.getSystemResourceAsStream(file)) {
            byte[] bytes = LocaleCalls.rewritten(in.readAllBytes());
            return new ClassLoader(type.getClassLoader()) {
                Class<?> define() {
                    return defineClass(type.getName(), bytes, 0, bytes.length);
                }
            }.define();
        }
    }
}
