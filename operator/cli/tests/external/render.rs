//! `--render` with the real Helm and Kustomize. All charts are local.

use std::fs::{self, Permissions};
use std::os::unix::fs::PermissionsExt;
use std::process::Command;
use std::sync::LazyLock;

use postern_support::folder::Folder;
use postern_support::run::postern;
use postern_support::transcript::{finish, transcript, words};

const GATEWAY: &str = "\
apiVersion: gateway.networking.k8s.io/v1
kind: Gateway
metadata: {name: web, namespace: shop}
spec: {gatewayClassName: postern, listeners: [{name: http, port: 80, protocol: HTTP}]}
";
const TEMPLATE: &str = "\
{{- if .Capabilities.APIVersions.Has \"gateway.networking.k8s.io/v1/HTTPRoute\" }}
apiVersion: gateway.networking.k8s.io/v1
kind: HTTPRoute
metadata: {name: {{ .Release.Name }}}
spec:
  parentRefs: {{ toJson .Values.parentRefs }}
  hostnames: [{{ required \"no host\" .Values.host }}.{{ .Values.domain }}]
  rules: [{backendRefs: [{name: app, port: 80}]}]
{{- end }}
";
const RELEASE: &str = "\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: orders}
spec:
  chart: {spec: {chart: ./charts/app, sourceRef: {kind: GitRepository, name: own}}}
  valuesFrom: [{kind: ConfigMap, name: values}, {kind: ConfigMap, name: none, optional: true}, {kind: Secret, name: keys}]
  values: {host: '${APP}', parentRefs: [{name: web, sectionName: patched}]}
  postRenderers:
  - kustomize: {patches: [{target: {kind: HTTPRoute}, patch: '[{\"op\": \"add\", \"path\": \"/spec/hostnames/-\", \"value\": \"post.test\"}]'}]}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: values}, data: {values.yaml: '{host: lost, domain: map.test}'}}
";
const FLUX: &str = "\
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: own}
spec: {path: ./cluster, commonMetadata: {labels: {team: shop}}}
---
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
metadata: {name: apps}
spec: {path: ./apps, targetNamespace: shop, components: [../login], postBuild: {substitute: {APP: orders}}}
";
const PATCHED: &str = "\
resources: [gateway.yaml, release.yaml]
patches:
- target: {kind: Gateway}
  patch: '- {op: add, path: /spec/listeners/-, value: {name: patched, port: 81, protocol: HTTP}}'
";
const GUARD: &str = "\
apiVersion: gateway.envoyproxy.io/v1alpha1
kind: SecurityPolicy
metadata: {name: login}
spec: {targetRefs: [{kind: HTTPRoute, name: '${APP}'}], basicAuth: {users: {name: staff}}}
";

/// `PATH` with the downloads of the programs that it lacks.
pub static PATH: LazyLock<String> = LazyLock::new(|| {
    let mut path = std::env::var("PATH").expect("a PATH");
    for (program, package) in [("helm", "helm"), ("kubectl", "kubernetes")] {
        if !std::env::split_paths(&path).any(|folder| folder.join(program).exists()) {
            let found = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../../e2e/prebuilt"))
                .arg(package)
                .output();
            path =
                format!("{path}:{}", String::from_utf8_lossy(&found.expect("the script runs").stdout).trim());
        }
    }
    path
});

fn repository(name: &str) -> Folder {
    let files = [
        ("apps/gateway.yaml", GATEWAY),
        ("charts/app/Chart.yaml", "apiVersion: v2\nname: app\nversion: 1.0.0\n"),
        ("charts/app/values.yaml", "domain: default.test\nparentRefs: [{name: web}]\n"),
        ("charts/app/templates/route.yaml", TEMPLATE),
    ];
    Folder::with(&format!("render-{name}"), &files)
}

#[track_caller]
pub fn expect(folder: &Folder, line: &str, code: u8, parts: &[&str]) -> String {
    let mut command = postern();
    command.current_dir(&folder.0).env("PATH", &*PATH).args(words(line));
    let seen = transcript(line, &finish(command, ""));
    assert!(seen.contains(&format!("\nexit code: {code}\n")), "expected exit code {code}:\n{seen}");
    parts.iter().for_each(|part| assert!(seen.contains(part), "expected `{part}`:\n{seen}"));
    seen
}

#[test]
fn flux_repository_gets_its_patches_components_and_charts() {
    let folder = repository("flux");
    folder.write("cluster/flux.yaml", FLUX);
    folder.write("apps/kustomization.yaml", PATCHED);
    folder.write("apps/release.yaml", RELEASE);
    folder.write(
        "login/kustomization.yaml",
        "apiVersion: kustomize.config.k8s.io/v1alpha1\nkind: Component\nresources: [guard.yaml]\n",
    );
    folder.write("login/guard.yaml", GUARD);
    expect(&folder, "lint -f .", 1, &["the input lacks HTTPRoute shop/orders"]);
    expect(
        &folder,
        "lint -f . --render --root cluster",
        1,
        &["HTTPRoute shop/orders: status: Accepted is False (ForeignGuard)"],
    );
    let seen = expect(&folder, "table -f . --render", 0, &["orders.map.test", "post.test"]);
    assert!(["Helm values", "Helm template", "replaces"].iter().all(|part| !seen.contains(part)), "{seen}");
    expect(&folder, "status -f apps -k apps", 0, &["patched"]);
}

#[test]
fn argo_applications_get_their_values_in_order_and_fail_alone() {
    let folder = repository("argo");
    let spec = |helm: &str| {
        format!("spec: {{destination: {{namespace: shop}}, source: {{path: charts/app, helm: {{{helm}}}}}}}")
    };
    let application = |name: &str, helm: &str| {
        format!(
            "---\napiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: {name}}}\n{}\n",
            spec(helm)
        )
    };
    let set = format!(
        "---\napiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {{name: all}}\nspec:\n  \
         generators: [{{list: {{elements: [{{app: listed}}]}}}}]\n  template:\n    metadata: {{name: '{{{{ .app }}}}'}}\n    {}\n",
        spec("values: 'host: {{app}}'")
    );
    let helm =
        "valueFiles: [$own/prod.yaml], valuesObject: {host: lost}, parameters: [{name: host, value: set}]";
    folder.write("prod.yaml", "host: lost\ndomain: file.test\n");
    folder.write("argo.yaml", application("orders", helm) + &set + &application("broken", ""));
    let parts =
        ["set.file.test", "listed.default.test", "cannot render `./argo.yaml (release broken)`", "no host"];
    expect(&folder, "table -f . --render", 3, &parts);
}

/// Helm is a script here, since older releases of Kustomize refuse Helm 4.
#[test]
fn name_in_a_kustomization_is_no_option_of_helm() {
    let folder = repository("option");
    folder.write("bin/helm", format!("#!/bin/sh\n[ $1 = version ] && echo v3.19.0 || echo '{GATEWAY}'\n"));
    fs::set_permissions(folder.0.join("bin/helm"), Permissions::from_mode(0o700)).expect("it exists");
    for (name, part) in [("orders", "shop/web"), ("--post-renderer=cat", "for an option")] {
        let charts = format!(
            "helmGlobals: {{chartHome: ../charts}}\nhelmCharts: [{{name: app, releaseName: '{name}'}}]\n"
        );
        folder.write("own/kustomization.yaml", charts);
        let (mut command, line) = (postern(), "status -f own --render");
        command
            .current_dir(&folder.0)
            .env("PATH", format!("{}/bin:{}", folder.0.display(), *PATH))
            .args(words(line));
        let seen = transcript(line, &finish(command, ""));
        assert!(seen.contains(part), "{seen}");
    }
}

#[test]
fn a_chart_gets_the_values_of_its_deployer_or_the_verdict_is_undecided() {
    let folder = repository("values");
    let guard = "{{- if and .Values.office (.Capabilities.APIVersions.Has \"postern.dev/v1alpha1\") }}\n\
                 apiVersion: postern.dev/v1alpha1\nkind: AccessPolicy\nmetadata: {name: office}\n\
                 spec: {targetSelectors: [{kind: HTTPRoute}], addresses: {allow: [10.0.0.1]}}\n{{- end }}\n";
    folder.write("charts/app/templates/guard.yaml", guard);
    folder.write(
        "charts/app/values.yaml",
        "{host: app, domain: test, office: true, parentRefs: [{name: web}]}",
    );
    folder.write("charts/app/live.yaml", "{host: live, domain: test, parentRefs: [{name: web}]}");
    folder.write("charts/app/open.yaml", "office: false");
    folder.write("proof.yaml", "- {every: {}, expect: {protection: restricted}}");
    let flux = |chart: &str, spec: &str| {
        format!(
            "{{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {{name: app, namespace: shop}}, \
             spec: {{chart: {{spec: {{chart: ./charts/app, {chart}}}}}, {spec}}}}}"
        )
    };
    let argo = |office: bool, helm: &str, more: &str| {
        format!(
            "{{apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet, metadata: {{name: all}}, spec: {{{more} \
             generators: [{{list: {{elements: [{{office: {office}}}]}}}}], \
             template: {{metadata: {{name: app}}, spec: {{destination: {{namespace: shop}}, source: {{path: charts/app, helm: {{{helm}}}}}}}}}}}}}"
        )
    };
    let secret = "\n---\n{apiVersion: v1, kind: Secret, metadata: {name: keys, namespace: shop}, stringData: {values.yaml: 'office: false'}}";
    let parameter = "parameters: [{name: office, value: '{{office}}'}]";
    for (deployer, code, part) in [
        (
            flux("valuesFiles: [charts/app/values.yaml, charts/app/live.yaml]", ""),
            0,
            "rests on AccessPolicy shop/office",
        ),
        (flux("valuesFiles: [charts/app/live.yaml]", ""), 3, "`valuesFiles` replaces the values.yaml"),
        (
            flux("", "valuesFrom: [{kind: Secret, name: keys}]") + secret,
            1,
            "names Secret keys, whose values are not read",
        ),
        (argo(true, parameter, ""), 0, "rests on"),
        (argo(false, parameter, ""), 1, "a request without it"),
        (argo(true, "valueFiles: [open.yaml, values.yaml]", ""), 0, "rests on"),
        (argo(true, "", "templatePatch: 'spec: {}',"), 1, "`spec.templatePatch` of ApplicationSet all"),
        (argo(true, &parameter.replace("office}", "office | not}"), ""), 1, "is undecided"),
    ] {
        folder.write("deploy.yaml", deployer);
        expect(&folder, "test -f . proof.yaml --render --assume service/shop/app", code, &[part]);
    }
}

#[test]
fn a_guard_that_a_chart_makes_a_hook_proves_nothing() {
    let folder = repository("hook");
    let application = "{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: app}, \
                       spec: {destination: {namespace: shop}, source: {path: charts/app, helm: {values: 'host: app'}}}}";
    folder.write("deploy.yaml", application);
    folder.write("proof.yaml", "- {every: {}, expect: {protection: restricted}}");
    for (annotation, code, part) in [
        ("helm.sh/resource-policy: keep", 0, "rests on"),
        ("helm.sh/hook: pre-delete", 1, "may leave out AccessPolicy shop/office"),
        ("argocd.argoproj.io/hook: Skip", 1, "may leave out AccessPolicy shop/office"),
    ] {
        let guard = format!(
            "apiVersion: postern.dev/v1alpha1\nkind: AccessPolicy\nmetadata: {{name: office, annotations: {{{annotation}}}}}\n\
             spec: {{targetSelectors: [{{kind: HTTPRoute}}], addresses: {{allow: [10.0.0.1]}}}}\n"
        );
        folder.write("charts/app/templates/guard.yaml", guard);
        expect(&folder, "test -f . proof.yaml --render --assume service/shop/app", code, &[part]);
    }
}
