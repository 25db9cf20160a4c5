/** Reading records by key, through the key index (decision 57). */
@NullMarked
package io.mlog.services.keys;

import org.jspecify.annotations.NullMarked;
