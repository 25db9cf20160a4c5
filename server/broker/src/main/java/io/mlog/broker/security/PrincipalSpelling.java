package io.mlog.broker.security;

import static io.mlog.broker.security.TypedNames.visible;

import io.mlog.config.SecurityConfig;
import io.mlog.core.access.AccessImage;
import io.mlog.kafka.security.PrincipalMapping;
import io.mlog.model.Acl;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.model.Principals;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Recognizes user names that are spelled so that they match no client. Any thread.
 *
 * <p>The order of a subject's attributes is significant, and openssl prints them in the reverse
 * order of a principal. A text alone does not always show its order, so the certificates that have
 * connected count as evidence. The name of a stored or authenticated user is never a mistake.
 */
final class PrincipalSpelling {
    private static final int MAX_REMEMBERED = 1000;
    private static final int MAX_REMEMBERED_CHARS = 255;
    private static final Pattern ATTRIBUTE = Pattern.compile("(?:\\\\.|[^,\\\\])++");
    private static final Pattern EXACT_ATTRIBUTE =
            Pattern.compile("(CN|L|ST|O|OU|C|STREET|DC|UID|[0-9.]+)=.*");
    private static final Pattern LABEL =
            Pattern.compile("(?i)^(subject ?[=:]|owner:) *(?=/?\\w+ ?=)");
    private static final Pattern COMMON_NAME_LATE =
            Pattern.compile("(?i)^(C|ST|L|O|OU|DC) ?=.*, CN ?=");

    private final Optional<PrincipalMapping> mapping;
    private final boolean certificates;
    private final boolean tokens;
    private final Supplier<AccessImage> access;
    private final Set<String> authenticated = ConcurrentHashMap.newKeySet();
    private final Set<String> subjects = ConcurrentHashMap.newKeySet();

    /** The users of the certificates that have connected, by {@link #unordered} subject. */
    private final Map<String, String> certified = new ConcurrentHashMap<>();

    /** Where a name is used. */
    enum Use {
        /** An ACL or a super user, which also applies to its {@link Principals#normalized} name. */
        PERMISSION,
        QUOTA
    }

    /**
     * A name that matches no client.
     *
     * @param correct empty if only the certificate itself determines it
     * @param otherwise the correct name if the attributes were in the right order after all
     */
    record Mistake(String given, String correct, Optional<String> otherwise) {
        String advice() {
            if (Principals.isGroup(given) || Principals.isRole(given)) {
                return "a group or role is a principal of its own, so use the option --principal, or the key principal in a file";
            }
            if (!visible(given).equals(given) && !correct.isEmpty()) {
                return "it contains a no-break space or an invisible character, so type it again: '%s'"
                        .formatted(correct);
            }
            if (correct.isEmpty()) {
                return "a principal has the subject's less common attributes as OID=#HEX, so copy the name from a denial in the audit log";
            }
            return "use '%s'".formatted(correct)
                    + otherwise
                            .map(
                                    ", because openssl prints a subject in reverse order (use '%s' if openssl x509 -noout -subject -nameopt RFC2253 shows that order)"
                                            ::formatted)
                            .orElse("");
        }
    }

    PrincipalSpelling(
            SecurityConfig config,
            Optional<PrincipalMapping> mapping,
            Supplier<AccessImage> access) {
        this.mapping = mapping;
        this.certificates = config.tls().flatMap(SecurityConfig.TlsConfig::ca).isPresent();
        this.tokens = config.oauth().isPresent();
        this.access = access;
    }

    /** Throws INVALID_REQUEST with the correct spelling if the name is a mistake. */
    void require(String user, Use use) {
        // An exact subject may belong to a certificate that has not connected yet.
        Optional<Mistake> mistake = mistake(user, use, !normalized(user).equals(user));
        if (mistake.isPresent()) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "the user name '%s' would match no client: %s"
                            .formatted(user, mistake.get().advice()));
        }
    }

    /** The same for the principal of an ACL or a role's member, which may be a group or a role. */
    void requirePrincipal(String principal) {
        if (Principals.isWellFormed(principal)) {
            require(Principals.userOf(principal), Use.PERMISSION);
            return;
        }
        String name = principal.substring(principal.indexOf(':') + 1);
        if (name.equals(Acl.ANY)) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "'%s' would match no client, because groups and roles have no wildcard: use User:* for all users"
                            .formatted(principal));
        }
        if (!name.equals(visible(name).strip())) {
            throw new MlogException(
                    ErrorCode.INVALID_REQUEST,
                    "'%s' has a space at an end, a no-break space or an invisible character in its name, so type the name again: '%s'"
                            .formatted(principal, visible(name).strip()));
        }
    }

    /** Judges a stored name. */
    Optional<Mistake> mistake(String user, Use use) {
        return mistake(user, use, true);
    }

    private Optional<Mistake> mistake(String user, Use use, boolean byEvidence) {
        String matched = use == Use.QUOTA ? user : normalized(user);
        if (isKnown(user) || isKnown(matched)) {
            return Optional.empty();
        }
        if (Principals.isGroup(user) || Principals.isRole(user)) {
            return Optional.of(new Mistake(user, user, Optional.empty()));
        }
        String typed = visible(user).strip();
        String name = tokens ? typed : typed.replaceFirst("^[Uu]ser: *(?=.)", "");
        Mistake guess =
                name.indexOf('=') < 0
                        ? new Mistake(user, name, Optional.empty())
                        : asSubject(user, LABEL.matcher(name).replaceFirst(""), byEvidence);
        return Optional.of(guess)
                .filter(it -> !it.correct.equals(user) && !it.correct.equals(matched));
    }

    private Mistake asSubject(String user, String name, boolean byEvidence) {
        String subject = normalized(name);
        String seen = byEvidence ? certified.get(unordered(subject)) : null;
        if (seen != null) {
            return new Mistake(user, seen, Optional.empty());
        }
        if (tokens && !certificates) {
            return new Mistake(user, user, Optional.empty());
        }
        List<String> attributes = attributes(subject);
        if (certificates
                && !tokens
                && mapping.isEmpty()
                && subject.matches("(.*[,/] *)?CN ?=.*")
                && !attributes.stream().allMatch(EXACT_ATTRIBUTE.asMatchPredicate())) {
            return new Mistake(user, "", Optional.empty());
        }
        if (attributes.size() > 1 && isPrintedByOpenSsl(name)) {
            Collections.reverse(attributes);
            String reversed = mapped(String.join(",", attributes));
            return new Mistake(
                    user,
                    reversed,
                    Optional.of(mapped(subject)).filter(other -> !other.equals(reversed)));
        }
        // A token, a mapping rule or a future SCRAM user can have a name such as uid=ann.
        boolean mayBeLiteral =
                subject.equalsIgnoreCase(name)
                        && (tokens
                                || !certificates
                                || (mapping.isPresent() && mapped(subject).equals(subject)));
        return new Mistake(user, mayBeLiteral ? name : mapped(subject), Optional.empty());
    }

    /** Some versions of openssl print spaces around the equals sign, and others do not. */
    private static boolean isPrintedByOpenSsl(String name) {
        return (name.matches("\\w+ = .*") && name.contains(", "))
                || COMMON_NAME_LATE.matcher(name).find();
    }

    private String mapped(String subject) {
        return mapping.flatMap(rules -> rules.userOf(subject)).orElse(subject);
    }

    private boolean isKnown(String user) {
        return authenticated.contains(user) || access.get().users().containsKey(user);
    }

    /** Notes a client's user name, if it could be taken for a mistake. */
    void authenticated(String user) {
        if ((user.indexOf('=') >= 0 || !visible(user).equals(user))
                && fits(user, authenticated.size())) {
            authenticated.add(user);
        }
    }

    /** Notes the user name that a client's certificate has. */
    void certified(String subject, String user) {
        if (fits(subject, subjects.size()) && subjects.add(subject)) {
            certified.putIfAbsent(unordered(subject), user);
        }
        authenticated(user);
    }

    /** Grows whenever the result for a name may have changed without a change of the metadata. */
    int evidence() {
        return authenticated.size() + certified.size();
    }

    private static boolean fits(String name, int remembered) {
        return remembered < MAX_REMEMBERED && name.length() <= MAX_REMEMBERED_CHARS;
    }

    private static String normalized(String user) {
        return Principals.userOf(Principals.normalized(Principals.ofUser(user)));
    }

    private static List<String> attributes(String subject) {
        return ATTRIBUTE
                .matcher(subject)
                .results()
                .map(MatchResult::group)
                .map(attribute -> attribute.strip().replace(" = ", "="))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static String unordered(String subject) {
        return attributes(subject.toLowerCase(Locale.ROOT)).stream()
                .sorted()
                .collect(Collectors.joining(","));
    }
}
