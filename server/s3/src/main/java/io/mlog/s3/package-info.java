/**
 * The remote store in an S3 bucket. Only this package uses the AWS SDK. No other module imports it:
 * the broker loads it from its own directory of jars when a bucket is first used.
 */
@NullMarked
package io.mlog.s3;

import org.jspecify.annotations.NullMarked;
