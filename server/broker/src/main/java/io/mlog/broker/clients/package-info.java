/** Who is connected to this broker, and what each client does. */
@NullMarked
package io.mlog.broker.clients;

import org.jspecify.annotations.NullMarked;
