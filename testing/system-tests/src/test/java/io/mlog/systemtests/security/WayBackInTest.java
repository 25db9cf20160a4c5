package io.mlog.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.broker.pki.Authority;
import io.mlog.broker.pki.Identity;
import io.mlog.broker.pki.Validity;
import io.mlog.client.AdminClient;
import io.mlog.client.Tls;
import io.mlog.fixtures.Await;
import io.mlog.model.ErrorCode;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What an operator does on the machine itself when nobody can connect any more. */
@Timeout(300)
class WayBackInTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @TempDir private Path folder;
    private TestBroker broker;
    private SecureFiles files;

    @BeforeEach
    void makeFiles() throws Exception {
        broker = TestBroker.in(folder.resolve("data"));
        files = SecureFiles.secure(folder.resolve("secure"), broker);
    }

    @AfterEach
    void end() {
        broker.close();
    }

    @Test
    void aLostPasswordIsReplacedByTheNodesOwnLogin() throws Exception {
        Files.writeString(
                files.nodeConfig(1),
                "tls-client-certificates=required\n",
                StandardOpenOption.APPEND);
        broker.start();
        Refused.assertAtOnce(files.connection("admin"), ErrorCode.TLS_FAILED, "client certificate");
        Path next = Files.writeString(folder.resolve("next"), "the next one\n");

        Commands.run(
                        LIMIT,
                        Launch.bin(
                                "mlog",
                                "user",
                                "set",
                                "--user",
                                "admin",
                                "--new-password-file",
                                next.toString(),
                                "--node-config",
                                files.nodeConfig(1).toString()))
                .ok();
        broker.stop();
        broker.flag("--tls-client-certificates", "off").start();

        Refused.assertAtOnce(
                files.connection("admin"), ErrorCode.SASL_AUTHENTICATION_FAILED, "password");
        assertThat(files.mlog("user", "list", "--password-file", next.toString()).ok().out())
                .contains("admin");
    }

    @Test
    void anExpiredCaIsRenewedWhileBrokerAndClientRun() throws Exception {
        Validity past = new Validity(Instant.now().minus(Duration.ofDays(30)), 10);
        Authority expired = Authority.create(past);
        Files.writeString(files.dir().resolve("ca-key.pem"), expired.identity().pem());
        for (Path holder :
                List.of(files.dir(), files.nodePem(1).resolveSibling(""), files.client("admin"))) {
            Files.writeString(holder.resolve("ca.pem"), expired.identity().certificatePem());
        }
        Files.writeString(
                files.nodePem(1), expired.issue("CN=node-1", List.of("127.0.0.1"), past).pem());
        broker.start();
        Refused.assertAtOnce(
                files.connection("admin"), ErrorCode.TLS_FAILED, "mlog security renew");
        assertThat(files.security("renew").err()).contains("the CA expired", "renew --ca");

        renewUnderARunningClient("--ca");

        Identity.read(files.dir().resolve("ca-key.pem")).certificate().checkValidity();
    }

    @Test
    void aLostCaIsReplacedWhileBrokerAndClientRun() throws Exception {
        broker.start();
        Path oldCa = Files.copy(files.ca(), folder.resolve("old.pem"));
        Files.delete(files.dir().resolve("ca-key.pem"));

        renewUnderARunningClient("--new-ca");

        Refused.assertAtOnce(
                files.connection("admin").tls(Tls.trusting(oldCa)),
                ErrorCode.TLS_FAILED,
                "set tls-ca to the cluster's CA");
    }

    private void renewUnderARunningClient(String flag) throws Exception {
        try (AdminClient admin = AdminClient.connect(files.connection("admin").build())) {
            files.security("renew", flag).ok();
            Await.until(LIMIT, "the new certificates", () -> admin.listUsers().size() == 1);
        }
    }
}
