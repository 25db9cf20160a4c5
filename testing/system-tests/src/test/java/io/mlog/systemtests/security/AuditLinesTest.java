package io.mlog.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.systemtests.harness.BrokerProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which brokers write audit lines at which level. */
class AuditLinesTest {
    private static final String DELETION =
            "{\"outcome\":\"changed\",\"who\":\"User:ANONYMOUS\",\"from\":\"127.0.0.1\",\"what\":\"delete\",\"on\":\"topic orders\"}";

    @TempDir Path folder;

    @Test
    void anOpenBrokerTellsFromWhereAChangeCame() throws Exception {
        assertThat(logOfADeletion()).containsOnlyOnce(DELETION);
    }

    @Test
    void anOpenBrokerThatIsToBeQuietIs() throws Exception {
        assertThat(logOfADeletion("--log-level=warn")).doesNotContain("AuditLog");
    }

    @Test
    void withLoginsNoLevelHidesAChange() throws Exception {
        assertThat(
                        logOfADeletion(
                                "--log-level=error",
                                "--login=optional",
                                "--cluster-key=a-key-of-22-characters-or-more"))
                .containsOnlyOnce(DELETION);
    }

    private String logOfADeletion(String... flags) throws Exception {
        try (BrokerProcess broker = BrokerProcess.in(folder).flag(flags)) {
            broker.start();
            try (AdminClient admin = AdminClient.connect(broker.address())) {
                admin.createTopic("orders");
                admin.deleteTopic("orders");
            }
            assertThat(broker.stop()).isZero();
            return broker.process().output();
        }
    }
}
