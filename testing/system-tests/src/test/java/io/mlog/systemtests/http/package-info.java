/** Records over HTTP, with real broker processes. */
@NullMarked
package io.mlog.systemtests.http;

import org.jspecify.annotations.NullMarked;
