package io.mlog.broker.http;

import io.mlog.model.MlogException;
import io.mlog.services.http.Http.Response;
import io.mlog.services.http.HttpRoutes;
import io.netty.handler.codec.http.TooLongHttpContentException;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The status and message of an error that the pipeline itself returns. */
record HttpFailure(int status, String message) {
    private static final Logger LOG = LoggerFactory.getLogger(HttpFailure.class);

    /** For a request whose first line or headers could not be received. */
    static HttpFailure ofHead(Throwable cause) {
        return cause instanceof TooLongHttpLineException
                ? new HttpFailure(
                        414,
                        "the URL is too long: the request line may have at most %d bytes"
                                .formatted(HeaderBudget.LINE_BYTES))
                : ofDecoding(cause);
    }

    /** For a request that could not be received. */
    static HttpFailure ofDecoding(Throwable cause) {
        if (cause instanceof TooLongHttpContentException) {
            return new HttpFailure(503, "too many large requests are in progress; try again");
        }
        if (cause instanceof TooLongHttpHeaderException) {
            return new HttpFailure(
                    431,
                    "the request headers exceed %d bytes: shorten the Cookie and Authorization headers, or let the reverse proxy remove them"
                            .formatted(HeaderBudget.MAX_BYTES));
        }
        return new HttpFailure(400, "malformed HTTP request");
    }

    /** For a request that could not be served. Logs an internal error. */
    static HttpFailure of(Throwable failure) {
        if (MlogException.causeOf(failure) instanceof MlogException busy
                && busy.code().retriable()) {
            return new HttpFailure(503, busy.reason());
        }
        LOG.error("an HTTP request failed", failure);
        return new HttpFailure(500, "internal error; see the broker's log for details");
    }

    /** This failure in the error format of an API. */
    Response responseOf(HttpRoutes.Api api) {
        Response error = api.error(status, message);
        return status == 503 ? error.with("retry-after", "1") : error;
    }
}
