//! Repositories as they are: other files, kustomizations, variables, encodings, limits, and input with nothing to examine.

mod assumed;
mod deployers;
mod examined;
mod files;
mod layout;
mod limits;
mod lost_ingresses;
mod supplied;
mod undecided;
mod unseen;

use postern_support::folder::Folder;
use postern_support::run::postern;
use postern_support::transcript::{finish, transcript, words};

const GATEWAY: &str = "\
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web}
spec:
  gatewayClassName: other
  listeners:
  - {name: http, port: 80, protocol: HTTP, allowedRoutes: {namespaces: {from: All}}}
";

const ROUTE: &str = "\
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: app}
spec:
  parentRefs: [{name: web}]
  hostnames:
  - app.test
  rules:
  - backendRefs: [{name: app, port: 80}]
";

const SERVICE: &str = "apiVersion: v1\nkind: Service\nmetadata: {name: app}\nspec: {ports: [{port: 80}]}\n";

const OTHER_CLASS: &str = "\
apiVersion: gateway.networking.k8s.io/v1
kind: GatewayClass
metadata: {name: other}
spec:
  controllerName: example.com/other
  parametersRef: {group: example.com, kind: Proxy, name: settings, namespace: default}
";

/// Returns a folder with a Gateway, its route and their Service in `app.yaml`, and these files.
fn app(name: &str, files: &[(&str, &str)]) -> Folder {
    let folder = Folder::with(&format!("repository-{name}"), files);
    folder.write("app.yaml", [GATEWAY, ROUTE, SERVICE].join("---\n"));
    folder
}

/// Returns the transcript of a command line in a folder, in which `bin` has the only programs.
fn seen(folder: &Folder, line: &str) -> String {
    let mut command = postern();
    command.current_dir(&folder.0).env("PATH", folder.0.join("bin")).args(words(line));
    transcript(line, &finish(command, ""))
}

/// Asserts the exit code of a command line and parts of its transcript, which it returns.
#[track_caller]
fn expect(folder: &Folder, line: &str, code: u8, parts: &[&str]) -> String {
    let seen = seen(folder, line);
    assert!(seen.contains(&format!("\nexit code: {code}\n")), "expected exit code {code}:\n{seen}");
    parts.iter().for_each(|part| assert!(seen.contains(part), "expected `{part}`:\n{seen}"));
    seen
}
