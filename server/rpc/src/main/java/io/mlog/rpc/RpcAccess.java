package io.mlog.rpc;

import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.Authenticate;
import io.mlog.protocol.DescribeSignIn;
import io.mlog.protocol.RpcRequest;
import io.mlog.services.security.Login;
import java.util.Optional;

/**
 * What a JSON request needs before its handler sees it: an authenticated connection, and the
 * permissions that the request declares.
 */
final class RpcAccess {
    private RpcAccess() {}

    /** Throws the {@link MlogException} that the client gets instead of a response. */
    static void require(RpcRequest<?> request, Login login) {
        Optional<String> notServed =
                request instanceof Authenticate.Request || request instanceof DescribeSignIn.Request
                        ? Optional.empty()
                        : login.refusal(request.type());
        if (notServed.isPresent()) {
            throw new MlogException(ErrorCode.SASL_AUTHENTICATION_FAILED, notServed.get());
        }
        request.authorize(login.caller());
    }
}
