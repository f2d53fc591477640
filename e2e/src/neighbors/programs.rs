//! Pebble, cert-manager and external-dns, as processes in the node's network, which has no way out.

use std::fs::{self, File};
use std::net::Ipv4Addr;
use std::path::PathBuf;
use std::process::Stdio;
use std::sync::Arc;

use rcgen::CertifiedKey;
use rustls::pki_types::pem::PemObject as _;
use rustls::pki_types::{CertificateDer, ServerName};
use serde_json::json;
use tokio::net::TcpStream;
use tokio::process::{Child, Command};
use tokio_rustls::TlsConnector;

use super::await_value;
use crate::certificate::trust;
use crate::cluster::Error;
use crate::report::print_line;
use crate::request::get_over;
use crate::script::script;

/// Where the records of external-dns are served.
pub const DNS: &str = "127.0.0.1:8053";
/// The ports of Pebble's ACME API and of its management API.
pub const ACME_PORT: u16 = 14_000;
const MANAGEMENT_PORT: u16 = 14_001;
const SOLVER_IMAGE: &str = "localhost/acmesolver:e2e";

/// The running programs. They are killed when this is dropped.
pub struct Programs {
    processes: Vec<Child>,
    /// The folder that `e2e/tool` has compiled.
    tools: String,
    /// The folder with the logs, and with Pebble's settings.
    folder: PathBuf,
    /// The certificate of Pebble's own APIs, in PEM.
    pub pebble_certificate: String,
}

impl Programs {
    /// Installs the CRDs of cert-manager, starts the programs for a DNS zone, and waits until Pebble answers.
    ///
    /// Fails in any cluster but that of `e2e/cluster`, and where `e2e/tool` has not compiled the programs before.
    pub async fn start(zone: &str) -> Result<Self, Error> {
        let tools = script("e2e/tool", &["neighbors"]).await?.trim().to_owned();
        let solver = format!("{tools}/acmesolver=/acmesolver");
        script("e2e/cluster", &["image", SOLVER_IMAGE, "/acmesolver", &solver]).await?;
        let crds = format!("--filename={tools}/crds.yaml");
        script("e2e/cluster", &["kubectl", "apply", "--server-side", &crds]).await?;
        script("e2e/cluster", &["kubectl", "wait", "--for=condition=Established", "--timeout=120s", &crds])
            .await?;

        let folder = std::env::temp_dir().join(format!("postern-neighbors-{}", std::process::id()));
        fs::create_dir_all(&folder)?;
        print_line(format_args!("        the logs of the neighbors are in {}", folder.display()));
        let CertifiedKey { cert, signing_key } =
            rcgen::generate_simple_self_signed(["localhost".to_owned()])?;
        let settings = json!({ "pebble": {
            "listenAddress": format!("127.0.0.1:{ACME_PORT}"),
            "managementListenAddress": format!("127.0.0.1:{MANAGEMENT_PORT}"),
            "certificate": "pebble.pem", "privateKey": "pebble.pem", "httpPort": 80, "tlsPort": 443,
            "keyAlgorithm": "ecdsa", "retryAfter": { "authz": 1, "order": 1 },
        } });
        fs::write(folder.join("pebble.pem"), cert.pem() + &signing_key.serialize_pem())?;
        fs::write(folder.join("pebble.json"), settings.to_string())?;

        let mut programs = Self { processes: Vec::new(), tools, folder, pebble_certificate: cert.pem() };
        let sources = "--source=ingress --source=gateway-httproute --gateway-listener-sets";
        let provider = format!("--provider=inmemory --inmemory-zone={zone} --policy=sync --interval=1s");
        let kubeconfig = format!("--kubeconfig={}", std::env::var("KUBECONFIG")?);
        let arguments = [DNS, &kubeconfig].into_iter().chain(sources.split(' ')).chain(provider.split(' '));
        programs.spawn("external-dns", &Vec::from_iter(arguments), &[])?;
        // With an authorization from the first order, a renewal would need no challenge.
        let variables =
            [("PEBBLE_AUTHZREUSE", "0"), ("PEBBLE_VA_NOSLEEP", "1"), ("PEBBLE_WFE_NONCEREJECT", "0")];
        programs.spawn("pebble", &["-config=pebble.json", "-dnsserver", DNS], &variables)?;
        await_value(Result::is_ok, async || Ok(programs.root().await)).await??;
        programs.spawn("cert-manager", &["-solver-image", SOLVER_IMAGE, "-dns", DNS], &[])?;
        Ok(programs)
    }

    fn spawn(&mut self, name: &str, arguments: &[&str], variables: &[(&str, &str)]) -> Result<(), Error> {
        let log = File::create(self.folder.join(format!("{name}.log")))?;
        let mut command = Command::new(format!("{}/{name}", self.tools));
        command.args(arguments).envs(variables.iter().copied()).current_dir(&self.folder).kill_on_drop(true);
        // The hosts of challenges exist only here, so no proxy could reach them.
        command.env("NO_PROXY", "*").env("no_proxy", "*");
        self.processes.push(command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log).spawn()?);
        Ok(())
    }

    /// Returns the root of the certificates that Pebble issues. It is a new one at each start.
    pub async fn root(&self) -> Result<CertificateDer<'static>, Error> {
        let own = CertificateDer::from_pem_slice(self.pebble_certificate.as_bytes())?;
        let connector = TlsConnector::from(Arc::new(trust([own])?.with_no_client_auth()));
        let stream = TcpStream::connect((Ipv4Addr::LOCALHOST, MANAGEMENT_PORT)).await?;
        let stream = connector.connect(ServerName::try_from("localhost")?, stream).await?;
        let response = get_over(stream, "localhost", "/roots/0", &[]).await?;
        Ok(CertificateDer::from_pem_slice(response.body.as_bytes())?)
    }

    /// Ends the programs, and removes the CRDs of cert-manager. The logs stay.
    pub async fn stop(self) -> Result<(), Error> {
        drop(self.processes);
        let crds = format!("--filename={}/crds.yaml", self.tools);
        script("e2e/cluster", &["kubectl", "delete", "--wait=false", &crds]).await.map(drop)
    }
}
