package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.mlog.core.access.AccessEdit;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.UserGroups;
import io.mlog.fixtures.LogLines;
import io.mlog.fixtures.TestIssuer;
import io.mlog.model.Acl;
import io.mlog.model.Operation;
import io.mlog.model.ResourceType;
import io.mlog.model.RoleMember;
import io.mlog.protocol.oauth.Tokens;
import java.text.ParseException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which token of a sign-in names the user, and that its choice lifts no denial. */
final class SignInTokensTest {
    private static TestIssuer issuer;

    @BeforeAll
    static void start() throws Exception {
        issuer = new TestIssuer();
    }

    @AfterAll
    static void stop() {
        issuer.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'groups':['a']                                 | 'groups':['i']                 | User:ann [Group:a]
                    'groups':['a'],'nonce':'n','at_hash':'x'       | 'groups':['i']                 | User:ann [Group:a]
                    'groups':['a'],'aud':'other','sub':'bob'       | 'groups':['i']                 | User:ann [Group:i]
                    'groups':['a'],'aud':[],'client_id':'console'  | 'groups':['i']                 | User:ann [Group:i]
                    'groups':['a'],'iss':'https://other.invalid'   | 'groups':['i']                 | User:ann [Group:i]
                    'aud':'other'                                  | 'sub':'ann'                    | User:ann []
                    'groups':['a'],'exp':1000                      | 'groups':['i']                 | has expired
                    'aud':'other'                                  | 'aud':'other'                  | does not match oauth-client-id
                    'aud':'other','groups':['a']                   | 'sub':'ann'                    | only the access token has
                    'aud':'other','hasgroups':true                 | 'sub':'ann'                    | only the access token has
                    'sub':'ann'                                    | 'groups':['i']                 | only the ID token has
                    'aud':'other'                                  | '_claim_names':{'groups':'s'}  | has left the groups out
                    'aud':'other','groups':['a']                   | 'hasgroups':true               | has left the groups out
                    """)
    void theAccessTokenCountsOnlyIfItIsMeantForMlog(String access, String id, String expected) {
        Tokens tokens = tokens(signed(access), id);

        assertThat(outcome(AccessImage.EMPTY, all -> all.verifySignIn(tokens, Optional.of("n"))))
                .contains(expected);
        assertThat(outcome(AccessImage.EMPTY, all -> all.verifySignIn(tokens, Optional.empty())))
                .as("after a refresh")
                .contains(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "Group:interns, an ACL denies access to a group",
        "Role:of-a-group, an ACL denies access to a group",
        "Role:of-a-user, User:ann []",
        "User:bob, User:ann []"
    })
    void anIdTokenWithoutTheGroupsClaimIsRejectedIfAGroupHasADenial(
            String denied, String expected) {
        AccessImage access =
                AccessImage.EMPTY.with(
                        List.of(
                                new AccessEdit.AddMember(
                                        new RoleMember("of-a-group", "Group:interns")),
                                new AccessEdit.AddMember(new RoleMember("of-a-user", "User:bob")),
                                new AccessEdit.AddAcl(acl("Group:eng", true)),
                                new AccessEdit.AddAcl(acl(denied, false))));
        Tokens without = tokens("opaque", "'sub':'ann'");
        Tokens none = tokens("opaque", "'groups':[]");
        String ofCommand = signed("'nonce':'n'");

        assertThat(outcome(access, all -> all.verifySignIn(without, Optional.of("n"))))
                .contains(expected);
        assertThat(outcome(access, all -> all.verify(ofCommand, Optional.empty())))
                .contains(expected);
        assertThat(outcome(access, all -> all.verifySignIn(none, Optional.of("n"))))
                .isEqualTo("User:ann []");
    }

    @Test
    void anIdTokenWithoutTheGroupsClaimIsLogged() {
        Tokens without = tokens("opaque", "'sub':'ann'");
        try (var log = LogLines.of(TrustedIssuers.class)) {
            outcome(AccessImage.EMPTY, all -> all.verifySignIn(without, Optional.of("n")));

            assertThat(log.lines()).singleElement().asString().contains("oauth-groups-claim");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'aud':'other'                   | audience does not match
                    'aud':'console','nonce':'n'     | audience does not match
                    'aud':[],'client_id':'console'  | lacks the claim aud
                    'aud':[],'client_id':'mlog'     | lacks the claim aud
                    """)
    void otherClientsCannotUseTheTokensThatTheConsoleToleratesOrUses(String claims, String why) {
        String token = signed(claims);

        assertThat(outcome(AccessImage.EMPTY, all -> all.verify(token, Optional.empty())))
                .contains(why);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    oauth-parameters=redirect_uri=x                            | must not set redirect_uri
                    oauth-parameters=audience=a,audience=b                     | has audience twice
                    oauth-cli-client-secret=s                                  | publishes
                    oauth-cli-client-secret=s oauth-cli-client-id=console      | publishes
                    oauth-cli-client-secret=s oauth-cli-client-id=cli oauth-client-secret=s | publishes
                    """)
    void settingsThatWeakenTheSignInAreRejected(String settings, String message) {
        String[] all = issuer.settings(("oauth-client-id=console " + settings).split(" ", -1));

        assertThatThrownBy(() -> TrustedIssuersTest.trusting(AccessImage.EMPTY, all))
                .hasMessageContaining(message);
    }

    private static Acl acl(String principal, boolean allow) {
        return new Acl(
                ResourceType.TOPIC, "orders", false, principal, Acl.ANY, Operation.READ, allow);
    }

    private static Tokens tokens(String access, String idClaims) {
        String id =
                signed(
                        "'nonce':'n',"
                                + (idClaims.contains("'aud'") ? "" : "'aud':'console',")
                                + idClaims);
        return new Tokens(access, Optional.empty(), Optional.of(id), 60);
    }

    private static String signed(String members) {
        Map<String, Object> claims;
        try {
            claims = JSONObjectUtils.parse("{" + members.replace('\'', '"') + "}");
        } catch (ParseException e) {
            throw new AssertionError(e);
        }
        return issuer.sign(claims);
    }

    /** The user and the groups, or why they are rejected. */
    private static String outcome(
            AccessImage access, Function<TrustedIssuers, Exchange.Outcome> check) {
        try (TrustedIssuers trusted =
                TrustedIssuersTest.trusting(
                        access,
                        issuer.settings(
                                "oauth-client-id=console", "oauth-accept-id-tokens=true"))) {
            trusted.keysLoaded().join();
            Exchange.Outcome outcome = check.apply(trusted);
            return outcome instanceof Exchange.Vouched(UserGroups user, long _)
                    ? user.principal() + " " + user.groups()
                    : ((Exchange.Failed) outcome).why();
        }
    }
}
