//! What thousands of annotated TLS hosts cost the operator and `serve`, compared with the same Ingresses without annotations.
//!
//! `cargo t --test external ingress_scale -- --ignored --nocapture --test-threads 1`. `SCALE_HOSTS` sets their number,
//! `SCALE_PROGRAM` names another build of `postern`, and `SCALE_FLAG` replaces `--ingress-drop-in`. With `SCALE_DISTINCT`, each
//! Ingress also has a body limit of its own, so that no two share a conversion.

use std::error::Error;
use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};
use std::{env, fs};

use postern_controller_support::Cluster;
use postern_controller_support::process::{Process, serve};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;

type Outcome<T> = Result<T, Box<dyn Error>>;

/// The Ingresses of each namespace, which is one file for `serve`.
const TEAM: usize = 40;
/// The Ingresses take turns with these. One of each is edited.
const ANNOTATIONS: [&[(&str, &str)]; 8] = [
    &[("proxy-body-size", "50m")],
    &[("proxy-read-timeout", "600"), ("proxy-send-timeout", "600")],
    &[("whitelist-source-range", "10.0.0.0/8")],
    &[("enable-cors", "true")],
    &[("rewrite-target", "/app")],
    &[("limit-rps", "100")],
    &[("backend-protocol", "HTTPS")],
    &[("force-ssl-redirect", "true")],
];
const CALM: Duration = Duration::from_millis(500);
const PATIENCE: Duration = Duration::from_secs(900);

/// The CPU time of a start, and the mean of an edit.
struct Cost {
    start: Duration,
    edit: Duration,
}

/// The Ingresses of one run, each with a Service, an EndpointSlice and a certificate of its own.
struct World {
    program: PathBuf,
    is_annotated: bool,
    /// Certificates and keys.
    pairs: Vec<(String, String)>,
}

#[tokio::test]
#[ignore = "a benchmark of several minutes"]
async fn operator() -> Outcome<()> {
    compare("operator", World::run_operator).await
}

#[tokio::test]
#[ignore = "a benchmark of several minutes"]
async fn standalone() -> Outcome<()> {
    compare("serve", World::run_serve).await
}

async fn compare(name: &str, run: impl AsyncFn(&World) -> Outcome<Cost>) -> Outcome<()> {
    let hosts: usize = env::var("SCALE_HOSTS").map_or(Ok(4000), |text| text.parse())?;
    let program = env::var_os("SCALE_PROGRAM").map_or_else(postern_support::run::program, PathBuf::from);
    let mut world = World { program, is_annotated: false, pairs: Vec::new() };
    for index in 0..hosts.next_multiple_of(TEAM) {
        let key = postern_common::new_key_pair()?;
        let cert = rcgen::CertificateParams::new([format!("app-{index}.example.test")])?.self_signed(&key)?;
        world.pairs.push((cert.pem(), key.serialize_pem()));
    }
    let plain = run(&world).await?;
    world.is_annotated = true;
    let Cost { start, edit } = run(&world).await?;
    let (times, percent) = (start.div_duration_f64(plain.start), 100.0 * edit.div_duration_f64(start));
    writeln!(
        std::io::stdout(),
        "{name}, {hosts} hosts: plain start {:.2?}, edit {:.1?}; annotated start {start:.2?} ({times:.2} times), edit {edit:.1?} ({percent:.1} %)",
        plain.start,
        plain.edit
    )?;
    assert!(times <= 2.0 && percent <= 5.0, "the goals are 2 times and 5 %");
    Ok(())
}

impl World {
    fn flags(&self) -> Vec<String> {
        let switch = env::var("SCALE_FLAG").unwrap_or_else(|_| "--ingress-drop-in".into());
        Vec::from_iter(self.is_annotated.then_some(switch))
    }

    /// The start lasts until all Ingresses have their address.
    async fn run_operator(&self) -> Outcome<Cost> {
        let cluster = Cluster::default();
        let teams = (0..self.pairs.len()).flat_map(|index| self.objects(index, false));
        infrastructure().into_iter().chain(teams).for_each(|object| cluster.put_object(object));
        cluster.compact();
        let (server, began) = (serve(cluster.clone()).await?, Instant::now());
        let mut operator = Process::operator(&self.program, &server, &self.flags())?;
        let has_address = |ingress: &Value| ingress["status"]["loadBalancer"]["ingress"][0].is_object();
        while !cluster.all("ingresses").iter().all(has_address) {
            assert!(began.elapsed() < PATIENCE, "not all Ingresses get an address");
            operator.settle(4 * CALM).await?;
            cluster.run_controllers();
        }
        operator.settle(4 * CALM).await?;
        let start = operator.time()?;
        for index in 0..ANNOTATIONS.len() {
            let [ingress, ..] = self.objects(index, true);
            cluster.put_object(ingress);
            operator.settle(CALM).await?;
        }
        Ok(Cost { start, edit: (operator.time()? - start) / ANNOTATIONS.len() as u32 })
    }

    async fn run_serve(&self) -> Outcome<Cost> {
        let folder = env::temp_dir().join(format!("postern-scale-{}", std::process::id()));
        fs::create_dir_all(&folder)?;
        let cost = self.serve_folder(&folder).await;
        fs::remove_dir_all(&folder)?;
        cost
    }

    async fn serve_folder(&self, folder: &Path) -> Outcome<Cost> {
        let write_team = |team: usize, edited: usize| {
            let objects =
                (team * TEAM..(team + 1) * TEAM).flat_map(|index| self.objects(index, index < edited));
            fs::write(folder.join(format!("team-{team}.yaml")), yaml(objects))
        };
        fs::write(folder.join("gateway.yaml"), yaml(infrastructure()))?;
        (0..self.pairs.len() / TEAM).try_for_each(|team| write_team(team, 0))?;
        let address = std::net::TcpListener::bind("127.0.0.1:0")?.local_addr()?.to_string();
        let mut command = Command::new(&self.program);
        command
            .args(["serve", "--ingress", "--bind=443=127.0.0.1:0"])
            .arg(format!("--bind=80={address}"))
            .args(self.flags());
        let mut server =
            Process::start(command.arg("-f").arg(folder).stdout(Stdio::null()).stderr(Stdio::null()))?;
        await_host(&mut server, &address, &format!("app-{}.example.test", self.pairs.len() - 1)).await?;
        let start = server.time()?;
        for index in 0..ANNOTATIONS.len() {
            write_team(0, index + 1)?;
            await_host(&mut server, &address, &format!("new-{index}.example.test")).await?;
        }
        Ok(Cost { start, edit: (server.time()? - start) / ANNOTATIONS.len() as u32 })
    }

    /// Returns an Ingress with what it refers to. An edit adds a host. No endpoint is ready, so that no request is forwarded.
    fn objects(&self, index: usize, is_edited: bool) -> [Value; 4] {
        let (name, namespace) = (format!("app-{index}"), format!("team-{}", index / TEAM));
        let limit = env::var_os("SCALE_DISTINCT").map(|_| format!("{}k", index + 1));
        let own = limit.as_deref().map(|size| ("proxy-body-size", size));
        let annotations =
            ANNOTATIONS[index % ANNOTATIONS.len()].iter().chain(&own).filter(|_| self.is_annotated);
        let annotations = Value::from_iter(
            annotations.map(|(key, value)| (format!("nginx.ingress.kubernetes.io/{key}"), *value)),
        );
        let host = format!("{name}.example.test");
        let paths = json!([{ "path": "/", "pathType": "Prefix", "backend": { "service": { "name": name, "port": { "number": 80 } } } }]);
        let hosts = [host.clone()].into_iter().chain(is_edited.then(|| format!("new-{index}.example.test")));
        let rules = Vec::from_iter(hosts.map(|host| json!({ "host": host, "http": { "paths": paths } })));
        let (chain, key) = &self.pairs[index];
        let data = |text: &String| k8s_openapi::ByteString(text.clone().into_bytes());
        [
            json!({ "apiVersion": "networking.k8s.io/v1", "kind": "Ingress",
                "metadata": { "name": name, "namespace": namespace, "annotations": annotations },
                "spec": { "ingressClassName": "nginx", "tls": [{ "hosts": [host], "secretName": name }], "rules": rules } }),
            json!({ "apiVersion": "v1", "kind": "Service", "metadata": { "name": name, "namespace": namespace },
                "spec": { "ports": [{ "port": 80 }] } }),
            json!({ "apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4", "ports": [{ "port": 8080 }],
                "metadata": { "name": name, "namespace": namespace, "labels": { "kubernetes.io/service-name": name } },
                "endpoints": [{ "addresses": ["127.0.0.1"], "conditions": { "ready": false, "serving": false } }] }),
            json!({ "apiVersion": "v1", "kind": "Secret", "type": "kubernetes.io/tls", "metadata": { "name": name, "namespace": namespace },
                "data": { "tls.crt": data(chain), "tls.key": data(key) } }),
        ]
    }
}

fn infrastructure() -> [Value; 3] {
    let all = json!({ "namespaces": { "from": "All" } });
    [
        json!({ "apiVersion": "gateway.networking.k8s.io/v1", "kind": "GatewayClass", "metadata": { "name": "postern" },
            "spec": { "controllerName": "postern.dev/gateway-controller" } }),
        json!({ "apiVersion": "gateway.networking.k8s.io/v1", "kind": "Gateway", "metadata": { "name": "web", "namespace": "team-0" },
            "spec": { "gatewayClassName": "postern", "listeners": [
                { "name": "http", "port": 80, "protocol": "HTTP", "allowedRoutes": all },
                { "name": "https", "port": 443, "protocol": "HTTPS", "allowedRoutes": all,
                    "tls": { "certificateRefs": [{ "name": "app-0" }] } }] } }),
        json!({ "apiVersion": "networking.k8s.io/v1", "kind": "IngressClass", "metadata": { "name": "nginx" },
            "spec": { "controller": "postern.dev/ingress-controller", "parameters": { "apiGroup": "gateway.networking.k8s.io",
                "kind": "Gateway", "name": "web", "namespace": "team-0", "scope": "Namespace" } } }),
    ]
}

fn yaml(objects: impl IntoIterator<Item = Value>) -> String {
    let mut text = String::new();
    for object in objects {
        text += "---\n";
        text.extend(
            object.as_object().into_iter().flatten().map(|(field, value)| format!("{field}: {value}\n")),
        );
    }
    text
}

/// Waits until `serve` has a route for a host, and has then become idle.
async fn await_host(server: &mut Process, address: &str, host: &str) -> Outcome<()> {
    let began = Instant::now();
    while began.elapsed() < PATIENCE {
        server.settle(CALM).await?;
        let Ok(mut stream) = TcpStream::connect(address).await else { continue };
        stream.write_all(format!("GET / HTTP/1.1\r\nhost: {host}\r\n\r\n").as_bytes()).await?;
        let mut line = [0; 12];
        stream.read_exact(&mut line).await?;
        assert!(!line.ends_with(b"500"), "{host} is not converted");
        if !line.ends_with(b"404") {
            return server.settle(CALM).await;
        }
    }
    Err(format!("{host} is not served").into())
}
