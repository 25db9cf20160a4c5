package io.mlog.broker.security;

import io.mlog.broker.security.TokenVerifier.Rejection;
import io.mlog.config.TokenConfig;
import io.mlog.core.access.UserGroups;
import io.mlog.model.Principals;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the user and the groups from the claims of a verified token. No I/O. */
final class TokenClaims {
    static final int MAX_GROUPS = 500;

    /** With its prefixes, such a name still fits into an ACL. */
    static final int MAX_NAME_CHARS = 440;

    private static final Pattern SERVICE_ACCOUNT =
            Pattern.compile("system:serviceaccount:([a-z0-9.-]{1,63}):[a-z0-9.-]{1,253}");

    private final Map<String, Object> claims;
    private final String type;

    /** {@code type} is the header {@code typ}, or empty. */
    TokenClaims(Map<String, Object> claims, String type) {
        this.claims = claims;
        this.type = type;
    }

    /** The user of an OAuth provider. No name in another issuer's prefix is returned. */
    UserGroups user(TokenConfig config, TokenConfig.Issuer issuer) throws Rejection {
        String claim = config.principalClaim();
        if (claims.get(claim) == null) {
            throw new Rejection("the token lacks the claim " + claim);
        }
        String name = issuer.userPrefix() + name(claims.get(claim), claim);
        // Many providers let people enter any address. Entra ID marks a verified one with xms_edov.
        if (claim.equals("email") && !isTrue("email_verified") && !isTrue("xms_edov")) {
            throw new Rejection(
                    new Exchange.Failed(
                            name,
                            "the token's email address is not verified: verify the address at the provider, make the provider send the claim email_verified, or choose another oauth-principal-claim"));
        }
        List<String> foreign =
                issuer.groupPrefix().isEmpty() ? config.reservedPrefixes() : List.of();
        if (Principals.isReserved(name) || foreign.stream().anyMatch(name::startsWith)) {
            throw new Rejection(
                    new Exchange.Failed(
                            name,
                            "the token's subject cannot authenticate as the requested user, because the name is reserved: set oauth-user-prefix"));
        }
        List<String> groups = new ArrayList<>();
        for (String group : groups(config)) {
            if (foreign.stream().anyMatch(group::startsWith)) {
                throw new Rejection(
                        new Exchange.Failed(
                                name,
                                "a group of the token begins with the prefix of another issuer (%s): make the provider leave such groups out"
                                        .formatted(String.join(", ", foreign))));
            }
            groups.add(Principals.ofGroup(issuer.groupPrefix() + group));
        }
        return UserGroups.of(Principals.ofUser(name), groups);
    }

    /** The user of a Kubernetes token, with the groups that Kubernetes gives it. */
    UserGroups serviceAccount() throws Rejection {
        Matcher account = SERVICE_ACCOUNT.matcher(String.valueOf(claims.get("sub")));
        if (!account.matches()) {
            throw new Rejection("the subject of the Kubernetes token is not a service account");
        }
        String all = Principals.ofGroup("system:serviceaccounts");
        return UserGroups.of(
                Principals.ofUser(account.group()), List.of(all, all + ":" + account.group(1)));
    }

    /**
     * No standard separates the two kinds of token, so this recognizes the marks of common
     * providers.
     *
     * @param clientIds the clients whose ID tokens have them as the audience
     */
    boolean isIdToken(List<String> clientIds) {
        if (type.matches("(?i)(application/)?at\\+jwt")
                || "Bearer".equals(claims.get("typ"))
                || "access".equals(claims.get("token_use"))) {
            return false;
        }
        Object audience = claims.get("aud");
        boolean forClient =
                Stream.concat(clientIds.stream(), Stream.ofNullable(claims.get("azp")))
                        .anyMatch(id ->
                                id.equals(audience)
                                        || (audience instanceof List<?> all && all.contains(id)));
        return "ID".equals(claims.get("typ"))
                || "id".equals(claims.get("token_use"))
                || hasAny("at_hash", "c_hash", "nonce")
                || (forClient && !hasAny("scope", "scp", "azpacr", "appidacr"));
    }

    /** Some providers send a boolean as text. */
    private boolean isTrue(String claim) {
        return String.valueOf(claims.get(claim)).equals("true");
    }

    private boolean hasAny(String... names) {
        return Stream.of(names).anyMatch(claims::containsKey);
    }

    /** Dropping a group could lift a denial, so every doubt rejects the token. */
    private List<String> groups(TokenConfig config) throws Rejection {
        List<String> path = config.groupsClaim();
        if (path.isEmpty()) {
            return List.of();
        }
        Object value = valueAt(path);
        if (value == null) {
            if ((claims.get("_claim_names") instanceof Map<?, ?> elsewhere
                            && elsewhere.keySet().stream()
                                    .anyMatch(
                                            name -> (path.getFirst() + ".").startsWith(name + ".")))
                    || (path.equals(List.of("groups")) && hasAny("hasgroups"))) {
                throw new Rejection(
                        "the provider has left the groups out of the token, because the user has too many: make it send only the groups that mlog needs");
            }
            return List.of();
        }
        List<?> given =
                switch (value) {
                    case List<?> list -> list;
                    case String text ->
                            config.groupsSeparator()
                                    .map(separator ->
                                            Stream.of(text.split(Pattern.quote(separator), -1))
                                                    .map(String::strip))
                                    .orElseGet(() -> Stream.of(text))
                                    .filter(name -> !name.isEmpty())
                                    .toList();
                    default ->
                            throw new Rejection(
                                    "the claim of oauth-groups-claim is neither a list nor a text");
                };
        if (given.size() > MAX_GROUPS) {
            throw new Rejection(
                    "the token has %d groups, and the limit is %d: make the provider send only the groups that mlog needs"
                            .formatted(given.size(), MAX_GROUPS));
        }
        List<String> groups = new ArrayList<>();
        for (Object group : given) {
            groups.add(name(group, "group"));
        }
        return List.copyOf(groups);
    }

    /** Whether {@code oauth-groups-claim} is set and the token lacks that claim. */
    boolean lacksGroupsClaim(TokenConfig config) throws Rejection {
        return !config.groupsClaim().isEmpty() && valueAt(config.groupsClaim()) == null;
    }

    /** Whether the token lists groups, or shows that the user has some which it does not list. */
    boolean showsGroups(TokenConfig config) {
        try {
            return !groups(config).isEmpty();
        } catch (Rejection doubt) {
            return true;
        }
    }

    private @Nullable Object valueAt(List<String> path) throws Rejection {
        Object value = claims;
        for (String name : path) {
            value = member(value, name);
        }
        return value;
    }

    /** A dot leads into an object, unless a member has the name with that dot, as URLs do. */
    private static @Nullable Object member(@Nullable Object parent, String name) throws Rejection {
        if (parent == null) {
            return null;
        }
        if (!(parent instanceof Map<?, ?> members)) {
            throw new Rejection(
                    "oauth-groups-claim leads into a claim of the token that is not an object");
        }
        int end = name.length();
        while (end > 0 && !members.containsKey(name.substring(0, end))) {
            end = name.lastIndexOf('.', end - 1);
        }
        if (end <= 0) {
            return null;
        }
        Object value = members.get(name.substring(0, end));
        return end == name.length() ? value : member(value, name.substring(end + 1));
    }

    private static String name(@Nullable Object value, String what) throws Rejection {
        if (value instanceof String name
                && !name.isEmpty()
                && name.length() <= MAX_NAME_CHARS
                && name.chars().noneMatch(Character::isISOControl)) {
            return name;
        }
        throw new Rejection(
                "the token's %s is malformed: it must be a text of 1 to %d characters without control characters"
                        .formatted(what, MAX_NAME_CHARS));
    }
}
