// An OpenID provider that signs everybody in as ada, and prints a line for each grant. Arguments: PORT SECONDS REDIRECT_URI..
const { createServer } = require("node:http");
const { pathToFileURL } = require("node:url");

const [port, seconds, ...redirectUris] = process.argv.slice(2);

// The library is an ES module, and only `require` searches NODE_PATH.
import(pathToFileURL(require.resolve("oidc-provider"))).then(({ default: Provider }) => {
  const client = { client_id: "shop", client_secret: "test", grant_types: ["authorization_code", "refresh_token"] };
  const provider = new Provider(`http://127.0.0.1:${port}`, {
    clients: [{ ...client, redirect_uris: redirectUris }],
    claims: { openid: ["sub"], email: ["email", "email_verified"] },
    features: { devInteractions: { enabled: false } },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, email: `${sub}@shop.test`, email_verified: true }) }),
    issueRefreshToken: () => true,
    ttl: { AccessToken: Number(seconds), IdToken: Number(seconds) },
  });
  provider.on("grant.success", ({ oidc }) => console.log(`granted ${oidc.params.grant_type}`));

  async function signIn(request, response) {
    const grant = new provider.Grant({ accountId: "ada", clientId: client.client_id });
    grant.addOIDCScope("openid email");
    await provider.interactionFinished(request, response, { login: { accountId: "ada" }, consent: { grantId: await grant.save() } });
  }

  const serve = provider.callback();
  createServer((request, response) => (request.url.startsWith("/interaction/") ? signIn : serve)(request, response)).listen(
    Number(port),
    "127.0.0.1",
  );
});
