package io.mlog.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.LongTest;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Users and their names, on a broker with one super user, whom the last test deletes. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(300)
@LongTest
final class UserPagesTest {
    private static final String LOCKOUT = "without an administrator";

    private Path directory;
    private TestBroker broker;
    private SecureFiles files;
    private AdminClient admin;
    private Browser browser;

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        directory = temporary;
        browser = new Browser();
        broker = TestBroker.in(directory.resolve("data"));
        files = SecureFiles.secure(directory.resolve("security"), broker);
        broker.start();
        admin = AdminClient.connect(files.connection(SecureFiles.ADMIN).build());
        browser.visit("https://" + broker.address() + "/console/security")
                .fill("User", SecureFiles.ADMIN)
                .fill("Password", files.password(SecureFiles.ADMIN))
                .press("Log in")
                .see("Log out");
    }

    @AfterAll
    void stop() throws Exception {
        try (var _ = browser;
                var _ = broker;
                var _ = admin) {
            // Closes those that were started.
        }
    }

    @Test
    @Order(1)
    void aNameThatCannotMatchIsRejected() throws Exception {
        createUser("bob ").press("Create").see("type it again: 'bob'").accessible();
        browser.open("/console/security/acls")
                .press("Add ACL…")
                .fill("Principal", "ann")
                .fill("Name", "orders ")
                .press("Add")
                .see("type it again: 'orders'");

        Path file =
                Files.writeString(
                        directory.resolve("acls.yaml"),
                        "acls: [{user: ann, group: 'billing ', deny: read}]");
        assertThat(mlog("apply", "-f", file.toString(), "--yes").err())
                .contains("type it again: 'billing'");
        assertThat(
                        mlog(
                                        "acl",
                                        "add",
                                        "--user",
                                        "ann",
                                        "--deny",
                                        "--operation",
                                        "read",
                                        "--topic",
                                        "orders ")
                                .err())
                .contains("type it again: 'orders'");
        assertThat(admin.listAcls().acls()).isEmpty();
    }

    @Test
    @Order(2)
    void theRolesOfAUserAreShownAndEndWithIt() throws Exception {
        admin.alterRoles(
                List.of(
                        new RoleMember("billing", "User:ann"),
                        new RoleMember("billing", "User:cy")),
                List.of());
        admin.alterAcls(
                List.of(
                        new Acl(
                                ResourceType.TOPIC,
                                "invoices",
                                false,
                                "Role:billing",
                                Acl.ANY,
                                Operation.READ,
                                true)),
                List.of());

        createUser("ann").see("already has roles, which the user gets: billing").accessible();
        browser.press("Create")
                .play("closed")
                .follow("ann")
                .play("seeRow", "Role:billing .* topic invoices")
                .accessible();
        browser.open("/console/security").press("Delete ann").press("Delete").play("closed");

        assertThat(admin.listRoles()).containsExactly(new RoleMember("billing", "User:cy"));
        Path password = Files.writeString(directory.resolve("password"), "secret");
        assertThat(mlog("user", "set", "cy", "--new-password-file", password.toString()).ok().err())
                .contains("already had roles, which the user gets: billing");
    }

    @Test
    @Order(3)
    void theLastAdministratorRemainsAlsoWhenTwoAreRemovedAtOnce() throws Exception {
        browser.open("/console/security")
                .press("Delete admin")
                .press("Delete")
                .see(LOCKOUT)
                .accessible();
        assertThat(mlog("user", "delete", SecureFiles.ADMIN).err()).contains(LOCKOUT);

        files.security("add-client", "--name", "ops", "--with-password").ok();
        admin.setUser("ops", files.password("ops"));
        List<Acl> grants = List.of(alterCluster("User:ops"), alterCluster("User:cy"));
        admin.alterAcls(grants, List.of());
        try (AdminClient ops = AdminClient.connect(files.connection("ops").build());
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            ops.deleteUser(SecureFiles.ADMIN);
            List<CompletableFuture<Boolean>> removals =
                    grants.stream()
                            .map(acl ->
                                    CompletableFuture.runAsync(
                                                    () -> ops.alterAcls(List.of(), List.of(acl)),
                                                    threads)
                                            .handle((_, failure) -> failure == null))
                            .toList();

            assertThat(removals.stream().map(CompletableFuture::join))
                    .containsExactlyInAnyOrder(true, false);
        }
    }

    private Browser createUser(String name) throws Exception {
        return browser.open("/console/security")
                .press("Create user…")
                .fill("Name", name)
                .fill("Password", "secret")
                .fill("Repeat the password", "secret");
    }

    private static Acl alterCluster(String principal) {
        return new Acl(
                ResourceType.CLUSTER,
                ResourceType.CLUSTER_NAME,
                false,
                principal,
                Acl.ANY,
                Operation.ALTER,
                true);
    }

    private Ran mlog(String... words) throws Exception {
        return Commands.run(
                Duration.ofSeconds(90),
                Launch.bin("mlog", words)
                        .env(
                                "MLOG_CLIENT_CONFIG",
                                files.client(SecureFiles.ADMIN).resolve("client.conf").toString()));
    }
}
