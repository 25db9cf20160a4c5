package io.mlog.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.cli.terminal.Contexts;
import io.mlog.services.text.ShellWord;
import io.mlog.systemtests.harness.Checkout;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ran;
import io.mlog.systemtests.harness.TestBroker;
import io.mlog.systemtests.harness.Tools;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Contexts, confirmations, completion and units, as a person at a shell uses them. */
class ShellSessionTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir static Path data;
    private static TestBroker broker;

    @TempDir Path home;

    @BeforeAll
    static void startBroker() throws Exception {
        broker = TestBroker.in(data).flag("--cluster-name", "production");
        broker.start();
    }

    @AfterAll
    static void stopBroker() {
        broker.close();
    }

    @Test
    void unitsAreStoredAndReturnedAsNumbers() throws Exception {
        mlog("topic create units -c segment.bytes=1GiB").ok();
        assertThat(mlog("topic alter units -c retention.ms=7d -o json").ok().out())
                .contains("\"retention.ms\":\"604800000\"", "\"segment.bytes\":\"1073741824\"");
        assertThat(mlog("topic alter units -c retention.ms=1M").err()).contains("months");
        assertThat(mlog("config --set retention-bytes=1TB -o json").ok().out())
                .contains("\"1000000000000\"");
        assertThat(mlog("config --group g --set consumer.session.timeout.ms=1m -o json").ok().out())
                .contains("\"60000\"");
        mlog("quota set --user shop --producer-byte-rate 1.5MiB/s").ok();
        assertThat(mlog("quota list -o json").ok().out()).contains("1572864");
    }

    @Test
    void aDeletionNamesTheSelectedClusterAndAsksOnlyOnATerminal() throws Exception {
        mlog("topic create selected").ok();
        shell(
                        "echo addrs=$B >c.conf; mlog context add prod --client-config c.conf; cd /; mlog context use prod")
                .ok();

        Ran declined = terminal("mlog topic delete selected", "\n");
        assertThat(declined.exit()).isOne();
        assertThat(declined.out())
                .containsSubsequence(
                        "topic selected: all its records are deleted",
                        "Cluster: production at " + broker.address() + " (context prod)",
                        "[y/N]",
                        "nothing was changed");
        assertThat(shell("mlog context; mlog topic delete selected").ok().out())
                .containsPattern("\\* +prod +" + broker.address())
                .contains("deleted selected");
    }

    @Test
    void withoutAContextATypedDeletionAsksAndAScriptOnATerminalDoesNot() throws Exception {
        mlog("topic create typed").ok();
        mlog("topic create scripted").ok();

        // Job control is what distinguishes a prompt from a script.
        assertThat(
                        terminal(
                                        "set -m; sh -c 'mlog topic rm scripted -b $B; :'; mlog topic rm typed -b $B; :",
                                        "Yes\n")
                                .out())
                .containsSubsequence("deleted scripted", "Cluster: production", "deleted typed")
                .containsOnlyOnce("[y/N]");
    }

    @Test
    void aShorterRetentionNeedsConfirmationAndALongerOneDoesNot() throws Exception {
        mlog("topic create kept -c retention.ms=1d").ok();
        String alter = "mlog topic alter kept -b $B -c retention.ms=";

        assertThat(terminal("set -m; " + alter + "2d; " + alter + "6m; :", "n\n").out())
                .containsSubsequence("retention.ms falls", "nothing was changed")
                .containsOnlyOnce("[y/N]");
        assertThat(mlog("topic describe kept -o json").ok().out()).contains("172800000");
    }

    @Test
    void aLowerDefaultAndAResetToALowerDefaultNeedConfirmation() throws Exception {
        mlog("config --set retention-ms=7d").ok();
        mlog("topic create reset -c retention.ms=30d").ok();
        String set = "mlog config -b $B --set ";

        assertThat(
                        terminal(
                                        "set -m; "
                                                + set
                                                + "log.retention.ms=6m; mlog topic alter reset -b $B -c retention.ms=; "
                                                + set
                                                + "retention-ms=; :",
                                        "n\nn\n")
                                .out())
                .containsSubsequence(
                        "falls from 604800000 to 360000",
                        "nothing was changed",
                        "falls from 2592000000 to 604800000",
                        "nothing was changed",
                        "overrides for all brokers");
    }

    @Test
    void anUnattendedScriptOnATerminalDoesNotHang() throws Exception {
        mlog("topic create unattended").ok();
        new Contexts(Map.of("XDG_CONFIG_HOME", home.toString()))
                .add("prod", Map.of("addrs", broker.address()), false);
        Tools.requireOrSkip("script");

        // The FIFO never ends, and timeout runs its command in the background.
        String script =
"""
export MLOG_CONTEXT=prod MLOG_JVM_OPTS="$MLOG_JVM_OPTS -Dmlog.confirmation.timeout.ms=1"
mkfifo silent
script -qec 'mlog topic rm unattended; timeout 80 mlog topic rm unattended; :' /dev/null <>silent
""";
        assertThat(shell(script).out())
                .containsSubsequence("no answer", "nothing was changed", "deleted unattended");
    }

    @Test
    void aSuggestedCommandReachesTheSameClusterAndDataIsNotRewritten() throws Exception {
        mlog("topic create suggested").ok();
        Contexts contexts = new Contexts(Map.of("XDG_CONFIG_HOME", home.toString()));
        contexts.add("staging", Map.of("addrs", broker.address()), false);
        contexts.add(
                "other",
                Map.of("addrs", broker.address(), "login", "admin", "password-file", "unreadable"),
                false);
        contexts.select("other");

        String remove = "mlog quota remove --user nobody ";
        String suggested = "mlog --brokers=" + broker.address() + " quota list";
        assertThat(shell(remove + "-b $B").err()).contains("'" + suggested + "'");
        shell(suggested).ok();
        assertThat(shell(remove + "--context staging").err())
                .contains("'mlog --context=staging quota list'");
        assertThat(
                        shell(
                                        "echo run mlog why | mlog produce suggested -b $B; mlog search suggested -b $B")
                                .ok()
                                .out())
                .contains("run mlog why");
    }

    @Test
    void aContextsCredentialsAreNotUsedForAnotherAddress() throws Exception {
        Contexts contexts = new Contexts(Map.of("XDG_CONFIG_HOME", home.toString()));
        contexts.add(
                "secure",
                Map.of("addrs", broker.address(), "login", "admin", "password-file", "unreadable"),
                false);
        contexts.select("secure");

        assertThat(shell("mlog cluster").err()).contains("unreadable");
        shell("mlog cluster -b $B").ok();
        assertThat(mlog("cluster --context secure").err()).contains("cannot be combined");
        contexts.add("plain", Map.of("addrs", broker.address()), false);
        assertThat(shell("mlog bench --context plain -X bootstrap.servers=$B").err())
                .contains("cannot change the addresses");
    }

    @Test
    void bashCompletesNamesAsText() throws Exception {
        String group = "a:b $(echo x) `echo y`;'\"*!z\\";
        mlog("topic create completed").ok();
        mlog("group seek --topic completed --end", group).ok();
        new Contexts(Map.of("XDG_CONFIG_HOME", home.toString()))
                .add("prod", Map.of("addrs", broker.address()), false);

        // A function with the command's name prints the completed arguments instead of running it.
        Files.writeString(
                home.resolve("rc"),
"""
export MLOG_JVM_OPTS="$MLOG_JVM_OPTS -Dmlog.completion.timeout.ms=60000"
source <(mlog completion)
mlog() { if [ "$1" = __complete ]; then command mlog "$@"; else printf '<%s>' "$@"; fi; }
""");
        assertCompletes("mlog --context p\tconsume com\t", "<prod><consume><completed>");
        for (String start : List.of("a:", "'a", "\"a")) {
            assertCompletes("mlog group describe -b $B " + start + "\t", "<" + group + ">");
        }
    }

    private void assertCompletes(String keys, String arguments) throws Exception {
        assertThat(terminal("bash --rcfile rc", keys + "\nexit\n").out()).contains(arguments);
    }

    private static Ran mlog(String words, String... more) throws Exception {
        return Commands.run(
                LIMIT,
                Launch.bin("mlog", words.split(" ")).with(more).with("-b", broker.address()));
    }

    private Ran terminal(String command, String keys) throws Exception {
        Tools.requireOrSkip("script");
        Files.writeString(home.resolve("keys"), keys);
        return shell("script -qec " + ShellWord.of(command) + " /dev/null <keys");
    }

    private Ran shell(String script) throws Exception {
        return Commands.run(
                LIMIT,
                Launch.of("bash", "-ec", "cd; " + script)
                        .env("PATH", Checkout.root().resolve("bin") + ":" + System.getenv("PATH"))
                        .env("SHELL", "/bin/bash")
                        .env("HOME", home.toString())
                        .env("XDG_CONFIG_HOME", home.toString())
                        .env("MLOG_JAVA_HOME", System.getProperty("java.home"))
                        .env("MLOG_CONTEXT", "")
                        .env("B", broker.address()));
    }
}
