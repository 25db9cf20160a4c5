package io.mlog.systemtests.console;

import io.mlog.systemtests.harness.SecureFiles;
import io.mlog.systemtests.harness.TestBroker;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The console's tests again, below the path prefix of a reverse proxy that rewrites Host. */
@Tag("tools") // Needs nginx.
final class ConsoleBehindNginxTest extends ConsoleTest {
    @Override
    String siteOf(TestBroker shared, Path temporary) throws Exception {
        Nginx nginx =
                begun(new Nginx(temporary.resolve("nginx"), shared.address(), Optional.empty()));
        return "http://127.0.0.1:" + nginx.port() + Nginx.PREFIX;
    }

    @Test
    void aLoginWorksBehindTlsTerminationWithLargeCookies(@TempDir Path folder) throws Exception {
        try (Browser browser = new Browser();
                TestBroker broker = TestBroker.in(folder.resolve("data"))) {
            SecureFiles files = SecureFiles.secure(folder.resolve("security"), broker);
            broker.flag("--tls", "optional").flag("--plain-without-tls=true").start();
            try (Nginx nginx =
                    new Nginx(
                            folder.resolve("nginx"),
                            broker.address(),
                            Optional.of(files.nodePem(1)))) {
                browser.visit("https://127.0.0.1:" + nginx.port() + Nginx.PREFIX + "/groups")
                        .play("addCookies", "16000");

                browser.fill("User", SecureFiles.ADMIN)
                        .fill("Password", files.password(SecureFiles.ADMIN))
                        .press("Log in");

                browser.see("No consumer groups").play("sessionCookieIsSecure");
                browser.press("Log out").see("Log in to mlog");
            }
        }
    }

    /** Over plain HTTP to another name than localhost, a browser sends only the Origin header. */
    @Test
    void overPlainHttpCommandsNeedTheProxysUrl(@TempDir Path folder) throws Exception {
        try (Browser browser = new Browser();
                TestBroker broker = TestBroker.in(folder.resolve("data"));
                Nginx nginx =
                        new Nginx(folder.resolve("nginx"), broker.address(), Optional.empty())) {
            String site = "http://foreign.test:" + nginx.port() + Nginx.PREFIX;
            broker.start();
            createTopic(browser.visit(site + "/topics"))
                    .see("add the console's URL to the setting http-urls");

            broker.stop();
            broker.flag("--http-urls", site, "--console", "full").start();

            createTopic(browser.visit(site + "/topics")).play("closed").see("Produce record…");
        }
    }

    private static Browser createTopic(Browser browser) throws Exception {
        return browser.press("Create topic…").fill("Name", "orders").press("Create");
    }
}
