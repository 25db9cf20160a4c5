/** The pool of broker clients that the console and the record routes share. */
@NullMarked
package io.mlog.frontend;

import org.jspecify.annotations.NullMarked;
