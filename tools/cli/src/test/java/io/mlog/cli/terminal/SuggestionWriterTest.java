package io.mlog.cli.terminal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SuggestionWriterTest {
    /** An asterisk marks where the options belong. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "the topic's leader is offline: run 'mlog* why cluster'",
                "mlog* topic create a && mlog* config --group=g --set a=b",
                "move the group with 'mlog* group seek'",
                "run 'mlog* role list', or mlog* clients",
                "Group 'mlog queue' lags: mlog* config --group='it'\\''s mlog queue' --set a=b",
                "mlog server, mlog remote check and mlog cluster recover do not connect",
                "an mlog cluster has mlog topics",
                "mlog topic describe: check the name with 'mlog* topic list'"
            })
    void onlyCommandsThatConnectGetTheOptions(String marked) {
        StringWriter printed = new StringWriter();
        String options = "--client-config '$1\\a'";

        new SuggestionWriter(new PrintWriter(printed), () -> options)
                .print(marked.replace("*", ""));

        assertThat(printed).hasToString(marked.replace("*", " " + options));
    }
}
