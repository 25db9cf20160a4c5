package io.mlog.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.Mlog;
import java.io.PrintWriter;
import java.io.StringWriter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes that are refused before any broker is asked. */
final class AccessUsageTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "acl add --user a --producer | on what?",
                "acl add --user a --topic t | give --operation",
                "acl add --user a --producer --topic t --group g | no operation on the GROUP",
                "acl add --user a --producer --topic t* | is no pattern",
                "acl add --user a --producer --topic * --prefix | is no pattern",
                "acl add --user a --producer --topic t --host there | an IP address",
                "quota set --producer-byte-rate 1 | name one",
                "quota set --user a | nothing to set",
                "quota remove --user a --default-user | not both",
                "user set --user a | give --new-password-file",
                "user set --user a --new-password-file /dev/null | holds no password",
                "user set --user a --new-password-file /dev/zero | holds no password",
                "user set --user a --new-password=hunter2 | can see flags",
                "topic list --login a --password hunter2 | can see flags",
                "user list --node-config f --login a | cannot be combined with"
            })
    void aMistakeIsWrongUsageWithItsRemedy(String words, String remedy) {
        StringWriter err = new StringWriter();

        assertThat(Mlog.commandLine().setErr(new PrintWriter(err, true)).execute(words.split(" ")))
                .isEqualTo(2);
        assertThat(err.toString()).contains(remedy).doesNotContain("hunter2");
    }
}
