package io.mlog.schemas;

import static org.assertj.core.api.Assertions.assertThat;

import io.mlog.scale.Scale;
import io.mlog.services.schemas.RegistryApi;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Concurrent registrations and deletes through three brokers, under elections, restarts and
 * compaction.
 */
@Tag("scaled")
class RegistrySimulationTest extends RegistryFixture {
    private static final int BROKERS = 3;
    private static final int REQUESTS = 150;
    private static final int RUN_MS = 3000;

    /** Every ID that a client was given, with its schema. */
    private final Map<Integer, String> given = new HashMap<>();

    /** The subjects that were never deleted, with their IDs. */
    private final Map<String, Integer> kept = new HashMap<>();

    private final List<String> violations = new ArrayList<>();

    static LongStream seeds() {
        return LongStream.range(0, Scale.of(10, 30));
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void noIdIsLostOrGivenToTwoSchemas(long seed) {
        cluster = new SimulatedCluster(BROKERS, seed, 200 << 20);
        cluster.maxDelayMs = 1 + cluster.random.nextInt(8);
        cluster.lossRate = 0.002;
        IntStream.range(0, REQUESTS)
                .forEach(number ->
                        cluster.after(cluster.random.nextInt(RUN_MS), () -> client(number)));
        IntStream.range(0, 60)
                .forEach(_ -> cluster.after(cluster.random.nextInt(2 * RUN_MS), this::fault));
        cluster.run(2 * RUN_MS);
        cluster.lossRate = 0;
        cluster.run(90_000);

        cluster.compact(true);
        IntStream.range(0, BROKERS).forEach(cluster::restart);
        assertThat(violations).isEmpty();
        assertThat(kept).isNotEmpty();
        kept.forEach((subject, id) ->
                assertThat(ok("GET /subjects/" + subject + "/versions/1").path("id").asInt())
                        .isEqualTo(id));
        kept.values()
                .forEach(id ->
                        assertThat(ok("GET /schemas/ids/" + id).path("schema").asText())
                                .isEqualTo(given.get(id)));
        assertThat(register("last", V1)).isGreaterThan(Collections.max(given.keySet()));
    }

    private void fault() {
        int victim = cluster.random.nextInt(BROKERS);
        switch (cluster.random.nextInt(8)) {
            case 0 -> {
                cluster.restart(victim);
                cluster.elect(cluster.random.nextInt(BROKERS));
            }
            case 1, 2 -> cluster.compact(false);
            default -> cluster.elect(victim);
        }
    }

    /** Some schemas are registered by two clients, and every fourth subject is deleted again. */
    private void client(int number) {
        String subject = "s" + number;
        String schema =
                json(
                        "{'type':'fixed','name':'F','size':%d}"
                                .formatted(1 + number % (REQUESTS - 20)));
        send(
                "POST",
                "/subjects/" + subject + "/versions",
                body(schema),
                response -> {
                    int id = parse(response).path("id").asInt();
                    String earlier = given.putIfAbsent(id, schema);
                    if (earlier != null && !earlier.equals(schema)) {
                        violations.add(
                                "ID %d was given to %s and to %s".formatted(id, earlier, schema));
                    }
                    if (number % 4 == 0) {
                        send(
                                "DELETE",
                                "/subjects/" + subject,
                                "",
                                _ ->
                                        send(
                                                "DELETE",
                                                "/subjects/" + subject + "?permanent=true",
                                                "",
                                                _ -> {}));
                    } else {
                        kept.put(subject, id);
                        send("GET", "/schemas/ids/" + id, "", _ -> {});
                    }
                });
    }

    /** A request may fail for a reason in the cluster, but never because something is missing. */
    private void send(String method, String uri, String body, Consumer<String> next) {
        var _ =
                cluster.registry(cluster.random.nextInt(BROKERS))
                        .call(
                                new RegistryApi.Request(method, uri, body, caller, "127.0.0.1"),
                                false)
                        .thenAccept(response -> {
                            if (response.status() == 200) {
                                next.accept(response.body());
                            } else if (response.status() != 503
                                    && !response.body().contains("50002")) {
                                violations.add(method + " " + uri + ": " + response.body());
                            }
                        });
    }
}
