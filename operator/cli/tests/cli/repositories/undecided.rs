//! What was not read leaves a verdict undecided, but only if it can reach the objects in question.

use postern_support::folder::Folder;

use super::{GATEWAY, ROUTE, SERVICE, expect};

pub(super) const POLICY: &str = "\
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: office}
spec: {targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: app}], addresses: {allow: [10.0.0.1]}}
";
const RELEASE: &str = "\
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: orders}
spec: {values: {image: {tag: one}, route: {parentRefs: [{name: web}], hostnames: [orders.test]}}}
";
const LISTED: &str = "apiVersion: kustomize.config.k8s.io/v1beta1\nkind: Kustomization\nresources: [app.yaml, blog.yaml, policy.yaml]\n";
const AUDIT: &str =
    "patches: [{target: {name: office}, patch: '[{op: add, path: /spec/mode, value: Audit}]'}]";

/// Returns a folder with the equal versions `old` and `new`, which have a restricted application, an open blog and these files.
pub(super) fn versions(name: &str, files: &[(&str, &str)]) -> Folder {
    let tests = [
        ("proof.yaml", "- {every: {backend: default/app}, expect: {protection: restricted}}"),
        ("request.yaml", "- {request: 'GET http://app.test/', expect: {protection: restricted}}"),
        (
            "access.log",
            "10.0.0.1 - - [02/Jan/2026:10:00:00 +0000] \"GET http://app.test/ HTTP/1.1\" 200 2 \"-\" \"curl\"\n",
        ),
    ];
    let folder = Folder::with(&format!("undecided-{name}"), &tests);
    let (app, blog) =
        ([GATEWAY, ROUTE, SERVICE].join("---\n"), [ROUTE, SERVICE].join("---\n").replace("app", "blog"));
    for (file, text) in
        [("app.yaml", &*app), ("blog.yaml", &*blog), ("policy.yaml", POLICY)].iter().chain(files)
    {
        folder.write(&format!("old/{file}"), text);
        folder.write(&format!("new/{file}"), text);
    }
    folder
}

/// Asserts the exit code of `diff` for one edit, and that standard output agrees with it.
#[track_caller]
pub(super) fn edit(folder: &Folder, file: &str, [from, to]: [&str; 2], code: u8) {
    let text = std::fs::read_to_string(folder.0.join("old").join(file)).expect(file);
    assert!(text.contains(from), "{file} lacks `{from}`");
    folder.write(&format!("new/{file}"), text.replace(from, to));
    let seen = expect(folder, "diff old new", code, &[]);
    let (stdout, _) = seen.split_once("----- stderr").expect("a transcript");
    assert_eq!(
        [stdout.contains("undecided: "), stdout.contains("no request changes")],
        [code == 3, code == 0],
        "{seen}"
    );
    folder.write(&format!("new/{file}"), text);
}

#[test]
fn all_commands_name_a_patch_and_the_flag() {
    let folder = versions("commands", &[("kustomization.yaml", LISTED)]);
    let lines = [
        ("diff old new", 3),
        ("diff old new --markdown", 3),
        ("diff old new -o json", 3),
        ("lint -f new", 3),
        ("lint -f new --open", 3),
        ("lint -f new -o github", 3),
        ("replay access.log -f new --against old", 3),
        ("replay access.log -f old --against new", 3),
        ("test -f new proof.yaml", 1),
        ("test -f new request.yaml", 1),
    ];
    let cause = "`patches` in `new/kustomization.yaml` is not applied, and can change AccessPolicy default/office: add --render";
    for (line, code) in lines {
        folder.write(
            "new/kustomization.yaml",
            [LISTED, &AUDIT.replace("name: office", "kind: Deployment")].concat(),
        );
        expect(&folder, line, 0, &[]);
        folder.write("new/kustomization.yaml", [LISTED, AUDIT].concat());
        let seen = expect(&folder, line, code, &[cause]);
        assert_eq!(seen.find(cause) > seen.find("----- stderr"), line.ends_with("json"), "{seen}");
        assert!(!seen.contains("no request changes") && !seen.contains("nothing found"), "{seen}");
    }
}

#[test]
fn an_unchanged_patch_matters_only_to_edits_that_it_touches() {
    let folder = versions("patch", &[("kustomization.yaml", &[LISTED, AUDIT].concat())]);
    edit(&folder, "kustomization.yaml", ["op: add, path: /spec/mode", "path: /spec/mode,  op: add"], 0);
    edit(&folder, "kustomization.yaml", ["Audit", "Enforce"], 3);
    edit(&folder, "kustomization.yaml", [AUDIT, ""], 3);
    edit(&folder, "blog.yaml", ["blog.test", "news.test"], 1);
    edit(&folder, "app.yaml", ["app.test", "shop.test"], 3);
}

#[test]
fn a_patch_of_rules_stays_within_the_hosts_of_its_route() {
    for (path, code) in [("rules/0", 0), ("hostnames", 1)] {
        let patch = format!(
            "patches: [{{target: {{kind: HTTPRoute, name: blog}}, patch: '[{{op: remove, path: /spec/{path}}}]'}}]"
        );
        let folder = versions("hosts", &[("kustomization.yaml", &[LISTED, &patch].concat())]);
        expect(&folder, "test -f new request.yaml", code, &[]);
        expect(&folder, "test -f new proof.yaml", 1, &["undecided"]);
    }
}

#[test]
fn a_policy_that_is_no_longer_listed_does_not_count_as_written() {
    let folder = versions("unlisted", &[("kustomization.yaml", LISTED)]);
    edit(&folder, "kustomization.yaml", [", policy.yaml", ""], 3);
    folder.write("new/kustomization.yaml", LISTED.replace(", policy.yaml", ""));
    expect(&folder, "test -f new proof.yaml", 1, &["undecided"]);
    expect(&folder, "test -f new request.yaml", 1, &["add --root"]);
}

#[test]
fn settings_of_flux_and_argo_count_like_those_of_a_kustomization() {
    let flux = "{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: all}, spec: {path: guards, images: []}}";
    let argo = "{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {name: all}, \
                spec: {destination: {}, source: {path: guards, kustomize: {images: []}}}}";
    for deployer in [flux, &flux.replace("guards", "./"), argo] {
        let folder = versions(
            "deployer",
            &[("all.yaml", deployer), ("policy.yaml", ""), ("guards/policy.yaml", POLICY)],
        );
        edit(&folder, "all.yaml", ["[]", "[app]"], 0);
        edit(&folder, "all.yaml", ["images: []", AUDIT], 3);
    }
}

#[test]
fn a_chart_matters_if_it_changes_or_an_edit_can_concern_its_routes() {
    let plain = RELEASE.replace("route: {parentRefs: [{name: web}],", "database: {");
    let guard = POLICY.replace("office", "staff").replace("name: app", "name: made-by-chart");
    let folder =
        versions("chart", &[("release.yaml", RELEASE), ("plain.yaml", &plain), ("guard.yaml", &guard)]);
    edit(&folder, "release.yaml", ["tag: one", "tag: two"], 0);
    edit(&folder, "release.yaml", ["orders.test", "other.test"], 3);
    edit(&folder, "plain.yaml", ["orders.test", "other.test"], 0);
    edit(&folder, "plain.yaml", ["database: {", "gateway: {name: web,"], 3);
    edit(&folder, "blog.yaml", ["blog.test", "news.test"], 1);
    edit(&folder, "blog.yaml", ["blog.test", "orders.test"], 3);
    edit(&folder, "app.yaml", ["from: All", "from: Same"], 3);
    edit(&folder, "guard.yaml", [&guard, ""], 3);
    expect(&folder, "test -f new request.yaml", 0, &[]);
    expect(&folder, "test -f new proof.yaml", 1, &["undecided", "--render"]);
    expect(&folder, "test -f new proof.yaml --exclude release.yaml", 0, &[]);
}

#[test]
fn a_release_includes_the_values_that_it_takes_from_elsewhere() {
    let values = "route: {parentRefs: [{name: web}]}";
    let flux = "{apiVersion: helm.toolkit.fluxcd.io/v2, kind: HelmRelease, metadata: {name: one}, \
                spec: {valuesFrom: [{kind: ConfigMap, name: values}]}}";
    let map = format!(
        "{{apiVersion: v1, kind: ConfigMap, metadata: {{name: values}}, data: {{values.yaml: '{values}'}}}}"
    );
    let generating =
        LISTED.replace(']', ", release.yaml]\nconfigMapGenerator: [{name: values, files: [values.yaml]}]");
    let template = ROUTE.replace("app.test", "{{ .Values.host }}");
    for (release, files, code) in [
        (flux.into(), vec![("map.yaml", &*map)], 3),
        (flux.into(), vec![("map.yaml", &*map.replace(values, "database: true"))], 0),
        (flux.into(), vec![("kustomization.yaml", &*generating), ("values.yaml", values)], 3),
        (application("helm: {values: 'route: {enabled: true}'}"), vec![], 3),
        (application("helm: {parameters: [{name: gateway.name, value: web}]}"), vec![], 3),
        (application("helm: {parameters: [{name: alerts.route.receiver, value: mail}]}"), vec![], 0),
        (
            application("path: shop"),
            vec![("shop/Chart.yaml", "name: shop"), ("shop/values.yaml", "route: {enabled: true}")],
            3,
        ),
        (application("helm: {valueFiles: [values.yaml]}"), vec![("values.yaml", values)], 3),
        (application("helm: {parameters: [{name: 'a.parentRefs[0].name', value: web}]}"), vec![], 3),
        (application("helm: {parameters: [{name: route.enabled, value: 'false'}]}"), vec![], 0),
        (
            application("path: shop"),
            vec![("shop/Chart.yaml", "name: shop"), ("shop/templates/a.yaml", &*template)],
            3,
        ),
    ] {
        let folder = versions("values", &[files, vec![("release.yaml", &*release)]].concat());
        edit(&folder, "release.yaml", ["name: one", "name: two"], code);
        expect(&folder, "test -f new proof.yaml", code.min(1), &[]);
    }
}

#[test]
fn value_files_are_found_from_the_chart_and_by_patterns() {
    let template = ROUTE.replace("app.test", "{{ .Values.host }}");
    for (entry, code) in [("../stages/live.yaml", 3), ("/stages/*.yaml", 3), ("../stages/trial.yaml", 0)] {
        let release = application(&format!("path: shop, helm: {{valueFiles: ['{entry}']}}"));
        let files = [
            ("release.yaml", &*release),
            ("shop/Chart.yaml", "name: shop"),
            ("shop/templates/a.yaml", &*template),
            ("stages/live.yaml", "host: one.test"),
        ];
        edit(&versions("value-files", &files), "stages/live.yaml", ["one", "two"], code);
    }
}

fn application(source: &str) -> String {
    format!(
        "{{apiVersion: argoproj.io/v1alpha1, kind: Application, metadata: {{name: one}}, spec: {{source: {{{source}}}}}}}"
    )
}

#[test]
fn a_patch_can_turn_on_the_route_of_a_chart() {
    let patch = "patches: [{target: {kind: HelmRelease}, patch: '[{op: add, path: /spec/values/metrics/enabled, value: true}]'}]";
    let listed = LISTED.replace(']', ", release.yaml]") + patch;
    let release = RELEASE.replace("route: {", "route: {enabled: false, ");
    let folder = versions("enabled", &[("kustomization.yaml", &listed), ("release.yaml", &release)]);
    edit(&folder, "kustomization.yaml", ["metrics", "backup"], 0);
    edit(&folder, "kustomization.yaml", ["metrics", "route"], 3);
}

#[test]
fn labels_matter_if_a_patch_or_a_service_selects_by_them() {
    let patch = AUDIT.replace("name: office", "labelSelector: tier=public");
    let listed = format!("{LISTED}{patch}\nlabels: [{{pairs: {{tier: private}}}}, {{pairs: {{team: red}}}}]");
    let folder = versions("labels", &[("kustomization.yaml", &listed)]);
    edit(&folder, "kustomization.yaml", ["red", "blue"], 0);
    edit(&folder, "kustomization.yaml", ["private", "public"], 3);
    folder.write("old/kustomization.yaml", [LISTED, "commonLabels: {stage: live}"].concat());
    for (stage, code) in [("live", 0), ("trial", 3)] {
        folder.write("new/kustomization.yaml", format!("{LISTED}commonLabels: {{stage: {stage}}}"));
        expect(&folder, "replay access.log -f new --against old", code, &[]);
    }
}

#[test]
fn a_deployed_folder_outside_the_input_blocks_a_proof() {
    let flux = "{apiVersion: kustomize.toolkit.fluxcd.io/v1, kind: Kustomization, metadata: {name: team}, spec: {path: ./deploy}}";
    let set = "{apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet, metadata: {name: team}, \
               spec: {generators: [{list: {elements: [{at: deploy}]}}], template: {spec: {source: {path: '{{at}}'}}}}}";
    for deployer in [flux, set, &application("path: deploy")] {
        let folder = versions("elsewhere", &[("team.yaml", deployer)]);
        edit(&folder, "team.yaml", ["deploy", "other"], 3);
        edit(&folder, "blog.yaml", ["blog.test", "news.test"], 1);
        expect(&folder, "test -f new request.yaml", 0, &[]);
        expect(&folder, "test -f new proof.yaml", 1, &["not in the input"]);
        expect(&folder, "test -f new proof.yaml --exclude deploy", 0, &[]);
        expect(
            &folder,
            "test -f new/app.yaml -f new/policy.yaml -f new/team.yaml proof.yaml --exclude deploy",
            0,
            &[],
        );
        edit(&folder, "team.yaml", ["metadata: {", "metadata: {labels: {owner: shop}, "], 0);
    }
}

#[test]
fn an_assumed_service_has_no_other_destination() {
    let selecting = SERVICE.replace("{ports", "{selector: {run: shop}, ports");
    let folder = versions("assumed", &[("app.yaml", &[GATEWAY, ROUTE, &selecting].join("---\n"))]);
    edit(&folder, "app.yaml", ["run: shop", "run: admin"], 1);
    folder.write("new/app.yaml", [GATEWAY, ROUTE].join("---\n"));
    expect(&folder, "diff old new --assume Service/default/app", 0, &[]);
}

#[test]
fn skipped_parts_matter_to_a_comparison_only_if_they_change() {
    let ingress = "{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {name: side}, spec: {rules: [{host: one.test}]}}";
    for text in [
        ingress,
        "\0GITCRYPT\0one",
        "$ANSIBLE_VAULT;1.1;AES256\none\n",
        &ROUTE.replace("app.test", "one.test"),
    ] {
        let folder = versions("skipped", &[("a.yaml", text)]);
        edit(&folder, "a.yaml", ["one", "one"], 0);
        edit(&folder, "a.yaml", ["one", "two"], 3);
        edit(&folder, "blog.yaml", ["blog.test", "news.test"], 1);
        expect(&folder, "test -f new request.yaml", 0, &[]);
    }
}

#[test]
fn remote_bases_and_generators_block_a_proof_unless_their_kinds_are_known() {
    let files = [
        ("keys.yaml", "{apiVersion: v1, kind: Secret, metadata: {name: keys}, sops: {mac: a}}"),
        ("ksops.yaml", "{apiVersion: viaduct.ai/v1, kind: ksops, files: [keys.yaml]}"),
    ];
    let folder = versions("remote", &files);
    for (settings, code) in [
        ("bases: ['https://github.com/kubernetes-sigs/gateway-api/config/crd']", 0),
        ("bases: ['https://token@git.test/base']", 1),
        ("generators: [ksops.yaml]", 0),
        ("generators: ['{kind: ksops, files: [other.yaml]}']", 1),
    ] {
        folder.write("new/kustomization.yaml", [LISTED, settings].concat());
        assert!(!expect(&folder, "test -f new --root new proof.yaml", code, &[]).contains("token"));
    }
}

#[test]
fn an_unrelated_broken_object_blocks_no_proof() {
    let guard = POLICY.replace("office", "staff").replace(
        "addresses: {allow: [10.0.0.1]}",
        "authentication: {anyOf: [{basic: {secretRef: {name: gone}}}]}",
    );
    let folder = versions("broken", &[("more.yaml", &guard.replace("name: app", "name: blog"))]);
    expect(&folder, "test -f new proof.yaml", 0, &[]);
    // The broken policy closes a second way to the application, which a cluster with the Secret has.
    let selecting = SERVICE.replace("{ports", "{selector: {run: shop}, ports");
    folder.write("old/z.yaml", [&*selecting, &selecting.replace("app", "blog")].join("---\n"));
    expect(&folder, "test -f old proof.yaml", 1, &["undecided", "gone"]);
    for (name, part) in [("database", "1 of 1 tests passed"), ("blog", "undecided")] {
        folder.write("new/more.yaml", SERVICE.replace("app", name).replace("80", "eighty"));
        expect(&folder, "test -f new proof.yaml", 1, &[part]);
    }
}

#[test]
fn an_edit_below_a_missing_parent_is_undecided() {
    let (route, guard) = (
        ROUTE.replace("app", "team").replace("web", "shared"),
        POLICY.replace("app", "team").replace("office", "staff"),
    );
    let team = [route, SERVICE.replace("app", "team"), guard].join("---\n");
    let folder = versions("parent", &[("team.yaml", &team)]);
    edit(&folder, "team.yaml", ["team.test", "other.test"], 3);
    edit(&folder, "team.yaml", ["10.0.0.1", "10.0.0.2"], 3);
    edit(&folder, "team.yaml", ["[{port: 80}]", "[{port: 80, targetPort: 81}]"], 3);
    edit(&folder, "team.yaml", [&team, ""], 3);
    edit(&folder, "team.yaml", ["metadata: {", "metadata: {labels: {version: two}, "], 0);
    edit(&folder, "app.yaml", ["port: 80, protocol", "port: 81, protocol"], 1);
    let cause = "Gateway default/shared, a parent of HTTPRoute default/team, is not in the input";
    expect(&folder, "lint -f new --open", 3, &[cause]);
    expect(&folder, "test -f new proof.yaml", 1, &[cause]);
    expect(&folder, "test -f new request.yaml", 0, &[]);
    folder.write("new/team.yaml", team.replace("10.0.0.1", "10.0.0.2"));
    expect(&folder, "replay access.log -f new --against old", 3, &[cause]);
    expect(&folder, "diff old new --assume-gateways", 1, &["10.0.0.2"]);
    folder.write("old/shared.yaml", GATEWAY.replace("web", "shared"));
    expect(&folder, "diff old new", 1, &["Gateway default/shared"]);
}

#[test]
fn a_missing_service_blocks_only_the_proofs_that_it_can_reach() {
    let selecting =
        [GATEWAY, ROUTE, &SERVICE.replace("{ports", "{selector: {run: shop}, ports")].join("---\n");
    let route = ROUTE
        .replace("app", "db")
        .replace("db}", "db, namespace: data}")
        .replace("web}", "web, namespace: default}");
    let folder = versions("operated", &[("app.yaml", &selecting), ("blog.yaml", &route)]);
    for (from, code) in [("other", 0), ("data", 1)] {
        let from = format!("{{group: gateway.networking.k8s.io, kind: HTTPRoute, namespace: {from}}}");
        let head = "apiVersion: gateway.networking.k8s.io/v1\nkind: ReferenceGrant\nmetadata: {name: all}";
        folder.write(
            "new/grant.yaml",
            format!("{head}\nspec: {{from: [{from}], to: [{{group: '', kind: Service}}]}}"),
        );
        expect(&folder, "test -f new proof.yaml", code, &[]);
    }
}

#[test]
fn an_ingress_of_another_controller_blocks_a_proof_only_as_a_second_way() {
    for (class, service, code) in
        [("alb", "docs", 0), ("alb", "app", 1), ("nginx", "docs", 1), ("internal", "docs", 1)]
    {
        let spec = format!("{{ingressClassName: {class}, defaultBackend: {{service: {{name: {service}}}}}}}");
        let ingress = format!(
            "{{apiVersion: networking.k8s.io/v1, kind: Ingress, metadata: {{name: side}}, spec: {spec}}}"
        );
        expect(&versions("class", &[("side.yaml", &ingress)]), "test -f new proof.yaml", code, &[]);
    }
}

#[test]
fn a_proof_tests_the_rules_that_it_selects() {
    let folder = versions("covered", &[]);
    folder.write("blog.yaml", "- {request: 'GET http://blog.test/', expect: {protection: open}}");
    expect(&folder, "test -f new blog.yaml proof.yaml", 0, &["2 of 2 rules tested"]);
    expect(&folder, "test -f new request.yaml proof.yaml", 0, &["not tested:\n  default/blog rule 0"]);
}

#[test]
fn pod_templates_decide_nothing_while_a_patch_can_change_their_labels() {
    let selecting = |label: &str| SERVICE.replace("spec: {", &format!("spec: {{selector: {{{label}}}, "));
    let workload = |name: &str, label: &str| {
        let pods = format!("{{metadata: {{labels: {{{label}}}}}, spec: {{containers: [{{name: main}}]}}}}");
        format!(
            "{{apiVersion: apps/v1, kind: Deployment, metadata: {{name: {name}}}, spec: {{template: {pods}}}}}\n"
        )
    };
    let app = [GATEWAY, ROUTE, &selecting("tier: inner"), &workload("app", "tier: inner")].join("---\n");
    let blog = [ROUTE, &selecting("public: always")].join("---\n").replace("app", "blog");
    let blog = format!("{blog}---\n{}", workload("blog", "public: always"));
    let files = [("app.yaml", &*app), ("blog.yaml", &blog), ("kustomization.yaml", LISTED)];
    for (path, is_harmless) in [("spec/replicas", true), ("spec/template/metadata/labels/public", false)] {
        let folder = versions("pods", &files);
        let patch = format!("[{{op: add, path: /{path}, value: always}}]");
        let patches = format!("patches: [{{target: {{kind: Deployment, name: app}}, patch: '{patch}'}}]");
        folder.write("new/kustomization.yaml", format!("{LISTED}{patches}"));
        expect(&folder, "test -f new proof.yaml", (!is_harmless).into(), &[]);
        expect(&folder, "diff old new", if is_harmless { 0 } else { 3 }, &[]);
    }
}
