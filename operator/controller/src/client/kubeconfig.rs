//! Turns a kubeconfig into the settings of a client, with the proxy that kubectl would use.

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use kube::Config;
use kube::config::{Cluster, Context, ExecAuthCluster, KubeConfigOptions, Kubeconfig, KubeconfigError};
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use tower::BoxError;

use super::proxy;

/// Returns the client settings for a kubeconfig context, or for the current context.
///
/// Fails if the kubeconfig does not say how to reach a cluster, or if the proxy is not a usable URL.
pub async fn config(kubeconfig: Kubeconfig, context: Option<&str>) -> Result<Config, BoxError> {
    let options = KubeConfigOptions { context: context.map(Into::into), ..KubeConfigOptions::default() };
    let loaded = Config::from_custom_kubeconfig(kubeconfig.clone(), &options).await;
    let chosen = choose(&kubeconfig, context);
    let mut config = match (loaded, chosen) {
        // kube gives up on proxy environment variables that kubectl accepts, such as a `NO_PROXY` that ends with a comma.
        (
            Err(KubeconfigError::ParseNoProxy(_) | KubeconfigError::ParseProxyUrl(_)),
            Some((context, cluster)),
        ) => without_proxy(&kubeconfig, context, cluster)?,
        (loaded, _) => loaded?,
    };
    let configured = chosen.and_then(|(_, cluster)| cluster.proxy_url.as_deref());
    config.proxy_url = proxy::choose(&config.cluster_url, configured, |name| std::env::var(name).ok())?;
    Ok(config)
}

fn choose<'a>(kubeconfig: &'a Kubeconfig, context: Option<&str>) -> Option<(&'a Context, &'a Cluster)> {
    let name = context.or(kubeconfig.current_context.as_deref())?;
    let context = kubeconfig.contexts.iter().find(|it| it.name == name)?.context.as_ref()?;
    let cluster = kubeconfig.clusters.iter().find(|it| it.name == context.cluster)?.cluster.as_ref()?;
    Some((context, cluster))
}

/// Builds the settings for a context as kube does, but does not read the proxy environment variables.
fn without_proxy(kubeconfig: &Kubeconfig, context: &Context, cluster: &Cluster) -> Result<Config, BoxError> {
    let mut config = Config::new(cluster.server.as_deref().ok_or("the cluster has no server")?.parse()?);
    let authorities = match (&cluster.certificate_authority_data, &cluster.certificate_authority) {
        (Some(data), _) => Some(STANDARD.decode(data)?),
        (None, Some(path)) => Some(std::fs::read(path)?),
        (None, None) => None,
    };
    if let Some(pem) = authorities {
        let certificates = CertificateDer::pem_slice_iter(&pem).map(|it| it.map(|der| der.to_vec()));
        config.root_cert = Some(certificates.collect::<Result<_, _>>()?);
    }
    let user = kubeconfig.auth_infos.iter().find(|it| Some(&it.name) == context.user.as_ref());
    config.auth_info = user.and_then(|it| it.auth_info.clone()).unwrap_or_default();
    // kube does not run an exec plugin with `provideClusterInfo`, such as GKE's, unless the cluster is set here.
    if let Some(exec) = config.auth_info.exec.as_mut().filter(|exec| exec.provide_cluster_info) {
        exec.cluster = Some(ExecAuthCluster::try_from(cluster)?);
    }
    config.default_namespace = context.namespace.clone().unwrap_or_default();
    config.accept_invalid_certs = cluster.insecure_skip_tls_verify.unwrap_or_default();
    config.disable_compression = cluster.disable_compression.unwrap_or_default();
    config.tls_server_name = cluster.tls_server_name.clone();
    Ok(config)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[tokio::test]
    async fn own_reading_of_a_context_agrees_with_that_of_kube() {
        let authority = rcgen::generate_simple_self_signed(["api.test".to_owned()]).expect("a certificate");
        let cluster = json!({
            "server": "https://127.0.0.1:6443", "tls-server-name": "api.test",
            "certificate-authority-data": STANDARD.encode(authority.cert.pem()),
        });
        let user = json!({ "username": "me", "exec": { "command": "plugin", "provideClusterInfo": true } });
        let kubeconfig: Kubeconfig = serde_json::from_value(json!({
            "current-context": "a",
            "contexts": [{ "name": "a", "context": { "cluster": "b", "user": "c", "namespace": "shop" } }],
            "clusters": [{ "name": "b", "cluster": cluster }],
            "users": [{ "name": "other", "user": {} }, { "name": "c", "user": user }],
        }))
        .expect("a kubeconfig");
        let (context, cluster) = choose(&kubeconfig, None).expect("the context is complete");
        let ours = without_proxy(&kubeconfig, context, cluster).expect("it is valid");
        assert!(ours.auth_info.exec.as_ref().is_some_and(|exec| exec.cluster.is_some()));
        let theirs = config(kubeconfig, None).await.expect("it is valid");
        assert_eq!(format!("{ours:?}"), format!("{theirs:?}"));
    }
}
