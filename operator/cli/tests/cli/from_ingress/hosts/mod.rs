//! The hosts of served Ingresses over real sockets: server names, certificates, passthrough and headers.

mod headers;
mod paths;
mod redirects;
mod tls;
mod uploads;

use std::net::SocketAddr;

use postern_dataplane_support::CertificateAuthority;
use postern_support::folder::Folder;
use postern_support::run::postern;
use postern_support::server::Server;
use postern_support::transcript::words;
use serde_json::{Value, json};

use super::SERVICE;

const ANNOTATIONS: &str = "--ingress --ingress-annotations";
const DROP_IN: &str = "--ingress-drop-in";
const FLAGS: &str = "--ingress-config-map shop/settings --ingress-gateway shop/edge";

/// The manifests of a Gateway with HTTP and HTTPS, and of what it serves.
struct Site {
    authority: CertificateAuthority,
    manifests: String,
    /// The environment variables of the process.
    variables: Vec<(&'static str, String)>,
}

struct Running {
    http: SocketAddr,
    https: SocketAddr,
    server: Server,
    folder: Folder,
}

impl Site {
    /// `settings` is the data of the ConfigMap, and `data_plane` that part of the parameters.
    fn new(settings: &str, data_plane: &str) -> Self {
        let manifests = format!(
            "{{apiVersion: v1, kind: ConfigMap, metadata: {{name: settings, namespace: shop}}, data: {{{settings}}}}}
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {{name: edge, namespace: shop}}
spec:
  gatewayClassName: postern
  listeners:
  - {{name: http, port: 80, protocol: HTTP}}
  - {{name: https, port: 443, protocol: HTTPS, tls: {{certificateRefs: [{{name: default}}]}}}}
  infrastructure: {{parametersRef: {{group: postern.dev, kind: PosternParameters, name: edge}}}}
---
apiVersion: postern.dev/v1alpha1
kind: PosternParameters
metadata: {{name: edge, namespace: shop}}
spec: {{dataPlane: {{{data_plane}}}}}
{SERVICE}"
        );
        let mut site = Self { authority: CertificateAuthority::new(), manifests, variables: Vec::new() };
        site.secret("default", "default.test");
        site
    }

    fn add(&mut self, object: &Value) {
        self.manifests += &format!("---\n{object}\n");
    }

    /// Adds an object of a version and kind with one more field.
    fn object(&mut self, [version, kind, name, field]: [&str; 4], value: &Value) {
        let metadata = json!({ "name": name, "namespace": "shop" });
        self.add(&json!({ "apiVersion": version, "kind": kind, "metadata": metadata, field: value }));
    }

    /// Adds a Secret with the CA, and with a certificate for a host.
    fn secret(&mut self, name: &str, host: &str) {
        let made = self.authority.certificate(&[host]);
        let data =
            json!({ "tls.crt": made.chain, "tls.key": made.key.expose(), "ca.crt": self.authority.pem() });
        self.object(["v1", "Secret", name, "stringData"], &data);
    }

    fn route(&mut self, host: &str) {
        let rules = json!([{ "backendRefs": [{ "name": "web", "port": 80 }] }]);
        let spec = json!({ "parentRefs": [{ "name": "edge" }], "hostnames": [host], "rules": rules });
        self.object(["gateway.networking.k8s.io/v1", "HTTPRoute", "route", "spec"], &spec);
    }

    /// Gives the Service an endpoint in place of the echo server.
    fn endpoint(&mut self, address: SocketAddr) {
        self.add(&json!({
            "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4",
            "metadata": { "name": "web", "namespace": "shop", "labels": { "kubernetes.io/service-name": "web" } },
            "ports": [{ "port": address.port() }], "endpoints": [{ "addresses": [address.ip()] }],
        }));
    }

    fn serve(&self, name: &str, mode: &str) -> Running {
        let folder = Folder::with(&format!("hosts-{name}"), &[("all.yaml", &self.manifests)]);
        let line = format!(
            "-f all.yaml --dev --all-parameters --bind 80=127.0.0.1:0 --bind 443=127.0.0.1:0 {mode} {FLAGS}"
        );
        let mut command = postern();
        command.current_dir(&folder.0).env("TMPDIR", folder.0.join("tmp")).arg("serve").args(words(&line));
        command.envs(self.variables.iter().cloned());
        let mut server = Server::start(command);
        let http = server.listener("shop/edge");
        let https = std::iter::repeat_with(|| server.listener("shop/edge")).find(|address| *address != http);
        Running { http, https: https.expect("a second port"), server, folder }
    }
}
