// A real OpenID Connect provider on loopback, which accepts any password.
// Arguments: its port, the client's redirect URI, the lifetime of access tokens in seconds, and a directory with a file
// for each member of the group /billing.
import { existsSync } from 'node:fs';
import Provider from 'oidc-provider';

const [port, redirectUri, lifetime, members] = process.argv.slice(2);
const provider = new Provider(`http://127.0.0.1:${port}`, {
  clients: [{
    client_id: 'mlog-login',
    token_endpoint_auth_method: 'none',
    redirect_uris: [redirectUri],
    grant_types: ['authorization_code', 'refresh_token', 'urn:ietf:params:oauth:grant-type:device_code'],
  }],
  claims: { openid: ['sub'], profile: ['preferred_username'] },
  features: {
    deviceFlow: { enabled: true },
    revocation: { enabled: true },
    resourceIndicators: {
      defaultResource: () => 'urn:mlog',
      useGrantedResource: () => true,
      getResourceServerInfo: () => ({ scope: 'profile', audience: 'mlog', accessTokenFormat: 'jwt' }),
    },
  },
  ttl: { AccessToken: Number(lifetime) },
  issueRefreshToken: () => true,
  expiresWithSession: () => false,
  extraTokenClaims: (_, { accountId }) => ({
    preferred_username: accountId,
    groups: existsSync(`${members}/${accountId}`) ? ['/billing'] : [],
  }),
});
provider.listen(Number(port), '127.0.0.1', () => console.log('ready'));
