package io.mlog.systemtests.memory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.client.AdminClient;
import io.mlog.client.ConnectionConfig;
import io.mlog.client.Login;
import io.mlog.fixtures.Await;
import io.mlog.systemtests.harness.BrokerProcess;
import io.mlog.systemtests.harness.RawConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One user opens as many event streams as a small broker allows. */
@Timeout(300)
final class EventStreamMemoryTest {
    private static final String PASSWORD = "a password for HTTP";
    private static final String FOLLOW = "GET /v1/topics/%s/records";

    private final List<RawConnection> connections = new ArrayList<>();

    @AfterEach
    void disconnect() throws IOException {
        for (RawConnection each : connections) {
            each.close();
        }
    }

    @Test
    void workersAndOtherUsersAreStillServed(@TempDir Path directory) throws Exception {
        Path password = Files.writeString(directory.resolve("password"), PASSWORD);
        try (BrokerProcess broker =
                BrokerProcess.in(directory.resolve("data"))
                        .inSmallContainer()
                        .flag("--login", "required")
                        .flag("--plain-without-tls=true")
                        .flag("--cluster-key", "a-key-of-22-characters-or-more")
                        .flag("--bootstrap-user", "ann:" + password)) {
            broker.start();
            try (AdminClient admin =
                    AdminClient.connect(
                            ConnectionConfig.builder()
                                    .addresses(broker.address())
                                    .login(Login.scram("ann", PASSWORD))
                                    .build())) {
                admin.setUser("bob", PASSWORD);
                admin.createTopic("news");
                admin.createTopic("jobs");
            }
            RawConnection last;
            do {
                last = send(broker, "ann", FOLLOW.formatted("news"), "");
            } while (last.readLine().contains(" 200 "));
            int streams = connections.size() - 1;
            String rejection = lineWith(last, "detail");

            RawConnection stream = accepted(send(broker, "bob", FOLLOW.formatted("jobs"), ""));
            accepted(send(broker, "bob", "POST /v1/topics/jobs/records", "the-job"));
            lineWith(stream, "the-job");
            for (String user : List.of("ann", "bob")) {
                String receive =
                        "POST /v1/groups/" + user + "/topics/jobs/receive?from=start&wait=60s";
                lineWith(accepted(send(broker, user, receive, "")), "the-job");
            }

            assertThat(streams).as("with borrowed memory").isGreaterThan(2500);
            assertThat(rejection).contains("User:ann has reached its part");
            RawConnection oldest = connections.getFirst();
            lineWith(oldest, "id: ");
            Await.eventually(
                    "the last chunk of the oldest stream",
                    () -> oldest.readLine().strip().equals("0"));
            broker.assertFitsSmallContainer();
        }
    }

    private RawConnection send(BrokerProcess broker, String user, String request, String body)
            throws IOException {
        RawConnection connection = RawConnection.to(broker.rpcPort(), Duration.ofMinutes(2));
        connections.add(connection);
        String credentials =
                Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(UTF_8));
        connection.send(
                String.join(
                                "\r\n",
                                request + " HTTP/1.1",
                                "Host: " + broker.address(),
                                "Authorization: Basic " + credentials,
                                "Accept: text/event-stream",
                                "Connection: close",
                                "Content-Length: " + body.length(),
                                "",
                                body)
                        .getBytes(UTF_8));
        return connection;
    }

    private static RawConnection accepted(RawConnection connection) throws IOException {
        assertThat(connection.readLine()).contains(" 200 ");
        return connection;
    }

    private static String lineWith(RawConnection connection, String text) throws IOException {
        for (int i = 0; i < 100; i++) {
            String line = connection.readLine();
            if (line.contains(text)) {
                return line;
            }
        }
        throw new AssertionError("no line contains " + text);
    }
}
