package io.mlog.broker.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.model.ScramMechanism;
import io.mlog.services.http.Http.Response;
import java.util.Base64;

/** The frame of the pages that need no script, and the policy under which all pages run. */
final class Html {
    private static final String STYLE =
            """
            :root { color-scheme: light dark; background: Canvas }
            body { font: 15px/1.5 system-ui, sans-serif; margin: 2rem auto; max-width: 60rem; padding: 0 1rem; overflow-wrap: break-word }
            .scrolls { overflow-x: auto }
            table { border-collapse: collapse; width: 100% }
            th, td { text-align: left; padding: .2rem .6rem; border-bottom: 1px solid #8886 }
            td.n, th.n { text-align: right; font-variant-numeric: tabular-nums; white-space: nowrap }
            pre { background: #8882; padding: .8rem; white-space: pre-wrap }
            td:first-child { max-width: 24rem }
            @media (max-width: 40rem) { th, td { padding: .2rem; font-size: 11px } }
            form { display: grid; gap: 1rem; max-width: 20rem; margin: 15vh auto 0 }
            form * { margin: 0 }
            input, button, .button { box-sizing: border-box; width: 100%; padding: .5rem; font: inherit; border: 1px solid #888; border-radius: 6px }
            button, .button { background: #0b6b6b; color: #fff; border: 0 }
            .button, .or { text-align: center; text-decoration: none }
            """;

    /** Only our own files run, and no text becomes markup. */
    static final String POLICY =
            String.join(
                    "; ",
                    "default-src 'none'",
                    "script-src 'self'",
                    "style-src 'self' 'sha256-%s'"
                            .formatted(
                                    Base64.getEncoder()
                                            .encodeToString(
                                                    ScramMechanism.SHA_256.hash(
                                                            STYLE.getBytes(UTF_8)))),
                    "connect-src 'self'",
                    "img-src 'self'",
                    "form-action 'self'",
                    "base-uri 'none'",
                    "frame-ancestors 'none'",
                    "require-trusted-types-for 'script'");

    private static final String FRAME =
            """
            <!doctype html>
            <html lang="en"><head><meta charset="utf-8"><title>mlog</title>
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <style>%s</style></head><body><main>
            %s</main></body></html>
            """;

    private Html() {}

    static Response page(int status, String markup) {
        return Response.of(status, "text/html; charset=utf-8", FRAME.formatted(STYLE, markup));
    }

    /** Text that is safe between tags and in quoted attributes. */
    static String escaped(String text) {
        return text.replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;")
                .replace("'", "&#39;");
    }
}
