package io.mlog.services.http;

import io.mlog.services.schemas.RegistryApi;
import io.mlog.services.text.JsonText;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Declares the HTTP routes that produce and consume records. {@link Frontends} has their handler.
 */
public final class RecordApi implements HttpRoutes.Api {
    private static final int MAX_BODY_BYTES = 8 << 20;

    /** The content type of errors (RFC 9457). */
    public static final String PROBLEM_TYPE = "application/problem+json";

    @Override
    public String label() {
        return "records";
    }

    /** Below {@code /topics}, a GET for HTML belongs to the console. */
    @Override
    public boolean owns(String method, String path) {
        String root = RequestUri.rootOf(path);
        return (root.equals("v1") && !path.startsWith(RegistryApi.METADATA_PATH))
                || (root.equals("topics") && (method.equals("POST") || method.equals("OPTIONS")));
    }

    @Override
    public boolean ownsJsonAt(String path) {
        String root = RequestUri.rootOf(path);
        return root.equals("topics") || root.equals("brokers");
    }

    @Override
    public List<String> methods() {
        return List.of("GET", "HEAD", "POST", "PUT", "DELETE");
    }

    @Override
    public int maxBodyBytes() {
        return MAX_BODY_BYTES;
    }

    /**
     * The handler reserves the heap itself, because the amount depends on the number of records.
     */
    @Override
    public int heapFactor() {
        return 0;
    }

    @Override
    public Http.Response error(int status, String message) {
        return Http.Response.of(status, PROBLEM_TYPE, problem(status, message, Map.of()) + "\n");
    }

    /** The JSON of an error, with further members after the standard ones. */
    public static String problem(int status, String detail, Map<String, Object> more) {
        Map<String, Object> members = new LinkedHashMap<>();
        members.put("status", status);
        members.put("detail", detail);
        members.putAll(more);
        return JsonText.of(members);
    }
}
