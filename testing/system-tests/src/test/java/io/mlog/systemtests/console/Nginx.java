package io.mlog.systemtests.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.Child;
import io.mlog.systemtests.harness.Launch;
import io.mlog.systemtests.harness.Ports;
import io.mlog.systemtests.harness.Tools;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** A real nginx on loopback that serves a broker below {@value #PREFIX}, with no other settings. */
final class Nginx implements AutoCloseable {
    static final String PREFIX = "/mlog";

    private static final String CONFIGURATION =
            """
            daemon off;
            master_process off;
            pid nginx.pid;
            events {}
            http {
                access_log off;
                client_body_temp_path body;
                proxy_temp_path proxy;
                fastcgi_temp_path fastcgi;
                uwsgi_temp_path uwsgi;
                scgi_temp_path scgi;
                client_max_body_size 2m;
                large_client_header_buffers 4 32k;
                server {
                    listen 127.0.0.1:%d %s;
                    location %s/ { proxy_pass http://%s/; }
                }
            }
            """;

    private final int port = Ports.free(1).getFirst();
    private final Child process;

    /**
     * Starts it, and waits until it listens.
     *
     * @param identity a PEM file with a certificate and its key, to terminate TLS
     */
    Nginx(Path folder, String broker, Optional<Path> identity) throws Exception {
        Tools.requireOrSkip("nginx");
        String tls =
                identity.map(file ->
                                "ssl; ssl_certificate %1$s; ssl_certificate_key %1$s"
                                        .formatted(file))
                        .orElse("");
        Path file =
                Files.writeString(
                        Files.createDirectories(folder).resolve("nginx.conf"),
                        CONFIGURATION.formatted(port, tls, PREFIX, broker));
        process =
                Child.start(
                        Launch.of(
                                "nginx",
                                "-e",
                                "stderr",
                                "-p",
                                folder.toString(),
                                "-c",
                                file.toString()));
        Await.until(
                Duration.ofSeconds(30),
                "nginx",
                () -> {
                    assertThat(process.isAlive()).as(process.output()).isTrue();
                    try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
                        return probe.isConnected();
                    }
                });
    }

    int port() {
        return port;
    }

    @Override
    public void close() {
        process.close();
    }
}
