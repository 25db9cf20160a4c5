package io.mlog.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.services.http.Http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The files of the pages, from the jar. Every page is the same document, whose script reads the
 * address.
 */
final class WebFiles {
    private static final Pattern FILE =
            Pattern.compile("/console/((?:lib/)?[a-z-]+\\.(js|css|md|svg))");
    private static final Pattern PAGE =
            Pattern.compile(
                    "/|/(topics|groups|brokers)(/.*)?|/console/(clients|links|runbook|schemas|transactions|security(/[a-z]+)?)/?");

    private WebFiles() {}

    static Optional<Response> at(String path) {
        if (PAGE.matcher(path).matches()) {
            // Links are relative, so that the console works below the path prefix of a proxy.
            long depth = path.chars().filter(c -> c == '/').count() - 1;
            String root = depth == 0 ? "./" : "../".repeat((int) depth);
            return read("index.html", "text/html", text -> text.replace("ROOT/", root));
        }
        Matcher file = FILE.matcher(path);
        if (!file.matches()) {
            return Optional.empty();
        }
        return read(
                file.group(1),
                switch (file.group(2)) {
                    case "js" -> "text/javascript";
                    case "css" -> "text/css";
                    case "md" -> "text/plain";
                    default -> "image/svg+xml";
                },
                text -> asModule(file.group(1), text));
    }

    /**
     * The libraries are stored as they were released, which is not how a browser can import them.
     */
    private static String asModule(String name, String text) {
        return switch (name) {
            case "lib/hooks.js" -> text.replace("from\"preact\"", "from\"./preact.js\"");
            case "lib/uplot.js" -> text + "\nexport default uPlot;\n";
            default -> text;
        };
    }

    private static Optional<Response> read(String name, String type, UnaryOperator<String> edit) {
        try (InputStream in = WebFiles.class.getResourceAsStream("web/" + name)) {
            if (in == null) {
                return Optional.empty();
            }
            String text = edit.apply(new String(in.readAllBytes(), UTF_8));
            return Optional.of(Response.of(200, type + "; charset=utf-8", UTF_8.encode(text)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
