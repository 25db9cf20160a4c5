package io.mlog.cli.login;

import io.mlog.cli.terminal.Contexts;
import io.mlog.cli.terminal.Failure;
import io.mlog.cli.terminal.OutputOption;
import io.mlog.cli.terminal.Printable;
import io.mlog.cli.terminal.SavedLogin;
import io.mlog.client.AdminClient;
import io.mlog.client.ClientSettings;
import io.mlog.client.ConnectionConfig;
import io.mlog.model.ErrorCode;
import io.mlog.model.MlogException;
import io.mlog.protocol.DescribeCaller;
import io.mlog.protocol.DescribeSignIn;
import io.mlog.protocol.oauth.Provider;
import io.mlog.protocol.oauth.ProviderHttp;
import io.mlog.protocol.oauth.Tokens;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Signs in at the identity provider that a context's brokers name. */
@Command(
        name = "login",
        description = {
            "Log in with your company account.",
            "You confirm the login in a browser. The context then uses the token, and renews it."
        },
        mixinStandardHelpOptions = true,
        footerHeading = "%nExamples:%n",
        footer = {"  mlog login", "  mlog login --context production"})
public final class LoginCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();
    @Mixin private ContextOption context = new ContextOption();
    @Mixin private OutputOption output = new OutputOption();

    @Option(
            names = "--oauth-ca",
            paramLabel = "FILE",
            description =
                    "Trust the CAs in this file for the identity provider, instead of the system's.")
    private Optional<Path> ca = Optional.empty();

    @Option(
            names = "--callback-port",
            paramLabel = "PORT",
            description =
                    "For a provider without the device flow, the port of the redirect URI http://localhost:PORT/callback. Default: 9099.")
    private int callbackPort = 9099;

    @Override
    public Integer call() throws IOException, InterruptedException {
        if (callbackPort < 0 || callbackPort > 65_535) {
            throw new ParameterException(
                    spec.commandLine(),
                    "--callback-port must be from 0 to 65535, but is " + callbackPort);
        }
        Contexts contexts = new Contexts(System.getenv());
        String name = context.name(contexts, spec);
        ClientSettings settings = contexts.read(name);
        var _ =
                connection(
                        settings,
                        "none"); // Rejects a context without TLS before the user does anything.
        DescribeSignIn.Response client;
        try (AdminClient anonymous =
                AdminClient.connect(settings.withTokens(Optional.empty()).builder().build())) {
            client = anonymous.describeSignIn();
        }
        SavedLogin saved = contexts.login(name);
        Optional<SavedLogin.Origin> earlier = earlier(saved, name, client.issuer());
        Optional<String> caPath =
                ca.map(file -> file.toAbsolutePath().toString())
                        .or(() -> earlier.flatMap(SavedLogin.Origin::ca));
        ProviderHttp http = SavedLogin.http(caPath);
        say("Context %s uses the identity provider %s.".formatted(name, client.issuer()));
        Tokens tokens;
        SavedLogin.Origin origin;
        try {
            Provider provider = Provider.discover(http, client.issuer());
            origin =
                    new SavedLogin.Origin(
                            settings.addresses().orElseThrow(),
                            client.issuer(),
                            client.audience(),
                            client.clientId(),
                            client.clientSecret(),
                            provider.endpoint(Provider.TOKEN).toString(),
                            Optional.ofNullable(provider.endpoints().get(Provider.REVOCATION)),
                            caPath);
            tokens =
                    provider.endpoints().containsKey(Provider.DEVICE)
                            ? new DeviceFlow(http, provider, client, TimeUnit.SECONDS::sleep)
                                    .run(this::say)
                            : new BrowserFlow(http, provider, client, callbackPort).run(this::say);
        } catch (IOException e) {
            throw new IOException(
                    "the login at the identity provider failed: "
                            + e.getMessage()
                            + (e instanceof SSLException
                                    ? "; for a private CA, add --oauth-ca"
                                    : ""),
                    e);
        }
        long receivedMs = System.currentTimeMillis();
        try (AdminClient admin =
                AdminClient.connect(connection(settings, origin.tokenOf(tokens)))) {
            DescribeCaller.Response caller = admin.describeCaller();
            saved.save(origin, tokens, receivedMs);
            WhoAmICommand.print("logged in as ", caller, output);
        } catch (MlogException e) {
            if (e.code() != ErrorCode.SASL_AUTHENTICATION_FAILED
                    || origin.usesAccessToken(tokens)) {
                throw e;
            }
            throw new MlogException(
                    e.code(),
                    "%s. The provider's access token is not meant for mlog, so the command has sent the ID token, for which the brokers need oauth-audience=%s and oauth-accept-id-tokens=true"
                            .formatted(e.reason(), client.clientId()));
        }
        if (tokens.refresh().isEmpty()) {
            say(
                    "The provider has issued no refresh token, so the login ends in %d s. The broker's setting oauth-scopes may need offline_access."
                            .formatted(origin.lifetimeSecondsOf(tokens, receivedMs)));
        }
        return 0;
    }

    /** A broker that names another provider could be collecting the tokens of that provider. */
    private static Optional<SavedLogin.Origin> earlier(SavedLogin saved, String name, String issuer)
            throws IOException {
        if (!saved.exists()) {
            return Optional.empty();
        }
        String advice = "run 'mlog logout --context %s' first".formatted(name);
        SavedLogin.Origin origin;
        try {
            origin = saved.origin();
        } catch (IOException e) {
            throw new IOException(Failure.describe(e) + ": " + advice, e);
        }
        if (!origin.issuer().equals(issuer)) {
            throw new IOException(
                    "the broker names the identity provider %s, but your login is from %s: if you expect that change, %s"
                            .formatted(issuer, origin.issuer(), advice));
        }
        return Optional.of(origin);
    }

    private ConnectionConfig connection(ClientSettings settings, String token) {
        try {
            return settings.withTokens(Optional.of(() -> token)).builder().build();
        } catch (IllegalArgumentException e) {
            throw new ParameterException(spec.commandLine(), e.getMessage(), e);
        }
    }

    private void say(String sentence) {
        PrintWriter err = spec.commandLine().getErr();
        err.println(Printable.of(sentence));
        err.flush();
    }
}
