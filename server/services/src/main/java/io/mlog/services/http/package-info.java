/** The HTTP routes that features and tools add to a broker. */
@NullMarked
package io.mlog.services.http;

import org.jspecify.annotations.NullMarked;
