/** The schema registry. */
@NullMarked
package io.mlog.services.schemas;

import org.jspecify.annotations.NullMarked;
