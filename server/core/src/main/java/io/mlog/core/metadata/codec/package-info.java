/** Commands, results and images as bytes. Logs of earlier releases hold these. */
@NullMarked
package io.mlog.core.metadata.codec;

import org.jspecify.annotations.NullMarked;
