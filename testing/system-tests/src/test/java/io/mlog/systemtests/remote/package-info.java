/** The remote store's clients and settings, with a directory and with a real S3 server. */
@NullMarked
package io.mlog.systemtests.remote;

import org.jspecify.annotations.NullMarked;
