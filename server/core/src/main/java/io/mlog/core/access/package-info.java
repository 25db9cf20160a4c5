/**
 * Who may do what, and how much of it: users' credentials, ACLs and quotas as the metadata keeps
 * them, and the rules that read them. Knows only {@code model}.
 */
@NullMarked
package io.mlog.core.access;

import org.jspecify.annotations.NullMarked;
