//! `postern init --host`, and its manifests on a laptop.

use postern_support::client::get;
use postern_support::folder::Folder;
use postern_support::server::Server;

use super::says;
use crate::tls;

#[test]
fn manifests_for_any_hosts_pass_their_tests() {
    let folder = Folder::with("own-apps", &[]);
    let path = folder.0.display();
    let hosts = [
        "Shop.test=http://127.0.0.1:3000/",
        "shop.other.test=h2c://[::1]:3000",
        "*.shop.test=https://localhost",
        "1.test=http://my_app",
        "no=http://localhost",
        "http.test=http://localhost",
    ];
    says(&format!("init {path} --host {}", hosts.join(" --host ")), 0, "postern.tests.yaml");
    says(&format!("test -f {path} {path}/postern.tests.yaml --assume-secrets"), 0, "12 ");
    says(&format!("status -f {path} --assume-secrets"), 0, "default/shop-2");
    says(&format!("init {path} --host new.test=http://localhost"), 1, "nothing was written");
}

#[test]
fn hosts_with_one_url_share_a_service() {
    let folder = Folder::with("own-apps-shared", &[]);
    let hosts = "shop.test=https://localhost --host www.shop.test=https://localhost:443/ --host api.test=http://localhost:443";
    says(&format!("init {} --host {hosts}", folder.0.display()), 0, "postern.yaml");
    for (host, backend) in [("www.shop.test", "default/shop:443"), ("api.test", "default/api:443")] {
        says(&format!("route -f {} --assume-secrets GET https://{host}/", folder.0.display()), 0, backend);
    }
}

#[test]
fn added_hosts_give_the_files_of_a_single_run() {
    let folder = Folder::with("own-apps-added", &[]);
    let path = folder.0.display();
    let hosts = [
        "a.test=https://localhost",
        "a.other.test=h2c://[::1]:1",
        "b.test=http://localhost:443",
        "*.test=https://localhost",
    ];
    says(&format!("init {path}/once --host {}", hosts.join(" --host ")), 0, "verify: Pinned");
    for host in hosts {
        says(&format!("init {path}/steps --add --host {host}"), 0, "postern.tests.yaml");
        says(&format!("init {path}/steps --add --host {host}"), 0, "is already in");
    }
    says(&format!("init {path}/steps --host c.example=http://localhost"), 1, "with --add");
    says(
        &format!("init {path}/steps --add --host c.example=http://localhost --host b.test=http://other"),
        1,
        "b.test is already there",
    );
    for name in ["postern.yaml", "postern.tests.yaml"] {
        let read =
            |run: &str| std::fs::read_to_string(folder.0.join(run).join(name)).expect("it was written");
        assert_eq!(read("steps"), read("once"));
    }
}

#[test]
fn adding_a_host_keeps_every_line_and_takes_no_name_of_another_file() {
    let edited = "# Mine
kind: ConfigMap
apiVersion: v1
metadata: { name: notes }
data:
  text: |
    listeners:
    - no list
---
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata:
  name: web
spec:
  listeners: # sorted

  # Plain
  - name: http
    port: 80

    protocol: HTTP
    # hostname: old.test
  # The class
  gatewayClassName: postern # last";
    let other = "{apiVersion: v1, kind: Service, metadata: {name: blog}, spec: {ports: [{port: 1}]}}";
    for text in [edited.to_owned(), format!("\u{feff}{}", edited.replace('\n', "\r\n"))] {
        let folder = Folder::with("own-apps-edited", &[("postern.yaml", &text), ("other.yaml", other)]);
        let path = folder.0.display();
        says(&format!("init {path} --add --host blog.test=http://127.0.0.1:1"), 0, "added no tests");
        says(&format!("route -f {path} --assume-secrets https://blog.test/"), 0, "default/blog-2:1");
        let after = std::fs::read_to_string(folder.0.join("postern.yaml")).expect("it is there");
        let (start, end) = text.split_at(text.find("  # The class").expect("it has the comment"));
        assert!(after.starts_with(start) && after.contains(end), "{after}");
        assert_eq!(after.lines().count() == after.matches("\r\n").count(), text.contains('\r'));
    }
}

#[test]
fn file_that_cannot_take_a_host_stays_as_it_is() {
    let gateway = "kind: Gateway\nmetadata: {name: web}\nspec:\n  listeners:";
    for (text, why) in [
        ("a: [".to_owned(), "not valid YAML"),
        (String::new(), "no Gateway `web`"),
        (gateway.replace("web", "web, namespace: shop"), "no Gateway `web`"),
        (format!("{gateway} [{{name: http}}]"), "not a plain list"),
        (format!("{gateway}{}", "\n  - {name: http}".repeat(64)), "room for 64"),
        (
            format!("{gateway}\n  - {{name: all, protocol: HTTPS, hostname: '*.test'}}"),
            "already serves a.test",
        ),
        (format!("{gateway}\n  - {{name: all, protocol: HTTPS}}"), "already serves a.test"),
    ] {
        let folder = Folder::with("own-apps-refused", &[("postern.yaml", &text)]);
        says(&format!("init {} --add --host a.test=http://localhost", folder.0.display()), 1, why);
        assert_eq!(std::fs::read_to_string(folder.0.join("postern.yaml")).ok(), Some(text));
    }
}

#[test]
fn invalid_hosts_and_secrets_are_usage_errors() {
    for (line, expected) in [
        ("init --host shop.test", "use HOST=URL"),
        ("init --host https://shop.test=http://localhost", "without a scheme"),
        ("init --host shop.test=localhost:3000", "must start with http://"),
        ("init --host shop.test=http://localhost/app", "only a host and a port"),
        ("init --host shop.test=https://127.0.0.1", "needs the DNS name"),
        ("init --host shop.test=https://127.0.0.1:8443", "verify: Pinned"),
        ("init --add", "--host"),
        ("init --host a=http://localhost --host A=http://localhost", "given twice"),
        ("status -f shop.yaml --secret shop/web=shop.yaml", "use NAMESPACE/NAME:KEY=FILE"),
        ("status -f shop.yaml --secret shop/web:auth=missing", "cannot read `missing`"),
        ("serve -f shop.yaml --assume-secrets", "cannot be served"),
    ] {
        says(line, 2, expected);
    }
}

#[test]
fn conversions_do_not_offer_secrets_from_files() {
    for command in ["from-ingress", "from-envoy-gateway"] {
        assert!(!says(&format!("{command} --help"), 0, "--var-file").contains("--secret "));
    }
}

#[test]
fn redirects_have_the_bound_port_and_certificates_the_hosts_of_routes() {
    let folder = Folder::with("own-apps-laptop", &[]);
    says(&format!("init {} --host shop.test=http://127.0.0.1", folder.0.display()), 0, "wrote");
    let text = std::fs::read_to_string(folder.0.join("postern.yaml")).expect("it was written");
    let text = text.replace("hostname:", "#").replace("annotations:", "#");
    folder.write("postern.yaml", text.replace("  rules:", "  hostnames: [shop.test]\n  rules:"));
    let mut server = Server::start_in(&folder.0, "-f . --dev --bind 80=0 --bind 443=0".split(' '));
    let (http, https) = (server.listener("web http"), server.listener("web shop"));
    let location = |host: &str| get(http, host, "/a?b", &[]).header("location").to_owned();
    assert_eq!(
        location(&format!("shop.test:{}", http.port())),
        format!("https://shop.test:{}/a?b", https.port())
    );
    assert_eq!(location("shop.test"), "https://shop.test/a?b", "a proxy in front has the usual ports");
    let (peer, _) = tls::get(https, "shop.test", "/", None).expect("a handshake");
    tls::get(https, "shop.test", "/", Some(&peer.certificate)).expect("the certificate covers the host");
}

#[test]
fn secrets_are_named_for_each_host_and_typos_are_reported() {
    let folder = Folder::with("own-apps-secrets", &[("entry", "text")]);
    let path = folder.0.display();
    let init = format!("init {path} --host a.test=http://127.0.0.1 --host b.test=http://127.0.0.1");
    assert!(says(&init, 0, "--secret default/a.test:tls.crt=").contains("--secret default/b.test:tls.key="));
    says(&format!("lint -f {path} --assume-secrets"), 0, "is only assumed to exist");
    let line = "-f . --bind 80=0 --bind 443=0 --secret default/a.test:tls.crt=entry --secret default/b.tset:tls.crt=entry";
    Server::start_in(&folder.0, line.split(' ')).says("nothing uses default/b.tset");
}
