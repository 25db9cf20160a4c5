package io.mlog.rest;

import java.util.List;

/** The routes, with the query parameters that each accepts. {@code openapi.json} describes them. */
enum Route {
    PRODUCE(
            "POST",
            "/v1/topics/{topic}/records",
            "key key-field partition header schema message acks input"),
    CONSUME(
            "GET",
            "/v1/topics/{topic}/records",
            "from partition limit wait group decode key key-hex contains header field where since before"),
    VALUE("GET", "/v1/topics/{topic}/partitions/{partition}/records/{offset}", ""),
    COMMIT("POST", "/v1/groups/{group}/offsets", ""),
    RECEIVE("POST", "/v1/groups/{group}/topics/{topic}/receive", "limit wait worker from decode"),
    ACCEPT("POST", "/v1/groups/{group}/topics/{topic}/accept", "receipt"),
    RELEASE("POST", "/v1/groups/{group}/topics/{topic}/release", "delay receipt"),
    REJECT("POST", "/v1/groups/{group}/topics/{topic}/reject", "receipt"),
    RENEW("POST", "/v1/groups/{group}/topics/{topic}/renew", "receipt"),
    TOPICS("GET", "/v1/topics", ""),
    TOPIC("GET", "/v1/topics/{topic}", ""),
    OPENAPI("GET", "/v1/openapi.json", ""),
    REST_PROXY("POST", "/topics/{topic}", ""),
    REST_PROXY_TO_PARTITION("POST", "/topics/{topic}/partitions/{partition}", ""),
    REST_PROXY_TOPICS("GET", "/topics", ""),
    REST_PROXY_TOPIC("GET", "/topics/{topic}", ""),
    REST_PROXY_PARTITIONS("GET", "/topics/{topic}/partitions", ""),
    REST_PROXY_PARTITION("GET", "/topics/{topic}/partitions/{partition}", ""),
    REST_PROXY_OFFSETS("GET", "/topics/{topic}/partitions/{partition}/offsets", ""),
    REST_PROXY_BROKERS("GET", "/brokers", "");

    final String method;
    final String template;

    /** Separated by spaces. */
    private final String parameters;

    Route(String method, String template, String parameters) {
        this.method = method;
        this.template = template;
        this.parameters = parameters;
    }

    List<String> parameters() {
        return parameters.isEmpty() ? List.of() : List.of(parameters.split(" "));
    }
}
