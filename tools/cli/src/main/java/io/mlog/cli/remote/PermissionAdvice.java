package io.mlog.cli.remote;

import io.mlog.cli.terminal.Printable;
import io.mlog.config.StoreUrl;
import java.util.Set;
import java.util.stream.Collectors;

/** Tells an operator how to grant the permissions that a check found missing. */
final class PermissionAdvice {
    private PermissionAdvice() {}

    static String text(StoreUrl url, Set<StoreCheck.Step> denied) {
        return switch (url) {
            case StoreUrl.InBucket bucket -> policy(bucket, denied);
            case StoreUrl.InDirectory directory ->
                    "The broker's user must be able to create and delete files in %s. Run this check as that user.\n"
                            .formatted(Printable.line(directory.path().toString()));
        };
    }

    private static String policy(StoreUrl.InBucket url, Set<StoreCheck.Step> denied) {
        return """
        Missing permissions: %s
        This IAM policy grants all that mlog needs:
        {
          "Version": "2012-10-17",
          "Statement": [
            {
              "Effect": "Allow",
              "Action": ["s3:PutObject", "s3:GetObject", "s3:DeleteObject"],
              "Resource": "arn:aws:s3:::%2$s/%3$s*"
            },
            {
              "Effect": "Allow",
              "Action": "s3:ListBucket",
              "Resource": "arn:aws:s3:::%2$s"
            }
          ]
        }
        """
                .formatted(
                        denied.stream().map(step -> step.action).collect(Collectors.joining(", ")),
                        url.bucket(),
                        literal(url.prefix()));
    }

    /** In a policy, * is a wildcard and $ starts a variable. */
    private static String literal(String prefix) {
        return Printable.line(prefix).replaceAll("[*$]", "\\${$0}").replace("\"", "\\\"");
    }
}
