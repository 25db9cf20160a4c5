package io.mlog.schemas.feature;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mlog.protocol.UnicodeText;
import io.mlog.services.http.Http.Request;
import io.mlog.services.http.Http.Response;
import io.mlog.services.http.HttpRoutes;
import io.mlog.services.http.RequestUri;
import io.mlog.services.runtime.Workers;
import io.mlog.services.schemas.RegistryApi;
import io.mlog.services.text.JsonText;
import java.nio.charset.CharacterCodingException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.regex.Pattern;

/** Declares the schema registry's HTTP routes. Loads no class of the registry. */
public final class RegistryRoutes implements HttpRoutes.Api {
    /** The first path segments of the registry's routes. */
    private static final Set<String> ROOTS =
            Set.of(
                    "subjects",
                    "schemas",
                    "config",
                    "mode",
                    "compatibility",
                    "contexts",
                    "associations");

    /** The registry's lookups and compatibility checks. */
    private static final Pattern READING_POST =
            Pattern.compile("(/contexts/[^/]+)?/(subjects/[^/]+/?|compatibility/.*)");

    /** Decoding a larger body would hold up an event loop. */
    private static final int MAX_INLINE_BYTES = 2 << 20;

    /** The routes, served by this registry. */
    public static HttpRoutes of(RegistryApi registry, Workers workers) {
        Executor decoder = workers.limitedByCallers("mlog-schemas-http", 1, Workers.OnFailure.LOG);
        return new HttpRoutes(
                new RegistryRoutes(), () -> request -> call(registry, request, decoder));
    }

    @Override
    public String label() {
        return "registry";
    }

    @Override
    public boolean owns(String method, String path) {
        return ROOTS.contains(RequestUri.rootOf(path))
                || path.startsWith(RegistryApi.METADATA_PATH);
    }

    @Override
    public List<String> methods() {
        return List.of("GET", "HEAD", "POST", "PUT", "DELETE");
    }

    @Override
    public boolean postOnlyReads(String path) {
        return READING_POST.matcher(path).matches();
    }

    @Override
    public int maxBodyBytes() {
        return RegistryApi.MAX_BODY_BYTES;
    }

    @Override
    public List<String> bodyTypes() {
        return List.of(
                RegistryApi.CONTENT_TYPE,
                "application/vnd.schemaregistry+json",
                "application/json",
                "application/octet-stream");
    }

    @Override
    public Response error(int status, String message) {
        return Response.of(
                status,
                RegistryApi.CONTENT_TYPE,
                "{\"error_code\":%d01,\"message\":%s}".formatted(status, JsonText.of(message)));
    }

    /**
     * The registry checks the ACLs itself, before it parses the JSON, because a subject can be an
     * alias.
     */
    private static CompletableFuture<Response> call(
            RegistryApi registry, Request request, Executor decoder) {
        return request.body().remaining() > MAX_INLINE_BYTES
                ? CompletableFuture.completedFuture(request)
                        .thenComposeAsync(large -> decodeAndCall(registry, large), decoder)
                : decodeAndCall(registry, request);
    }

    private static CompletableFuture<Response> decodeAndCall(
            RegistryApi registry, Request request) {
        String body;
        try {
            body = UTF_8.newDecoder().decode(request.body()).toString();
        } catch (CharacterCodingException e) {
            return new RegistryRoutes().error(400, "the request body is not valid UTF-8").now();
        }
        return registry.call(
                        new RegistryApi.Request(
                                request.method(),
                                request.uri().encoded(),
                                UnicodeText.withoutMark(body),
                                request.client().caller(),
                                request.client().host()))
                .thenApply(response ->
                        Response.of(response.status(), RegistryApi.CONTENT_TYPE, response.body()));
    }
}
