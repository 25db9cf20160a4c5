package io.mlog.broker.http;

import io.mlog.services.RecordApi;
import io.mlog.services.RecordApi.Response;
import io.mlog.services.RegistryApi;
import io.mlog.services.text.JsonText;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** The HTTP APIs for programs, as opposed to the pages for browsers and monitoring. */
enum ProgramApi {
    REGISTRY("registry", RegistryApi.MAX_BODY_BYTES, "GET", "HEAD", "POST", "PUT", "DELETE"),
    RECORDS("records", RecordApi.MAX_BODY_BYTES, "GET", "HEAD", "POST");

    /** The registry's lookups and compatibility checks. */
    private static final Pattern READING_POST =
            Pattern.compile("(/contexts/[^/]+)?/(subjects/[^/]+/?|compatibility/.*)");

    /** The request type in metrics. */
    final String label;

    final int maxBodyBytes;

    /** As in the Allow header. */
    final String methods;

    ProgramApi(String label, int maxBodyBytes, String... methods) {
        this.label = label;
        this.maxBodyBytes = maxBodyBytes;
        this.methods = String.join(", ", methods);
    }

    /** The API of a percent-encoded path. Below {@code /topics}, GET belongs to the console. */
    static Optional<ProgramApi> of(String method, String path) {
        String[] segments = path.split("/", 3);
        if (segments.length < 2 || !segments[0].isEmpty()) {
            return Optional.empty();
        }
        if (RegistryApi.ROOTS.contains(segments[1])) {
            return Optional.of(REGISTRY);
        }
        boolean restProxy =
                segments[1].equals("topics") && (method.equals("POST") || method.equals("OPTIONS"));
        return restProxy || segments[1].equals("v1") ? Optional.of(RECORDS) : Optional.empty();
    }

    boolean takes(String method) {
        return List.of(methods.split(", ", -1)).contains(method);
    }

    /** Whether a request with this percent-encoded URI changes nothing. */
    boolean onlyReads(String method, String uri) {
        return method.equals("POST")
                ? this == REGISTRY && READING_POST.matcher(uri.split("\\?", 2)[0]).matches()
                : method.equals("GET") || method.equals("HEAD");
    }

    /** An error in the form that this API's clients parse. */
    Response error(int status, String message) {
        Response error =
                switch (this) {
                    case REGISTRY ->
                            Response.of(
                                    status,
                                    RegistryApi.CONTENT_TYPE,
                                    "{\"error_code\":%d01,\"message\":%s}"
                                            .formatted(status, JsonText.of(message)));
                    case RECORDS ->
                            Response.of(
                                    status,
                                    RecordApi.PROBLEM_TYPE,
                                    RecordApi.problem(status, message, Map.of()) + "\n");
                };
        return status == 503 ? error.with("retry-after", "1") : error;
    }
}
