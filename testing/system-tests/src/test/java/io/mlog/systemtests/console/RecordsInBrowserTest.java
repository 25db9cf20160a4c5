package io.mlog.systemtests.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.mlog.client.AdminClient;
import io.mlog.model.TopicPartition;
import io.mlog.protocol.NewRecord;
import io.mlog.systemtests.harness.BrokerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An application's page uses the record routes, from a listed origin and from a foreign one. */
@Timeout(300)
final class RecordsInBrowserTest {
    private static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    /** The first request needs no preflight, so only the broker can stop it. */
    private static final String PAGE =
            """
            <p id="shown">log:</p>
            <script>
            const url = 'http://%s/v1/topics/orders/records';
            const show = text => shown.textContent += ' ' + text;
            const events = new EventSource(url + '?from=end');
            events.onmessage = event => show(JSON.parse(event.data).value);
            new Promise(settled => events.onopen = events.onerror = settled)
              .then(() => fetch(url, {method: 'POST', mode: 'no-cors', body: 'simple'}).catch(() => {}))
              .then(() => fetch(url, {method: 'POST', headers: {'content-type': 'application/json'}, body: '{}'}))
              .catch(() => show('blocked'));
            </script>
            """;

    @Test
    void aListedPageFollowsAcrossARestartAndAForeignPageChangesNothing(@TempDir Path directory)
            throws Exception {
        try (Browser browser = new Browser();
                BrokerProcess broker = BrokerProcess.in(directory);
                AdminClient admin = AdminClient.connect(broker.address())) {
            HttpServer site = serve(PAGE.formatted(broker.address()));
            try {
                int port = site.getAddress().getPort();
                broker.flag("--http-origins", "http://127.0.0.1:" + port).start();
                admin.createTopic(ORDERS.topic());

                browser.visit("http://foreign.test:" + port).see("log: blocked");
                assertThat(admin.fetch(ORDERS, 0)).isEmpty();
                assertThat(broker.process().output()).contains("POST /v1/topics/orders/records");

                browser.visit("http://127.0.0.1:" + port).see("log: simple {}");
                broker.kill9();
                broker.inJvm().start();
                admin.produce(ORDERS, NewRecord.of("restarted"));
                browser.see("log: simple {} restarted");
            } finally {
                site.stop(0);
            }
        }
    }

    private static HttpServer serve(String html) throws IOException {
        HttpServer site =
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        site.createContext(
                "/",
                exchange -> {
                    try (exchange) {
                        exchange.getResponseHeaders().set("content-type", "text/html");
                        exchange.sendResponseHeaders(200, 0);
                        exchange.getResponseBody().write(html.getBytes(UTF_8));
                    }
                });
        site.start();
        return site;
    }
}
