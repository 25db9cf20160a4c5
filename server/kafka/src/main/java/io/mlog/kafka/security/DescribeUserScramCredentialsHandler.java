package io.mlog.kafka.security;

import io.mlog.core.access.AccessImage;
import io.mlog.core.access.Credential;
import io.mlog.kafka.api.ApiHandler;
import io.mlog.kafka.api.ApiVersionRange;
import io.mlog.kafka.api.Call;
import io.mlog.kafka.api.ServiceFutures;
import io.mlog.model.Operation;
import io.mlog.services.security.SecurityService;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Readable;
import org.jspecify.annotations.Nullable;

/** DescribeUserScramCredentials: the mechanisms and iterations of users, and nothing secret. */
public final class DescribeUserScramCredentialsHandler
        implements ApiHandler<DescribeUserScramCredentialsRequestData> {
    private static final ApiVersionRange VERSIONS =
            ApiVersionRange.of(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, 0, 0);

    private final SecurityService security;

    public DescribeUserScramCredentialsHandler(SecurityService security) {
        this.security = security;
    }

    @Override
    public ApiVersionRange versions() {
        return VERSIONS;
    }

    @Override
    public DescribeUserScramCredentialsRequestData parse(Readable request, short version) {
        return new DescribeUserScramCredentialsRequestData(request, version);
    }

    @Override
    public void handle(DescribeUserScramCredentialsRequestData request, Call call) {
        var response = new DescribeUserScramCredentialsResponseData().setErrorMessage(null);
        call.replyWhen(
                ServiceFutures.settle(
                        () -> {
                            call.caller().requireCluster(Operation.DESCRIBE);
                            return security.read();
                        },
                        image -> response.setResults(results(request.users(), image)),
                        refusal ->
                                response.setErrorCode(refusal.code())
                                        .setErrorMessage(refusal.message())));
    }

    private static List<DescribeUserScramCredentialsResult> results(
            @Nullable List<UserName> users, AccessImage image) {
        Stream<String> names =
                users == null || users.isEmpty()
                        ? image.users().keySet().stream().sorted()
                        : users.stream().map(UserName::name);
        Map<String, DescribeUserScramCredentialsResult> results = new LinkedHashMap<>();
        names.forEach(user ->
                results.put(
                        user,
                        results.containsKey(user)
                                ? refused(
                                        user,
                                        Errors.DUPLICATE_RESOURCE,
                                        "the user is in the request more than once")
                                : result(user, image.credentials(user).values())));
        return List.copyOf(results.values());
    }

    private static DescribeUserScramCredentialsResult result(
            String user, Collection<Credential> credentials) {
        return credentials.isEmpty()
                ? refused(user, Errors.RESOURCE_NOT_FOUND, "the user does not exist")
                : new DescribeUserScramCredentialsResult()
                        .setUser(user)
                        .setErrorMessage(null)
                        .setCredentialInfos(
                                credentials.stream()
                                        .map(each ->
                                                new CredentialInfo()
                                                        .setMechanism(each.mechanism().kafkaCode())
                                                        .setIterations(each.iterations()))
                                        .toList());
    }

    private static DescribeUserScramCredentialsResult refused(
            String user, Errors error, String why) {
        return new DescribeUserScramCredentialsResult()
                .setUser(user)
                .setErrorCode(error.code())
                .setErrorMessage(why);
    }
}
