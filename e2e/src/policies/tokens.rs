//! The methods `jwt` and `oidc` fail closed: while their references, their provider, the operator and the policies themselves fail
//! and recover, clients without a credential or with a forged one keep sending requests, and none of them may reach the backend.

use std::cell::{Cell, RefCell};
use std::net::SocketAddr;
use std::time::Duration;

use futures::future::join_all;
use kube::api::DeleteParams;
use postern_dataplane_support::provider::KEY;
use serde_json::{Value, json};
use tokio::time::sleep;

use super::fixture::{Fixture, HOST, IN_EFFECT, WORKLOAD, api, secret, target};
use super::provider::{CLIENT, CLIENT_SECRET, Mode, Provider, claims, cookies, issuer, key_set, log_in};
use super::{TIMEOUT, secrets};
use crate::cluster::{Cluster, Error, OPERATOR, OPERATOR_NAMESPACE};
use crate::report::Report;
use crate::request::get;

const KIND: &str = "AccessPolicy";
/// The names of the policies and their routes. The first three verify tokens, with keys that are discovered through a Service,
/// fetched over TLS, and given in a Secret.
const NAMES: [&str; 4] = ["discovered", "fetched", "given", LOGIN];
const LOGIN: &str = "login";
/// The issuer of the policies, except while they have one whose keys cannot be fetched.
const ISSUER: &str = "main";
const ADMITTED: [u16; 4] = [200; 4];
const CLOSED: [u16; 4] = [500; 4];

struct Matrix<'a> {
    fixture: Fixture<'a>,
    provider: Provider,
    /// The namespace of the provider's Service.
    elsewhere: &'a str,
    /// The cookies of a browser that has logged in.
    session: RefCell<String>,
}

/// An object that policies refer to.
struct Reference {
    object: Value,
    /// The fields that make it useless.
    broken: Value,
    /// The policies that need it.
    users: &'static [&'static str],
}

/// Runs this part.
pub async fn run(cluster: &Cluster, report: &mut Report, namespace: &str) -> Result<(), Error> {
    let fixture = Fixture::create(cluster, namespace).await?;
    let ip = fixture.own_ip().await?;
    let elsewhere = &format!("{namespace}-provider");
    let matrix =
        Matrix { fixture, provider: Provider::start(ip).await?, elsewhere, session: RefCell::default() };

    let (sent, admitted) = (Cell::new(0), Cell::new(0));
    let forged = format!("Bearer {}", KEY.forge(&claims(ISSUER, "")));
    let strangers = async {
        for headers in [&[][..], &[("Authorization", forged.as_str())]].into_iter().cycle() {
            let statuses = statuses(matrix.fixture.address, headers).await;
            sent.set(sent.get() + statuses.len());
            admitted.set(admitted.get() + statuses.iter().filter(|it| **it == 200).count());
            sleep(Duration::from_millis(20)).await;
        }
    };
    tokio::select! {
        changed = cluster.with_namespace(elsewhere, matrix.change(report)) => changed?,
        () = strangers => {}
    }
    let what = format!("none of {} requests without a valid credential has reached the backend", sent.get());
    report.equal(what, admitted.get(), 0);
    Ok(())
}

/// Returns the status of a request to each route, or 0 if there is no response.
async fn statuses(address: SocketAddr, headers: &[(&str, &str)]) -> Vec<u16> {
    let status = async |name| get(address, &host(name), "/", headers).await.map_or(0, |it| it.status);
    join_all(NAMES.map(status)).await
}

fn host(name: &str) -> String {
    format!("{name}.test")
}

impl Matrix<'_> {
    async fn change(&self, report: &mut Report) -> Result<(), Error> {
        self.create(report).await?;
        self.break_references(report).await?;
        self.break_provider(report).await?;
        self.break_policies(report).await?;
        let (token, session) = (KEY.sign(&claims(ISSUER, "")), self.session.borrow().clone());
        // The start of a token is the same whenever it is made.
        let header = token.split('.').next().unwrap_or_default();
        let cookie = session.split(['=', ';']).max_by_key(|part| part.len()).unwrap_or_default();
        secrets::check_unseen(&self.fixture, report, &[header, cookie]).await?;
        self.replace_pods(report).await
    }

    /// Creates the routes together with their policies, and only then what those refer to.
    async fn create(&self, report: &mut Report) -> Result<(), Error> {
        let Fixture { cluster, address, .. } = self.fixture;
        let (routes, policies) = tokio::join!(self.write_routes("api", true), self.write_policies(ISSUER));
        routes.and(policies)?;
        for name in NAMES {
            let what = format!("the status of {name} names a missing reference");
            let reason =
                if ["discovered", LOGIN].contains(&name) { "RefNotPermitted" } else { "ReferenceUnresolved" };
            self.fixture
                .expect(report, &what, (KIND, name), &[&format!("ResolvedRefs=False/{reason}")])
                .await?;
        }
        self.expect(report, "all rules get 500 without their references", ISSUER, CLOSED).await?;

        let slice = self.provider.endpoint_slice(self.elsewhere);
        cluster.create_all(self.references().into_iter().map(|it| it.object).chain([slice])).await?;
        for name in NAMES {
            self.fixture
                .expect(report, &format!("{name} is programmed with them"), (KIND, name), &IN_EFFECT)
                .await?;
        }
        report.eventually("a browser logs in", TIMEOUT, 302, async || self.log_in().await).await?;
        self.expect(report, "tokens and the session are accepted", ISSUER, ADMITTED).await?;
        report.equal("requests without them get 401", statuses(address, &[]).await, [401; 4]);
        report.equal("another route stays open", self.fixture.get(HOST, "/").await.status, 200);
        Ok(())
    }

    async fn break_references(&self, report: &mut Report) -> Result<(), Error> {
        let cluster = self.fixture.cluster;
        for Reference { object, mut broken, users } in self.references() {
            let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
            let name = format!("{} {}", text(&object["kind"]), text(&object["metadata"]["name"]));
            let closed = NAMES.map(|it| if users.contains(&it) { 500 } else { 200 });
            for field in ["apiVersion", "kind", "metadata"] {
                broken[field] = object[field].clone();
            }
            cluster.change_one(broken).await?;
            self.expect(report, &format!("a broken {name} closes only {users:?}"), ISSUER, closed).await?;
            cluster.change_one(object.clone()).await?;
            self.expect(report, "it is fixed", ISSUER, ADMITTED).await?;
            cluster.delete_one(object.clone()).await?;
            self.expect(report, &format!("a deleted {name} closes only {users:?}"), ISSUER, closed).await?;
            cluster.create_one(object).await?;
            self.expect(report, "it is restored", ISSUER, ADMITTED).await?;
        }
        Ok(())
    }

    async fn break_provider(&self, report: &mut Report) -> Result<(), Error> {
        for mode in [Mode::Dead, Mode::Slow, Mode::Garbage] {
            let new = format!("{mode:?}").to_lowercase();
            self.provider.mode.send_replace(mode);
            self.expect(report, &format!("provider {new}: known keys and sessions work"), ISSUER, ADMITTED)
                .await?;
            // The client gives up on a slow provider before the data plane does.
            let failed = if mode == Mode::Slow { 0 } else { 503 };
            report.equal(format_args!("provider {new}: no login succeeds"), self.log_in().await?, failed);
            self.write_policies(&new).await?;
            // The session is that of another issuer, so it counts as none.
            let what = format!("provider {new}: tokens get 503 if their keys were never fetched");
            self.expect(report, &what, &new, [503, 503, 200, 401]).await?;
            self.provider.mode.send_replace(Mode::Healthy);
            self.expect(report, "they are accepted when it recovers", &new, [200, 200, 200, 401]).await?;
            self.write_policies(ISSUER).await?;
            self.expect(report, "the first issuer is restored", ISSUER, ADMITTED).await?;
        }
        Ok(())
    }

    async fn break_policies(&self, report: &mut Report) -> Result<(), Error> {
        let Fixture { cluster, namespace, address } = self.fixture;
        for name in NAMES {
            let mut spec = self.policy(name, ISSUER);
            let method = &mut spec["authentication"]["anyOf"][0];
            *method = match name {
                "discovered" => json!({ "jwt": { "issuer": "http://localhost:1" } }),
                "fetched" => json!({ "jwt": { "issuer": "a", "keys": { "url": "http://login.test/keys" } } }),
                "given" => json!({ "jwt": { "issuer": "no URL" } }),
                _ => json!({ "oidc": { "issuer": "https://localhost:1", "clientID": CLIENT } }),
            };
            self.fixture.apply(KIND, name, &spec).await?;
            let what = format!("{name} is invalid with a URL that data planes would not fetch");
            self.fixture.expect(report, &what, (KIND, name), &["Accepted=False/Invalid"]).await?;
        }
        self.expect(report, "invalid policies close their rules", ISSUER, CLOSED).await?;
        self.write_policies(ISSUER).await?;
        self.expect(report, "they are fixed", ISSUER, ADMITTED).await?;

        for name in NAMES {
            api(cluster, namespace, KIND).delete(name, &DeleteParams::default()).await?;
        }
        self.expect(report, "deleting required policies closes their rules", ISSUER, CLOSED).await?;
        self.write_policies(ISSUER).await?;
        self.expect(report, "they are restored", ISSUER, ADMITTED).await?;

        // From here on, only the policies' own targets protect the rules.
        self.write_routes("renamed", false).await?;
        for name in NAMES {
            let what = format!("the status of {name} names a renamed section");
            self.fixture.expect(report, &what, (KIND, name), &["Accepted=False/TargetNotFound: api"]).await?;
        }
        self.expect(report, "the policies then cover the whole routes", ISSUER, ADMITTED).await?;
        report.equal("and refuse requests without a credential", statuses(address, &[]).await, [401; 4]);
        Ok(())
    }

    async fn replace_pods(&self, report: &mut Report) -> Result<(), Error> {
        let Fixture { cluster, namespace, .. } = self.fixture;
        cluster.kill_pods(OPERATOR_NAMESPACE, OPERATOR).await?;
        self.expect(report, "the policies hold without the operator", ISSUER, ADMITTED).await?;
        cluster.kill_pods(namespace, WORKLOAD).await?;
        cluster.wait_for_rollout(OPERATOR_NAMESPACE, OPERATOR).await?;
        cluster.wait_for_rollout(namespace, WORKLOAD).await?;
        self.expect(report, "a new data plane of a new operator accepts the same session", ISSUER, ADMITTED)
            .await
    }

    /// Checks that the routes come to respond like this to requests with the session and with a valid token of an issuer.
    async fn expect(
        &self,
        report: &mut Report,
        what: &str,
        issuer: &str,
        expected: [u16; 4],
    ) -> Result<(), Error> {
        let token = format!("Bearer {}", KEY.sign(&claims(issuer, "")));
        let session = self.session.borrow().clone();
        let headers = [("Authorization", token.as_str()), ("Cookie", &session)];
        report
            .eventually(what, TIMEOUT, expected, async || Ok(statuses(self.fixture.address, &headers).await))
            .await
    }

    /// Logs in as a browser does, and keeps the session if there is one. Returns the last status, or 0 if there is no response.
    async fn log_in(&self) -> Result<u16, Error> {
        let Ok(back) = log_in(self.fixture.address, &host(LOGIN)).await else { return Ok(0) };
        if back.header("location").is_some() {
            self.session.replace(cookies(&back));
        }
        Ok(back.status)
    }

    async fn write_routes(&self, section: &str, requires_policy: bool) -> Result<(), Error> {
        for name in NAMES {
            self.fixture.write_route(name, section, requires_policy.then_some(name)).await?;
        }
        Ok(())
    }

    async fn write_policies(&self, issuer: &str) -> Result<(), Error> {
        for name in NAMES {
            self.fixture.apply(KIND, name, &self.policy(name, issuer)).await?;
        }
        Ok(())
    }

    fn policy(&self, name: &str, issuer_name: &str) -> Value {
        let issuer = issuer(issuer_name);
        let service = json!({ "backendRef": { "name": "login", "namespace": self.elsewhere, "port": 80 } });
        let method = match name {
            "discovered" => {
                json!({ "jwt": { "issuer": issuer, "audiences": [CLIENT], "provider": service } })
            }
            "fetched" => json!({ "jwt": {
                "issuer": issuer, "audiences": [CLIENT],
                "keys": { "url": format!("https://{}/{issuer_name}/keys", self.provider.secure) },
                "provider": { "caCertificateRef": { "name": "ca" } },
            } }),
            "given" => json!({ "jwt": {
                "issuer": issuer, "audiences": [CLIENT], "keys": { "secretRef": { "name": "keys" } },
            } }),
            _ => json!({ "oidc": {
                "issuer": issuer, "clientID": CLIENT, "provider": service,
                "clientSecretRef": { "name": "client" }, "session": { "secretRef": { "name": "sessions" } },
            } }),
        };
        let mut targets = target("HTTPRoute", name);
        targets[0]["sectionName"] = "api".into();
        json!({ "targetRefs": targets, "authentication": { "anyOf": [method] } })
    }

    fn references(&self) -> Vec<Reference> {
        let namespace = self.fixture.namespace;
        let of_secret =
            |name, key: &str, valid: &str, broken: &str, users: &'static [&'static str]| Reference {
                object: secret(namespace, name, &json!({ key: valid })),
                broken: json!({ "stringData": { key: broken } }),
                users,
            };
        let there = json!({ "name": "login", "namespace": self.elsewhere });
        let from = |kind| json!([{ "group": "postern.dev", "kind": kind, "namespace": namespace }]);
        vec![
            of_secret("keys", "jwks", &key_set().to_string(), "MARKED", &["given"]),
            of_secret("client", "client-secret", CLIENT_SECRET, "MARKED\nMARKED", &[LOGIN]),
            of_secret("sessions", "current", "MARKED-key-with-32-bytes-or-more-of-text", "MARKED", &[LOGIN]),
            Reference {
                object: json!({
                    "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "ca", "namespace": namespace },
                    "data": { "ca.crt": self.provider.ca },
                }),
                broken: json!({ "data": { "ca.crt": "no PEM" } }),
                users: &["fetched"],
            },
            Reference {
                object: json!({
                    "apiVersion": "gateway.networking.k8s.io/v1beta1", "kind": "ReferenceGrant", "metadata": there,
                    "spec": { "from": from(KIND), "to": [{ "group": "", "kind": "Service" }] },
                }),
                broken: json!({ "spec": { "from": from("TrafficPolicy") } }),
                users: &["discovered", LOGIN],
            },
            Reference {
                object: json!({
                    "apiVersion": "v1", "kind": "Service", "metadata": there,
                    "spec": { "ports": [{ "name": "http", "port": 80 }] },
                }),
                broken: json!({ "spec": { "ports": [{ "name": "http", "port": 81 }] } }),
                users: &["discovered", LOGIN],
            },
        ]
    }
}
