// An OpenID provider for tests. Every password is right; who is in which group is read from a file at each login, so that a test can
// change it.
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import { pathToFileURL } from 'node:url';

const read = (path) => JSON.parse(readFileSync(path, 'utf8'));
const settings = read(process.argv[2]);
const { default: Provider } = await import(pathToFileURL(settings.program));

// Its name has the port, which the system chooses.
const server = createServer({ cert: settings.certificate, key: settings.key });
await new Promise((listening) => server.listen(0, '127.0.0.1', listening));
const issuer = `https://localhost:${server.address().port}`;

const provider = new Provider(issuer, {
  clients: [{
    client_id: 'hearth',
    client_secret: settings.secret,
    redirect_uris: ['https://localhost/session/openid/done'],
    grant_types: ['authorization_code', 'urn:ietf:params:oauth:grant-type:device_code'],
  }, {
    client_id: 'public',
    token_endpoint_auth_method: 'none',
    response_types: [],
    grant_types: ['urn:ietf:params:oauth:grant-type:device_code'],
  }],
  claims: { openid: ['sub'], profile: ['preferred_username'], groups: ['groups', 'area'] },
  features: { deviceFlow: { enabled: true } },
  findAccount: (_, id) => ({
    accountId: id,
    claims: () => ({ sub: id, preferred_username: id, ...read(settings.people)[id] }),
  }),
  pkce: { required: () => true },
  cookies: { keys: ['of a test'] },
});

server.on('request', provider.callback());
console.log(issuer);
