package io.mlog.systemtests.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.systemtests.clients.NodeModules;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Commands;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Tools;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A Chromium with one page, in which the scenes of {@code console.mjs} are played. Each waits for
 * what it needs, and fails for an error in the page's scripts. One thread at a time.
 */
public final class Browser implements AutoCloseable {
    private static final String OUTCOME = "outcome: ";

    /** Renders pages as Chromium does, but spends no CPU time on the browser's own windows. */
    private static final String HEADLESS_SHELL = "chromium-headless-shell";

    private final BlockingQueue<String> outcomes = new LinkedBlockingQueue<>();
    private final Child node;

    public Browser() throws Exception {
        String program = Tools.isThere(HEADLESS_SHELL) ? HEADLESS_SHELL : "chromium";
        Tools.requireOrSkip(program);
        NodeModules.requireOrSkip();
        String chromium =
                Commands.run(Duration.ofSeconds(30), Launch.of("sh", "-c", "command -v " + program))
                        .ok()
                        .out()
                        .strip();
        node =
                Child.start(
                        NodeModules.node("browser.mjs", chromium),
                        line -> {
                            if (line.startsWith(OUTCOME)) {
                                outcomes.add(line.substring(OUTCOME.length()));
                            }
                        });
    }

    /** A fresh page without cookies, at this address. */
    public Browser visit(String address) throws Exception {
        return play("visit", address);
    }

    public Browser open(String path) throws Exception {
        return play("open", path);
    }

    public Browser see(String text) throws Exception {
        return play("see", text);
    }

    public Browser miss(String text) throws Exception {
        return play("miss", text);
    }

    public Browser press(String button) throws Exception {
        return play("press", button);
    }

    public Browser follow(String link) throws Exception {
        return play("follow", link);
    }

    public Browser unfold(String text) throws Exception {
        return play("unfold", text);
    }

    public Browser fill(String label, String text) throws Exception {
        return play("fill", label, text);
    }

    public Browser accessible() throws Exception {
        return play("accessible");
    }

    public Browser play(String... sceneAndArguments) throws Exception {
        node.stdin().write((String.join("\t", sceneAndArguments) + "\n").getBytes(UTF_8));
        node.stdin().flush();

        String outcome = outcomes.poll(2, TimeUnit.MINUTES);
        if (!"ok".equals(outcome)) {
            throw new AssertionError(
                    List.of(sceneAndArguments)
                            + ": "
                            + (outcome == null ? node.output() : outcome.replace('\t', '\n')));
        }
        return this;
    }

    /** Lets the browser remove its profile. */
    @Override
    public void close() throws IOException {
        try (node) {
            node.stdin().close();
            node.awaitExit(Duration.ofMinutes(1));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
