package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.nimbusds.jose.util.JSONObjectUtils;
import io.mlog.config.BrokerConfig;
import io.mlog.config.SecurityConfig;
import io.mlog.core.access.AccessImage;
import io.mlog.core.access.UserGroups;
import io.mlog.fixtures.TestIssuer;
import java.text.ParseException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which tokens are accepted, and which user and groups they yield. */
final class TrustedIssuersTest {
    private static final AccessImage PASSWORDS =
            AccessImage.EMPTY.withUsers(Map.of("admin", Map.of(), "shop", Map.of()));

    private static TestIssuer issuer;
    private static TestIssuer partner;

    @BeforeAll
    static void start() throws Exception {
        issuer = new TestIssuer();
        partner = new TestIssuer();
    }

    @AfterAll
    static void stop() {
        issuer.close();
        partner.close();
    }

    static TrustedIssuers trusting(AccessImage users, String... settings) {
        SecurityConfig config =
                BrokerConfig.ofFlags(
                                Stream.concat(
                                                Stream.of(
                                                        "login=required",
                                                        "cluster-key=" + SecuredBroker.CLUSTER_KEY),
                                                Stream.of(settings))
                                        .map("--"::concat)
                                        .toArray(String[]::new))
                        .security();
        return new TrustedIssuers(
                config.oauth().orElseThrow(),
                new SharedNames(config, users.users()::containsKey, () -> 0),
                () -> users);
    }

    /** The user and the groups, or why the token is rejected. */
    private static String outcome(String token, String... settings) {
        try (TrustedIssuers trusted = trusting(PASSWORDS, settings)) {
            trusted.keysLoaded().join();
            Exchange.Outcome outcome = trusted.verify(token, Optional.empty());
            return outcome instanceof Exchange.Vouched(UserGroups user, long _)
                    ? user.principal() + " " + user.groups()
                    : ((Exchange.Failed) outcome).why();
        }
    }

    private static String withClaims(String json, String... settings) {
        Map<String, Object> claims;
        try {
            claims = JSONObjectUtils.parse(json.replace('\'', '"'));
        } catch (ParseException e) {
            throw new AssertionError(e);
        }
        return outcome(
                issuer.sign(claims),
                Stream.concat(
                                Stream.of("oauth-issuer=" + issuer.url(), "oauth-audience=mlog"),
                                Stream.of(settings))
                        .toArray(String[]::new));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    groups              | {'groups':['/sales/admins','/eng/admins','/eng/admins']} | User:ann [Group:/eng/admins, Group:/sales/admins]
                    groups              | {'groups':'Finance, Interns'}              | User:ann [Group:Finance, Interns]
                    groups              | {'groups':'CN=Guests,DC=example'}          | User:ann [Group:CN=Guests,DC=example]
                    groups              | {'groups':''}                              | User:ann []
                    realm_access.roles  | {'realm_access':{'roles':['a']}}           | User:ann [Group:a]
                    access.my.app.roles | {'access':{'my.app':{'roles':['a']}}}      | User:ann [Group:a]
                    a.b                 | {'a.b':['whole'],'a':{'b':['nested']}}     | User:ann [Group:whole]
                    https://a.test/g    | {}                                         | User:ann []
                    realm_access.roles  | {'realm_access':['a']}                     | is not an object
                    realm_access.roles  | {'_claim_names':{'realm_access':'src1'}}   | has left the groups out
                    groups              | {}                                         | User:ann []
                    /realm_access/roles | {'realm_access':{'roles':['a']}}           | User:ann [Group:a]
                    /realm_access/roles | {'groups':['a']}                           | User:ann []
                    https://a.test/g    | {'https://a.test/g':['a']}                 | User:ann [Group:a]
                    /a~1b/c.d           | {'a/b':{'c.d':['a']}}                      | User:ann [Group:a]
                    groups              | {'groups':['Role:admins']}                 | User:ann [Group:Role:admins]
                    /realm_access/roles | {'realm_access':['a']}                     | is not an object
                    groups              | {'groups':7}                               | neither a list nor a text
                    groups              | {'groups':['a',{'id':1}]}                  | group is malformed
                    groups              | {'groups':['a\\nb']}                        | group is malformed
                    groups              | {'_claim_names':{'groups':'src1'}}         | has left the groups out
                    groups              | {'hasgroups':true}                         | has left the groups out
                    groups              | {'sub':7}                                  | has the wrong type
                    """)
    void groupsComeFromTheClaimAndEveryDoubtRejectsTheToken(
            String claim, String claims, String expected) {
        assertThat(withClaims(claims, "oauth-groups-claim=" + claim)).contains(expected);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '~',
            quoteCharacter = '`',
            textBlock =
                    """
                    ,     ~ 'b, a,,Größe' ~ [Group:Größe, Group:a, Group:b]
                    |     ~ 'CN=a,DC=x|b' ~ [Group:CN=a,DC=x, Group:b]
                    space ~ 'a  b'        ~ [Group:a, Group:b]
                    ,     ~ ['CN=a,DC=x'] ~ [Group:CN=a,DC=x]
                    """)
    void aSeparatorSplitsOneTextButNoEntryOfAList(String separator, String claim, String groups) {
        assertThat(
                        withClaims(
                                "{'groups':%s}".formatted(claim),
                                "oauth-groups-claim=groups",
                                "oauth-groups-separator=" + separator))
                .isEqualTo("User:ann " + groups);
    }

    @Test
    void withoutTheSettingATokenHasNoGroups() {
        assertThat(withClaims("{'groups':['a']}")).isEqualTo("User:ann []");
    }

    @Test
    void aTokenHasAtMost500GroupsAndNamesThatFitIntoAnAcl() {
        String[] groups =
                IntStream.range(0, 501).mapToObj(Integer::toString).toArray(String[]::new);

        assertThat(outcome(issuer.token("ann", Arrays.copyOf(groups, 500)), issuer.settings()))
                .contains("Group:499");
        assertThat(outcome(issuer.token("ann", groups), issuer.settings()))
                .contains("501 groups", "the limit is 500");
        assertThat(outcome(issuer.token("ann", "g".repeat(441)), issuer.settings()))
                .contains("1 to 440 characters");
        assertThat(outcome(issuer.token("a".repeat(441)), issuer.settings()))
                .contains("1 to 440 characters");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"{'typ':'ID'}", "{'token_use':'id'}", "{'at_hash':'x'}", "{'nonce':'x'}"})
    void anIdTokenIsNoAccessTokenUnlessASettingSaysSo(String claims) {
        assertThat(withClaims(claims)).contains("is an ID token", "oauth-accept-id-tokens");
        assertThat(withClaims(claims, "oauth-accept-id-tokens=true")).isEqualTo("User:ann []");
    }

    @Test
    void anIdTokenWithoutMarksIsKnownByItsAudience() {
        Map<String, Object> id = Map.of("aud", "mlog");

        assertThat(new TokenClaims(id, "JWT").isIdToken(List.of("mlog"))).isTrue();
        assertThat(new TokenClaims(id, "at+jwt").isIdToken(List.of("mlog"))).isFalse();
        assertThat(new TokenClaims(id, "JWT").isIdToken(List.of("console"))).isFalse();
        assertThat(
                        new TokenClaims(Map.of("aud", "mlog", "azp", "mlog"), "JWT")
                                .isIdToken(List.of()))
                .isTrue();
        assertThat(withClaims("{'typ':'Bearer','nonce':'x'}"))
                .as("older Keycloak")
                .isEqualTo("User:ann []");
    }

    @Test
    void theProvidersAdminIsNotTheSuperUser() {
        String admin = "{'preferred_username':'admin'}";
        String claim = "oauth-principal-claim=preferred_username";

        assertThat(withClaims(admin, claim))
                .contains("user with a password", "oauth-user-prefix", "oauth-shared-users");
        assertThat(withClaims(admin, claim, "oauth-user-prefix=sso:"))
                .isEqualTo("User:sso:admin []");
        assertThat(withClaims(admin, claim, "oauth-shared-users=admin")).isEqualTo("User:admin []");
    }

    @Test
    void aTokenDoesNotGetTheNameOfAnOrdinaryUserWithAPassword() {
        assertThat(withClaims("{'sub':'shop'}")).contains("user with a password");
        assertThat(withClaims("{'sub':'shop'}", "oauth-shared-users=shop"))
                .isEqualTo("User:shop []");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    CN=billing,O=shop  | or a certificate
                    cn=billing, o=shop | or a certificate
                    /O=shop/CN=billing | or a certificate
                    YW5uIGFubg==       | User:YW5uIGFubg== []
                    """)
    void aTokenDoesNotGetTheNameOfACertificate(String name, String expected) {
        String claims = "{'sub':'%s'}".formatted(name);

        assertThat(withClaims(claims, "tls-certificate=unread.pem", "tls-ca=unread.pem"))
                .contains(expected);
        assertThat(withClaims(claims)).isEqualTo("User:%s []", name);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    'other':true             | is not verified
                    'email_verified':false   | is not verified
                    'email_verified':'false' | is not verified
                    'email_verified':true    | User:ann@a.test []
                    'email_verified':'true'  | User:ann@a.test []
                    'xms_edov':true          | User:ann@a.test []
                    """)
    void onlyAVerifiedEmailAddressNamesAUser(String mark, String expected) {
        String claims = "{'email':'ann@a.test',%s}".formatted(mark);

        assertThat(withClaims(claims, "oauth-principal-claim=email")).contains(expected);
        assertThat(withClaims(claims)).isEqualTo("User:ann []");
    }

    @Test
    void oneIssuersTokenNeverYieldsTheUserOrGroupOfAnother() {
        String[] both = issuer.settings("oauth-other-issuers=partner=" + partner.url());

        assertThat(outcome(partner.token("ann", "eng"), both))
                .isEqualTo("User:partner:ann [Group:partner:eng]");
        assertThat(outcome(issuer.token("ann", "eng", "partner:eng"), both))
                .contains("prefix of another issuer (partner:");
        assertThat(outcome(issuer.token("partner:ann"), both)).contains("the name is reserved");
        assertThat(outcome(partner.sign(Map.of("iss", issuer.url())), both))
                .contains("not signed by a key of its issuer");
        assertThat(outcome(issuer.sign(Map.of("iss", partner.url())), both))
                .contains("not signed by a key of its issuer");
        assertThat(outcome(partner.token("ann"), issuer.settings()))
                .contains("does not match oauth-issuer");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    oauth-other-issuers=a=https://a.invalid,a=https://b.invalid   | would share the names
                    oauth-other-issuers=a=https://a.invalid oauth-user-prefix=a:x | would share the names
                    kubernetes-audience=mlog oauth-user-prefix=system:            | would share the names
                    oauth-other-issuers=a=http://a.invalid                        | must have an https URL
                    oauth-client-secret=secret                                    | require oauth-client-id
                    kerberos-keytab=file                                          | must be set together
                    """)
    void settingsThatCannotWorkAreRejected(String settings, String message) {
        assertThatThrownBy(() -> trusting(PASSWORDS, issuer.settings(settings.split(" ", -1))))
                .hasMessageContaining(message);
    }
}
