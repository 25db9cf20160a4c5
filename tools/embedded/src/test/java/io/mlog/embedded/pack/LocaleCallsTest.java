package io.mlog.embedded.pack;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Locale;
import java.util.Map;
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
                    "ID".toLowerCase(),
                    Optional.of("id").map(String::toUpperCase).orElseThrow(),
                    Locale.getDefault().getLanguage());
        }
    }

    @Test
    void aRewrittenClassIgnoresTheDefaultLocale() throws Exception {
        String name = Library.class.getName();
        byte[] type = LocaleCalls.rewritten(ForJava17Test.bytes(Library.class));
        Class<?> loaded = new ForJava17Test.Loader(Map.of(name, type)).loadClass(name);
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
}
