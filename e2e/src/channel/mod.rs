//! `channel`: who may subscribe to the operator's configuration channel, and what a subscriber is sent.

mod canary;
mod client;
pub mod tokens;

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use canary::Canary;
pub use client::{Channel, Stream};
use k8s_openapi::api::core::v1::{Pod, ServiceAccount};
use kube::api::{Api, DeleteParams, PostParams};
use serde_json::json;
pub use tokens::{AUDIENCE, request as request_token};
use tokio::io::{AsyncRead, AsyncReadExt};
use tokio::time::{sleep, timeout};
use tonic::{Code, Status};

use crate::cluster::{Cluster, Error, poll, wait_for};
use crate::report::{Report, print_line};

/// Two namespaces with a Gateway each, and one without.
const FIRST: &str = "channel-one";
const SECOND: &str = "channel-two";
const WITHOUT_GATEWAY: &str = "channel-none";
/// The Gateway in both namespaces, and the name of the objects that the operator creates for it.
const GATEWAY: &str = "web";
const WORKLOAD: &str = "web-postern";
/// The operator closes a connection without a subscription after 10 s; a busy machine may take longer.
const MAX_UNUSED: Duration = Duration::from_secs(25);

/// Runs the suite.
pub async fn run(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    let result = run_all(cluster, report).await;
    for namespace in [FIRST, SECOND, WITHOUT_GATEWAY] {
        cluster.delete_namespace(namespace).await?;
    }
    result
}

async fn run_all(cluster: &Cluster, report: &mut Report) -> Result<(), Error> {
    for namespace in [FIRST, SECOND, WITHOUT_GATEWAY] {
        cluster.recreate_namespace(namespace).await?;
    }
    let first = create_gateway(cluster, FIRST, "198.51.100.17").await?;
    let second = create_gateway(cluster, SECOND, "203.0.113.71").await?;
    for namespace in [FIRST, SECOND] {
        cluster.address(namespace, GATEWAY).await?;
    }
    let channel = Channel::of(cluster, FIRST, WORKLOAD).await?;
    print_line(format_args!("        the operator has {} replicas", channel.replicas.len()));
    invalid_tokens_are_rejected(cluster, report, &channel).await?;
    snapshots_hold_one_gateway(cluster, report, &channel, [&first, &second]).await?;
    foreign_service_account_is_rejected(cluster, report, &channel, [&first, &second]).await?;
    unused_connections_are_closed(cluster, report, &channel).await
}

/// Creates a Gateway whose certificate, key and route values occur nowhere else.
async fn create_gateway(cluster: &Cluster, namespace: &str, endpoint: &str) -> Result<Canary, Error> {
    let hostname = format!("canary-host.{namespace}.test");
    let header = format!("canary-header-of-{namespace}");
    let service = format!("canary-service-of-{namespace}");
    let values =
        vec![namespace.to_owned(), hostname.clone(), header.clone(), service.clone(), endpoint.to_owned()];
    let canary = Canary::new(&hostname, values)?;
    let pem = |text: &str| text.replace('\n', "\n    ");
    let yaml = format!(
        r#"
apiVersion: v1
kind: Secret
metadata: {{ name: certificate }}
type: kubernetes.io/tls
stringData:
  tls.crt: |
    {}
  tls.key: |
    {}
---
apiVersion: v1
kind: Service
metadata: {{ name: {service} }}
spec: {{ ports: [{{ port: 80 }}] }}
---
apiVersion: discovery.k8s.io/v1
kind: EndpointSlice
metadata: {{ name: {service}, labels: {{ kubernetes.io/service-name: {service} }} }}
addressType: IPv4
endpoints: [{{ addresses: [{endpoint}], conditions: {{ ready: true }} }}]
ports: [{{ name: "", port: 80, protocol: TCP }}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {{ name: canary }}
spec:
  parentRefs: [{{ name: {GATEWAY} }}]
  hostnames: [{hostname}]
  rules:
    - filters:
        - type: RequestHeaderModifier
          requestHeaderModifier: {{ set: [{{ name: x-canary, value: {header} }}] }}
      backendRefs: [{{ name: {service}, port: 80 }}]
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {{ name: {GATEWAY} }}
spec:
  gatewayClassName: postern
  listeners:
    - name: https
      port: 443
      protocol: HTTPS
      hostname: {hostname}
      tls: {{ certificateRefs: [{{ name: certificate }}] }}
"#,
        pem(&canary.chain),
        pem(&canary.key)
    );
    cluster.apply(namespace, &yaml).await?;
    Ok(canary)
}

/// Every replica rejects tokens that do not belong to a data plane.
async fn invalid_tokens_are_rejected(
    cluster: &Cluster,
    report: &mut Report,
    channel: &Channel,
) -> Result<(), Error> {
    let token = async |namespace, account, audience| {
        tokens::request(cluster, (namespace, account), audience, None).await
    };
    let valid = token(FIRST, WORKLOAD, Some(AUDIENCE)).await?;
    for (namespace, account) in [(WITHOUT_GATEWAY, WORKLOAD), (FIRST, "ordinary"), (FIRST, "deleted")] {
        create_account(cluster, namespace, account).await?;
    }
    let deleted = token(FIRST, "deleted", Some(AUDIENCE)).await?;
    accounts(cluster, FIRST).delete("deleted", &DeleteParams::default()).await?;
    let mut cases = vec![
        ("a missing token", None, Code::Unauthenticated),
        ("an empty token", Some(String::new()), Code::Unauthenticated),
        ("a token that is not a JWT", Some("garbage".into()), Code::Unauthenticated),
        ("a JWT without claims", Some("e30.e30.e30".into()), Code::Unauthenticated),
        (
            "a token with an altered expiry and its old signature",
            Some(tokens::tampered(&valid)?),
            Code::Unauthenticated,
        ),
        (
            "a token with the API server's audience",
            Some(token(FIRST, WORKLOAD, None).await?),
            Code::Unauthenticated,
        ),
        (
            "a token with another audience",
            Some(token(FIRST, WORKLOAD, Some("vault")).await?),
            Code::Unauthenticated,
        ),
        ("a token bound to a deleted pod", Some(bound_to_deleted_pod(cluster).await?), Code::Unauthenticated),
        ("a token of a deleted ServiceAccount", Some(deleted), Code::Unauthenticated),
        (
            "a ServiceAccount of the same name in a namespace without a Gateway",
            Some(token(WITHOUT_GATEWAY, WORKLOAD, Some(AUDIENCE)).await?),
            Code::PermissionDenied,
        ),
        (
            "another ServiceAccount of the Gateway's namespace",
            Some(token(FIRST, "ordinary", Some(AUDIENCE)).await?),
            Code::PermissionDenied,
        ),
    ];
    let mut control = None;
    match tokens::expired(&valid)? {
        Some([expired, unexpired]) => {
            cases.push(("an expired token", Some(expired), Code::Unauthenticated));
            control = Some(unexpired);
        }
        None => print_line("        not checked: expired tokens, which need the API server's signing key"),
    }
    for (number, replica) in channel.replicas.iter().enumerate() {
        for (what, token, code) in &cases {
            let found = rejection(channel, *replica, token.as_deref()).await?;
            report.equal(format_args!("replica {number} rejects {what}"), found, Some(*code));
        }
        if let Some(unexpired) = &control {
            let found = rejection(channel, *replica, Some(unexpired)).await?;
            report.equal(
                format_args!("replica {number} accepts the same token with a later expiry"),
                found,
                None,
            );
        }
    }
    Ok(())
}

/// Subscribes; returns the status with which the operator refused, or `None` when it sent an update.
async fn rejection(
    channel: &Channel,
    replica: SocketAddr,
    token: Option<&str>,
) -> Result<Option<Code>, Error> {
    let status: Option<Status> = match channel.subscribe(replica, token).await? {
        Err(status) => Some(status),
        Ok(mut stream) => stream.snapshot().await?.err(),
    };
    Ok(status.map(|status| status.code()))
}

/// A data plane gets the whole configuration of its own Gateway and nothing of another's.
async fn snapshots_hold_one_gateway(
    cluster: &Cluster,
    report: &mut Report,
    channel: &Channel,
    [first, second]: [&Canary; 2],
) -> Result<(), Error> {
    for (namespace, own, other) in [(FIRST, first, second), (SECOND, second, first)] {
        let token = tokens::request(cluster, (namespace, WORKLOAD), Some(AUDIENCE), None).await?;
        for (number, replica) in channel.replicas.iter().enumerate() {
            let (_, snapshot) = subscribe(channel, *replica, &token).await?;
            let what = format!("replica {number} sends {namespace} {snapshot}");
            report.equal(
                format_args!("{what}, with its certificate, key and values"),
                own.is_complete_in(&snapshot.bytes),
                true,
            );
            report.equal(
                format_args!("{what}, without any part of the other Gateway's"),
                other.parts_in(own, &snapshot.bytes),
                0,
            );
        }
    }
    Ok(())
}

async fn subscribe(
    channel: &Channel,
    replica: SocketAddr,
    token: &str,
) -> Result<(Stream, client::Snapshot), Error> {
    let mut stream = channel.subscribe(replica, Some(token)).await??;
    let snapshot = stream.snapshot().await??;
    Ok((stream, snapshot))
}

/// A ServiceAccount that a user created in place of the operator's is rejected, whatever its name. The operator's own is
/// accepted again once it is recreated.
async fn foreign_service_account_is_rejected(
    cluster: &Cluster,
    report: &mut Report,
    channel: &Channel,
    [first, second]: [&Canary; 2],
) -> Result<(), Error> {
    let before = tokens::request(cluster, (FIRST, WORKLOAD), Some(AUDIENCE), None).await?;
    let is_replaced = poll(Duration::from_secs(30), async || {
        accounts(cluster, FIRST).delete(WORKLOAD, &DeleteParams::default()).await?;
        // The operator recreates its own within milliseconds, so this is a race that takes some tries.
        if create_account(cluster, FIRST, WORKLOAD).await.is_err() {
            return Ok(false);
        }
        sleep(Duration::from_millis(500)).await;
        let account = accounts(cluster, FIRST).get(WORKLOAD).await?;
        Ok(account.metadata.owner_references.is_none())
    });
    if !is_replaced.await? {
        return Err("the operator always recreated its ServiceAccount first".into());
    }
    let after = tokens::request(cluster, (FIRST, WORKLOAD), Some(AUDIENCE), None).await?;
    for (number, replica) in channel.replicas.iter().enumerate() {
        for (what, token, code) in [
            ("a user's ServiceAccount with the operator's name", &after, Code::PermissionDenied),
            ("a token of the replaced ServiceAccount", &before, Code::Unauthenticated),
        ] {
            let found = rejection(channel, *replica, Some(token)).await?;
            report.equal(format_args!("replica {number} rejects {what}"), found, Some(code));
        }
    }
    accounts(cluster, FIRST).delete(WORKLOAD, &DeleteParams::default()).await?;
    let is_owned = |account: &ServiceAccount| account.metadata.owner_references.is_some();
    // The operator does not watch ServiceAccounts of others: it retries, at least every 30 s.
    wait_for(Duration::from_secs(60), &accounts(cluster, FIRST), WORKLOAD, is_owned).await?;
    let token = tokens::request(cluster, (FIRST, WORKLOAD), Some(AUDIENCE), None).await?;
    for (number, replica) in channel.replicas.iter().enumerate() {
        report
            .eventually(
                format_args!("replica {number} accepts the recreated ServiceAccount"),
                Duration::from_secs(10),
                true,
                async || match channel.subscribe(*replica, Some(&token)).await? {
                    Ok(mut stream) => {
                        let snapshot = stream.snapshot().await??;
                        Ok(first.is_complete_in(&snapshot.bytes)
                            && second.parts_in(first, &snapshot.bytes) == 0)
                    }
                    Err(_) => Ok(false),
                },
            )
            .await?;
    }
    Ok(())
}

/// The operator closes connections that never subscribe, and keeps one with a stream.
async fn unused_connections_are_closed(
    cluster: &Cluster,
    report: &mut Report,
    channel: &Channel,
) -> Result<(), Error> {
    let replica = channel.replicas[0];
    let token = tokens::request(cluster, (SECOND, WORKLOAD), Some(AUDIENCE), None).await?;
    let (mut stream, _) = subscribe(channel, replica, &token).await?;
    let silent = tokio::spawn(lifetime(channel.dial(replica).await?));
    let encrypted = tokio::spawn(lifetime(channel.dial_tls(replica).await?));
    for (what, lifetime) in [("sends no byte", silent), ("sends nothing after its handshake", encrypted)] {
        let lifetime = lifetime.await?;
        let what = format!("a connection that {what} is closed within {MAX_UNUSED:?}");
        report.check(what, lifetime.is_some(), "it is still open");
    }
    report.equal(
        "a connection with a stream stays open",
        stream.is_quiet(Duration::from_secs(1)).await,
        true,
    );
    Ok(())
}

/// Returns how long the peer keeps a connection open, or `None` when it exceeds the maximum.
async fn lifetime(mut stream: impl AsyncRead + Unpin) -> Option<Duration> {
    let (start, mut received) = (Instant::now(), Vec::new());
    // A reset ends it as well as a close.
    timeout(MAX_UNUSED, stream.read_to_end(&mut received)).await.ok().map(|_| start.elapsed())
}

/// Returns a token bound to a pod that was deleted. No node matches the pod's selector, so it never ran.
async fn bound_to_deleted_pod(cluster: &Cluster) -> Result<String, Error> {
    let pods = Api::<Pod>::namespaced(cluster.client.clone(), FIRST);
    let pod = json!({
        "apiVersion": "v1", "kind": "Pod", "metadata": { "name": "deleted" },
        "spec": {
            "serviceAccountName": WORKLOAD,
            "nodeSelector": { "example.com/nowhere": "true" },
            "securityContext": { "runAsNonRoot": true, "runAsUser": 65532, "seccompProfile": { "type": "RuntimeDefault" } },
            "containers": [{
                "name": "none", "image": "localhost/none:1",
                "securityContext": { "allowPrivilegeEscalation": false, "capabilities": { "drop": ["ALL"] } },
            }],
        },
    });
    pods.create(&PostParams::default(), &serde_json::from_value(pod)?).await?;
    let token = tokens::request(cluster, (FIRST, WORKLOAD), Some(AUDIENCE), Some("deleted")).await?;
    pods.delete("deleted", &DeleteParams::default().grace_period(0)).await?;
    Ok(token)
}

fn accounts(cluster: &Cluster, namespace: &str) -> Api<ServiceAccount> {
    Api::namespaced(cluster.client.clone(), namespace)
}

/// Creates a ServiceAccount without an owner, as a user does.
async fn create_account(cluster: &Cluster, namespace: &str, name: &str) -> Result<(), Error> {
    let account = json!({ "apiVersion": "v1", "kind": "ServiceAccount", "metadata": { "name": name } });
    accounts(cluster, namespace).create(&PostParams::default(), &serde_json::from_value(account)?).await?;
    Ok(())
}
