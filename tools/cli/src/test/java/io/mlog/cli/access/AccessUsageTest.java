package io.mlog.cli.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.InProcess;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Mistakes that are refused before any broker is asked. */
final class AccessUsageTest {
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "acl add --user a --producer | no resource is specified",
                "acl add --user a --topic t | use --operation",
                "acl add --user a --producer --topic t --group g | no operation is specified for the GROUP",
                "acl add --user a --producer --topic t* | invalid wildcard in 't*'",
                "acl add --user a --producer --topic * --prefix | invalid wildcard in '*'",
                "acl add --user a --producer --topic t --host there | an IP address",
                "quota set --producer-byte-rate 1 | specify at least one",
                "quota set --user a | nothing to set",
                "quota remove --user a --default-user | not both",
                "user set --user a | use --new-password-file",
                "user set --user a --new-password-file /dev/null | contains no valid password",
                "user set --user a --new-password-file /dev/zero | contains no valid password",
                "user set --user a --new-password=hunter2 | can see flags",
                "topic list --login a --password hunter2 | can see flags",
                "user list --node-config f --login a | cannot be combined with"
            })
    void aMistakeIsWrongUsageWithItsRemedy(String words, String remedy) throws IOException {
        StringWriter err = new StringWriter();

        // Some commands prepare their connection first, and must not reach the default port.
        try (ServerSocket own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String[] line = (words + " --addrs 127.0.0.1:" + own.getLocalPort()).split(" ");
            assertThat(InProcess.run(new StringWriter(), err, line)).isEqualTo(2);
        }
        assertThat(err.toString()).contains(remedy).doesNotContain("hunter2");
    }
}
