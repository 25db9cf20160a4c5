package io.mlog.schemas.api;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.mlog.schemas.state.LogKey;
import io.mlog.schemas.state.ParsedSchemas;
import io.mlog.schemas.state.RegistryException;
import io.mlog.schemas.state.RegistryException.Code;
import io.mlog.schemas.state.RegistryState;
import io.mlog.services.schemas.RegistryApi;
import io.mlog.services.topics.RegistryAccess;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The routes of the REST API. Deciding a request changes nothing, so it can be repeated. */
public final class Routes {
    private static final List<Route> ALL =
            List.of(
                    route("GET /schemas/ids/*", scope -> new IdRoutes(scope).schema()),
                    route("GET /schemas/ids/*/schema", scope -> new IdRoutes(scope).text()),
                    route("GET /schemas/ids/*/sample", scope -> new IdRoutes(scope).sample()),
                    route("GET /schemas/ids/*/subjects", scope -> new IdRoutes(scope).subjects()),
                    route("GET /schemas/ids/*/versions", scope -> new IdRoutes(scope).versions()),
                    route("GET /schemas/guids/*", scope -> new IdRoutes(scope).schemaOfGuid()),
                    route("GET /schemas/guids/*/ids", scope -> new IdRoutes(scope).idsOfGuid()),
                    route(
                            "GET /schemas/types",
                            _ -> Outcome.lasting("[\"JSON\",\"PROTOBUF\",\"AVRO\"]")),
                    route("GET /schemas", scope -> new SubjectRoutes(scope).allVersions()),
                    route("DELETE /schemas/lost", Deletion::ofLostSchemas),
                    route("GET /v1/metadata/id", Routes::clusterIds),
                    route("GET /contexts", scope -> new SubjectRoutes(scope).contexts()),
                    route("GET /subjects", scope -> new SubjectRoutes(scope).subjects()),
                    route("POST /subjects/*", scope -> new SubjectRoutes(scope).lookUp()),
                    route("DELETE /subjects/*", scope -> new Deletion(scope).ofSubject()),
                    route(
                            "GET /subjects/*/metadata",
                            scope -> new SubjectRoutes(scope).latestWithMetadata()),
                    route("GET /subjects/*/versions", scope -> new SubjectRoutes(scope).versions()),
                    route("POST /subjects/*/versions", scope -> new Registration(scope).decide()),
                    route(
                            "GET /subjects/*/versions/*",
                            scope -> new SubjectRoutes(scope).version()),
                    route(
                            "DELETE /subjects/*/versions/*",
                            scope -> new Deletion(scope).ofVersion()),
                    route(
                            "GET /subjects/*/versions/*/schema",
                            scope -> new SubjectRoutes(scope).text()),
                    route(
                            "GET /subjects/*/versions/*/referencedby",
                            scope -> new SubjectRoutes(scope).referrers()),
                    route("POST /compatibility/subjects/*/versions", CompatibilityCheck::answer),
                    route("POST /compatibility/subjects/*/versions/*", CompatibilityCheck::answer),
                    route("GET /config", scope -> config(scope).get()),
                    route("GET /config/*", scope -> config(scope).get()),
                    route("PUT /config", scope -> config(scope).putConfig()),
                    route("PUT /config/*", scope -> config(scope).putConfig()),
                    route("DELETE /config", scope -> config(scope).delete()),
                    route("DELETE /config/*", scope -> config(scope).delete()),
                    route("GET /mode", scope -> mode(scope).get()),
                    route("GET /mode/*", scope -> mode(scope).get()),
                    route("PUT /mode", scope -> mode(scope).putMode()),
                    route("PUT /mode/*", scope -> mode(scope).putMode()),
                    route("DELETE /mode", scope -> mode(scope).delete()),
                    route("DELETE /mode/*", scope -> mode(scope).delete()));

    /** The errors that only a complete index can give. */
    private static final Set<Code> ABSENT =
            Set.of(Code.NO_SUBJECT, Code.NO_VERSION, Code.NO_SCHEMA);

    private final Supplier<Cluster> cluster;
    private final RegistryState state;
    private final ToIntFunction<String> highestReserved;
    private final Supplier<Map<String, Integer>> lostIds;
    private final Predicate<String> topics;
    private final Predicate<String> fullyValidated;
    private final ParsedSchemas parsed;
    private final Capacity capacity;
    private final LongSupplier nowMs;

    /** What responses depend on in the cluster's metadata. */
    public record Cluster(String id, boolean separatesMapEntries) {}

    private record Route(String method, List<String> path, Function<Scope, Outcome> action) {
        boolean matches(List<String> segments) {
            return path.size() == segments.size()
                    && IntStream.range(0, path.size())
                            .allMatch(i ->
                                    path.get(i).equals("*") || path.get(i).equals(segments.get(i)));
        }
    }

    /**
     * @param nowMs a monotonic clock, which only ends work that takes too long
     */
    public Routes(
            Supplier<Cluster> cluster,
            RegistryState state,
            ToIntFunction<String> highestReserved,
            Supplier<Map<String, Integer>> lostIds,
            Predicate<String> topics,
            Predicate<String> fullyValidated,
            ParsedSchemas parsed,
            Capacity capacity,
            LongSupplier nowMs) {
        this.cluster = cluster;
        this.state = state;
        this.highestReserved = highestReserved;
        this.lostIds = lostIds;
        this.topics = topics;
        this.fullyValidated = fullyValidated;
        this.parsed = parsed;
        this.capacity = capacity;
        this.nowMs = nowMs;
    }

    /**
     * Finds a request's route, which needs no state. The result decides the request with the state
     * at the time of each call. Both throw {@link RegistryException}.
     */
    public Supplier<Outcome> find(RegistryApi.Request given, Progress progress) {
        ApiRequest request = new ApiRequest(given.uri(), given.body());
        String method = given.method().equals("HEAD") ? "GET" : given.method();
        List<Route> matching = ALL.stream().filter(each -> each.matches(request.path())).toList();
        if (matching.isEmpty()) {
            throw new RegistryException(
                    Code.NO_ROUTE,
                    "the schema registry has no route /" + String.join("/", request.path()));
        }
        Route route =
                matching.stream()
                        .filter(each -> each.method.equals(method))
                        .findFirst()
                        .orElseThrow(() ->
                                new RegistryException(
                                        Code.WRONG_METHOD,
                                        "this route accepts only "
                                                + matching.stream()
                                                        .map(Route::method)
                                                        .collect(Collectors.joining(", "))));
        return () -> {
            long beganMs = nowMs.getAsLong();
            try {
                return route.action.apply(
                        new Scope(
                                request,
                                given.caller().principal(),
                                cluster.get(),
                                state,
                                highestReserved,
                                lostIds.get(),
                                topics,
                                fullyValidated,
                                parsed,
                                new Permissions(state, given.caller()),
                                capacity,
                                () -> nowMs.getAsLong() - beganMs,
                                progress));
            } catch (RegistryException error) {
                throw state.isPartial() && ABSENT.contains(error.code())
                        ? state.partialError()
                        : error;
            }
        };
    }

    private static Route route(String line, Function<Scope, Outcome> action) {
        String[] words = line.split(" /", 2);
        return new Route(words[0], List.of(words[1].split("/")), action);
    }

    /** Needs no permission, like the cluster ID in Kafka's Metadata response. */
    private static Outcome clusterIds(Scope scope) {
        ObjectNode body = JsonNodeFactory.instance.objectNode().put("id", "");
        ObjectNode ids = body.putObject("scope");
        ids.putArray("path");
        ids.putObject("clusters")
                .put("kafka-cluster", scope.cluster().id())
                .put("schema-registry-cluster", RegistryAccess.GROUP);
        return Outcome.lasting(body.toString());
    }

    private static SettingRoutes config(Scope scope) {
        return new SettingRoutes(scope, LogKey.Type.CONFIG);
    }

    private static SettingRoutes mode(Scope scope) {
        return new SettingRoutes(scope, LogKey.Type.MODE);
    }
}
