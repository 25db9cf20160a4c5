package io.mlog.broker.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mlog.broker.security.PrincipalSpelling.Mistake;
import io.mlog.broker.security.PrincipalSpelling.Use;
import io.mlog.config.BrokerConfig;
import io.mlog.core.access.AccessImage;
import io.mlog.kafka.security.PrincipalMapping;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PrincipalSpellingTest {
    private static PrincipalSpelling spelling(String clients) {
        String flags =
                "--login=required --cluster-key="
                        + SecuredBroker.CLUSTER_KEY
                        + (clients.contains("tls")
                                ? " --tls-certificate=node.pem --tls-ca=ca.pem"
                                : "")
                        + (clients.contains("token")
                                ? " --oauth-keys=keys --oauth-issuer=i --oauth-audience=a"
                                : "");
        return new PrincipalSpelling(
                BrokerConfig.ofFlags(flags.split(" ", -1)).security(),
                Optional.of("RULE:^CN=(\\w+),O=shop$/$1/,RULE:^(.*,O=lab)$/$1/L,DEFAULT")
                        .filter(_ -> clients.contains("map"))
                        .map(PrincipalMapping::new),
                () -> AccessImage.EMPTY.withUsers(Map.of("O = scram, CN = ann", Map.of())));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    tls       | PERMISSION | O = shop, CN = billing         | CN=billing,O=shop
                    tls       | PERMISSION | O=shop, CN=billing             | CN=billing,O=shop
                    tls       | PERMISSION | CN = billing, O = shop         | O=shop,CN=billing
                    tls       | PERMISSION | subject=O = shop, CN = billing | CN=billing,O=shop
                    tls       | PERMISSION | subject=CN=billing,O=shop      | CN=billing,O=shop
                    tls       | PERMISSION | subject= /O=shop/CN=billing    | CN=billing,O=shop
                    tls       | PERMISSION | O = "A, Inc", CN = M\\C3\\BCller | CN=Müller,O=A\\, Inc
                    tls       | PERMISSION | ' ann'                         | ann
                    tls       | PERMISSION | user:ann                       | ann
                    tls       | QUOTA      | User:ann                       | ann
                    tls       | QUOTA      | CN=billing, O=shop             | CN=billing,O=shop
                    tls       | QUOTA      | cn=billing                     | CN=billing
                    tls map   | PERMISSION | CN=billing,O=shop              | billing
                    tls map   | PERMISSION | O = shop, CN = billing         | billing
                    tls token | PERMISSION | O = shop, CN = billing         | CN=billing,O=shop
                    tls       | PERMISSION | O=shop,CN=billing              |
                    tls       | PERMISSION | CN=billing, O=shop             |
                    tls       | PERMISSION | /O=shop/CN=billing             |
                    tls       | PERMISSION | CN = billing                   |
                    tls       | PERMISSION | *                              |
                    tls       | QUOTA      | <default>                      |
                    tls       | QUOTA      | YW5uYQ==                       |
                    tls       | QUOTA      | O = scram, CN = ann            |
                    tls map   | QUOTA      | cn=billing,o=lab               |
                    tls map   | PERMISSION | billing                        |
                    tls token | QUOTA      | uid=ann,ou=people              |
                    tls token | PERMISSION | user:ann                       |
                    token     | PERMISSION | O = shop, CN = billing         |
                    """)
    void onlyANameThatCannotMatchIsCorrected(
            String clients, Use use, String name, @Nullable String correct) {
        PrincipalSpelling spelling = spelling(clients);

        if (correct != null) {
            assertThatThrownBy(() -> spelling.require(name, use))
                    .hasMessageContaining(": use '" + correct + "'");
        }
        assertThat(spelling.mistake(correct == null ? name : correct, use)).isEmpty();
    }

    @Test
    void anAttributeThatNoPrincipalSpellsOutIsRejected() {
        assertThatThrownBy(() -> spelling("tls").require("CN=ann,GN=Ann,O=shop", Use.PERMISSION))
                .hasMessageContaining("OID=#HEX");
    }

    @Test
    void aCertificateThatHasConnectedDecidesTheOrder() {
        PrincipalSpelling spelling = spelling("tls");
        spelling.certified("O=shop,CN=billing", "O=shop,CN=billing");

        spelling.require("O = shop, CN = billing", Use.PERMISSION);
        assertThatThrownBy(() -> spelling.require("CN=billing, O=shop", Use.PERMISSION))
                .hasMessageEndingWith("use 'O=shop,CN=billing'");
        spelling.require("CN=billing,O=shop", Use.PERMISSION);
        assertThat(spelling.mistake("CN=billing,O=shop", Use.PERMISSION).map(Mistake::correct))
                .contains("O=shop,CN=billing");

        spelling.authenticated("CN=billing,O=shop");
        assertThat(spelling.mistake("CN=billing,O=shop", Use.PERMISSION)).isEmpty();
    }
}
