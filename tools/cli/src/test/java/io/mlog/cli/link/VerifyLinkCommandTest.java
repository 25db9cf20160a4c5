package io.mlog.cli.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.FakeController;
import io.mlog.cli.InProcess;
import io.mlog.protocol.VerifyLink;
import java.io.IOException;
import java.io.StringWriter;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerifyLinkCommandTest {
    @ParameterizedTest
    @CsvSource({"0, 0, which compaction explains", "2, 1, 2 records could not be checked"})
    void theCommandSucceedsOnlyIfEveryRecordWasChecked(long undecided, int exitCode, String text)
            throws IOException {
        var response =
                new VerifyLink.Response(
                        1, 9, 5, undecided, 0, List.of(), List.of(), Optional.empty());
        StringWriter out = new StringWriter();
        try (var controller = new FakeController(() -> response)) {
            String address = controller.address();

            assertThat(InProcess.run(out, out, "link", "verify", "old", "-b", address))
                    .as(out::toString)
                    .isEqualTo(exitCode);
            assertThat(out.toString()).contains(text);
        }
    }
}
