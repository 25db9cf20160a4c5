/**
 * Text for users that the broker, the console and the commands all produce, and patterns from
 * users. Imports only {@code io.mlog.model} and RE2/J.
 */
@NullMarked
package io.mlog.services.text;

import org.jspecify.annotations.NullMarked;
