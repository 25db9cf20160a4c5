package io.mlog.services.schemas;

import io.mlog.services.security.Caller;
import java.util.concurrent.CompletableFuture;

/** The schema registry's REST API, without HTTP. Any thread; never blocks. */
public interface RegistryApi {
    /** The content type of every response. */
    String CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";

    /**
     * The registry's part of {@code /v1}, which otherwise belongs to {@link
     * io.mlog.services.http.RecordApi}.
     */
    String METADATA_PATH = "/v1/metadata/";

    /** The largest body of a request. */
    int MAX_BODY_BYTES = 4 << 20;

    /**
     * A request of an authenticated client. The registry checks its permissions.
     *
     * @param uri the percent-encoded path and query
     * @param body JSON, or empty
     * @param host the client's IP address
     */
    record Request(String method, String uri, String body, Caller caller, String host) {}

    /** An HTTP status and a JSON body. Errors are {@code {"error_code":N,"message":"…"}}. */
    record Response(int status, String body) {}

    /** Completes normally, also with an error. */
    CompletableFuture<Response> call(Request request);
}
