/** The schema registry of one broker. Only the broker imports it, on first use. */
@NullMarked
package io.mlog.schemas;

import org.jspecify.annotations.NullMarked;
