/**
 * Text for users that the broker, the console and the commands all produce. Imports only {@code
 * io.mlog.model}.
 */
@NullMarked
package io.mlog.services.text;

import org.jspecify.annotations.NullMarked;
