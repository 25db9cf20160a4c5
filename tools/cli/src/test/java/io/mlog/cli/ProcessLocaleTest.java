package io.mlog.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProcessLocaleTest {
    @ParameterizedTest
    @CsvSource({
        "'', '', '', de, false",
        "'', '', de_DE.UTF-8, '', true",
        "'', '', en_US.UTF-8, '', false",
        "'', '', en_US.UTF-8, de, true",
        "'', de_DE.UTF-8, en_US.UTF-8, '', true",
        "'', C, de_DE.UTF-8, de, false",
        "de_DE.UTF-8, C, C, '', true",
        "C.UTF-8, de_DE.UTF-8, '', '', false",
        "C.UTF-8, '', '', de, true"
    })
    void variablesHaveThePrecedenceThatTheCLibraryGivesThem(
            String all, String messages, String lang, String language, boolean translated) {
        Map<String, String> environment =
                Map.of("LC_ALL", all, "LC_MESSAGES", messages, "LANG", lang, "LANGUAGE", language);

        assertThat(ProcessLocale.mayTranslate(environment)).isEqualTo(translated);
    }
}
