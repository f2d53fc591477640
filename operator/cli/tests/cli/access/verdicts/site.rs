//! Serves the fixture with a mistake, beside an unrelated host and a second tenant.

use std::net::SocketAddr;
use std::sync::atomic::{AtomicU32, Ordering};

use postern_dataplane_support::tokens::Key;
use postern_support::client::{Response, get, try_get};
use postern_support::folder::Folder;
use postern_support::run::changed;
use postern_support::server::Server;
use serde_json::{Value, json};

use crate::access::seen;

const KEY: Key = Key(1);

pub(super) struct Site {
    web: SocketAddr,
    tcp: SocketAddr,
    _server: Server,
    _folder: Folder,
}

impl Site {
    /// Serves the fixture with edits and more objects. Asserts that `lint` has a line with `finding`, and that nobody else suffers.
    #[track_caller]
    pub(super) fn serve(finding: &str, edits: &[(&str, &str)], objects: &[&str]) -> Self {
        static FOLDERS: AtomicU32 = AtomicU32::new(0);
        let keys = json!({
            "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "keys" },
            "stringData": { "set": json!({ "keys": [KEY.public()] }).to_string() },
        });
        let manifests =
            [&changed("verdicts.yaml", edits), &keys.to_string(), objects.join("\n---\n").as_str()]
                .join("\n---\n");
        let linted = seen("lint -f -", &manifests);
        assert!(linted.contains(finding), "no `{finding}` in {linted}");

        let name = format!("verdict-{}", FOLDERS.fetch_add(1, Ordering::Relaxed));
        let folder = Folder::with(&name, &[("site.yaml", &manifests)]);
        let arguments = "-f . --dev --all-parameters --bind 80=127.0.0.1:0 --bind 5432=127.0.0.1:0";
        let mut server = Server::start_in(&folder.0, arguments.split(' '));
        let [web, tcp] = ["default/web http", "default/web tcp"].map(|name| server.listener(name));
        let others = [("other.localhost", "/"), ("tenant.localhost", "/"), ("tenant.localhost", "/private")];
        assert_eq!(others.map(|(host, path)| get(web, host, path, &[]).status), [200, 200, 403], "{finding}");
        Self { web, tcp, _server: server, _folder: folder }
    }

    pub(super) fn get(&self, path: &str, headers: &[&str]) -> Response {
        get(self.web, "app.localhost", path, headers)
    }

    pub(super) fn status(&self, path: &str, headers: &[&str]) -> u16 {
        self.get(path, headers).status
    }

    /// Returns whether the TCP listener forwards a connection.
    pub(super) fn connects(&self) -> bool {
        try_get(self.tcp, "other.localhost", "/", &[]).is_ok()
    }
}

/// Returns an AccessPolicy for a target such as `HTTPRoute, name: app`.
pub(super) fn policy(name: &str, target: &str, checks: &str) -> String {
    format!(
        "{{apiVersion: postern.dev/v1alpha1, kind: AccessPolicy, metadata: {{name: {name}}}, \
         spec: {{targetRefs: [{{group: gateway.networking.k8s.io, kind: {target}}}], {checks}}}}}"
    )
}

/// Returns the check for the tokens of [`bearer`], with further fields of `jwt`.
pub(super) fn tokens(fields: &str) -> String {
    format!(
        "authentication: {{anyOf: [{{jwt: {{issuer: 'https://login.test', keys: {{secretRef: {{name: keys, key: set}}}}, {fields}}}}}]}}"
    )
}

/// Returns the header with a valid token that has these claims too.
pub(super) fn bearer(mut claims: Value) -> String {
    claims["iss"] = json!("https://login.test");
    claims["sub"] = json!("ada");
    claims["exp"] = json!(u32::MAX);
    format!("Authorization: Bearer {}", KEY.sign(&claims))
}
