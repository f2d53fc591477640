//! What Flux and Argo CD may deploy otherwise than it was read leaves a verdict undecided. The rest stays decided.

use postern_support::folder::Folder;

use super::undecided::{POLICY, edit, versions};
use super::{GATEWAY, ROUTE, SERVICE, expect};

const PROOF: &str = "test -f new proof.yaml";

fn flux(spec: &str) -> String {
    format!(
        "apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {{name: all}}\nspec: {{path: guards, {spec}}}\n"
    )
}

fn argo(source: &str) -> String {
    let spec = format!("{{destination: {{}}, source: {{path: guards, {source}}}}}");
    format!("apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {{name: all}}\nspec: {spec}\n")
}

fn release(spec: &str) -> String {
    format!(
        "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {{name: one}}\nspec: {{{spec}}}\n"
    )
}

/// Returns two versions in which a deployer has the folder `guards`, with the policy.
fn deployed(name: &str, deployer: &str) -> Folder {
    versions(name, &[("all.yaml", deployer), ("policy.yaml", ""), ("guards/policy.yaml", POLICY)])
}

/// Returns two versions whose folder `root` has the application and a deployer, and no policy but among these files.
fn rooted(name: &str, deployer: &str, files: &[(&str, &str)]) -> Folder {
    let app = [GATEWAY, ROUTE, SERVICE].join("---\n");
    let moved = [
        ("app.yaml", ""),
        ("blog.yaml", ""),
        ("policy.yaml", ""),
        ("root/app.yaml", &app),
        ("root/all.yaml", deployer),
    ];
    versions(name, &[&moved, files].concat())
}

/// Asserts that the new version leaves a proof and a comparison undecided for this reason, or both decided without one.
#[track_caller]
fn expect_gap(folder: &Folder, reason: Option<&str>) {
    expect(folder, PROOF, reason.map_or(0, |_| 1), reason.as_slice());
    expect(folder, "diff old new", reason.map_or(0, |_| 3), reason.as_slice());
    expect(folder, "diff new new", 0, &[]);
}

#[test]
fn a_field_counts_unless_it_is_known_to_be_harmless() {
    let marked = |pair: &str| argo("").replace("name: all", &format!("name: all, annotations: {{{pair}}}"));
    for (old, new, reason) in [
        (flux(""), flux("interval: 5m, prune: true, suspend: false"), None),
        (
            flux(""),
            flux("invented: true"),
            Some("`spec.invented` of Kustomization all in `new/all.yaml` is not applied: pass"),
        ),
        (argo(""), marked("argocd.argoproj.io/sync-wave: one"), None),
        (
            argo(""),
            marked("argocd.argoproj.io/hook: Skip"),
            Some("`argocd.argoproj.io/hook` of Application all"),
        ),
        (argo(""), argo("plugin: {}"), Some("`argocd app manifests`")),
        (argo(""), argo("directory: {jsonnet: {}, exclude: '*.md', include: '{*.yaml,*.json}'}"), None),
        (argo(""), argo("directory: {exclude: 'p[o]l?cy.*'}"), Some("may leave out `policy.yaml`")),
        (argo(""), argo("directory: {include: '*.json'}"), Some("may leave out `policy.yaml`")),
        (argo(""), argo("directory: {include: '[a'}"), Some("may leave out `policy.yaml`")),
    ] {
        let folder = deployed("fields", &old);
        folder.write("new/all.yaml", new);
        expect_gap(&folder, reason);
    }
}

#[test]
fn files_that_are_not_read_count_if_the_deployer_reads_them() {
    let images = "{kustomize: {images: [app:2]}, helm: {parameters: [{name: image.tag, value: two}]}}";
    let skipped =
        POLICY.replace("office}", "office, annotations: {kustomize.toolkit.fluxcd.io/ssa: Ignore}}");
    let source = |list: &str| {
        format!(
            "{{apiVersion: source.toolkit.fluxcd.io/v1, kind: GitRepository, metadata: {{name: own}}, spec: {{ignore: '{list}'}}}}"
        )
    };
    let (flux, argo) = (flux("sourceRef: {kind: GitRepository, name: own}"), argo(""));
    for (deployer, file, text, reason) in [
        (&flux, ".sourceignore", "# docs\n*.md\n/policy.yaml\n", None),
        (&flux, ".sourceignore", "/*\n!/guards/\n", None),
        (&flux, ".sourceignore", "/*\n!/guards/\npolicy.yaml\n", Some("may leave out `guards/policy.yaml`")),
        (&flux, "guards/.sourceignore", "**/*.yaml", Some("may leave out `policy.yaml`")),
        (&flux, "source.yaml", &source("docs/"), None),
        (&flux, "source.yaml", &source("guards/"), Some("`spec.ignore` in `new/source.yaml`")),
        (&flux, "guards/.old/route.yaml", ROUTE, Some("has `.old/route.yaml`, which is not read")),
        (&flux, "guards/.gitops/route.yaml", ROUTE, Some("has `.gitops/route.yaml`, which is not read")),
        (
            &flux,
            "guards/policy.yaml",
            &skipped.replace("Ignore", "IfNotPresent"),
            Some("may leave out AccessPolicy"),
        ),
        (&flux, "guards/policy.yaml", &skipped.replace("Ignore", "Merge"), None),
        (&flux, "guards/.yamllint.yaml", "extends: default", None),
        (&flux, "guards/policy.yaml", &skipped, Some("may leave out AccessPolicy default/office")),
        (&argo, ".sourceignore", "policy.yaml", None),
        (&argo, "guards/.old/route.yaml", ROUTE, None),
        (&argo, "guards/Chart.yaml", "name: guards", Some("may leave out `policy.yaml`")),
        (&argo, "guards/route.jsonnet", "{}", Some("has `route.jsonnet`")),
        (&argo, "guards/.argocd-source-all.yaml", images, None),
        (
            &argo,
            "guards/.argocd-source.yaml",
            &images.replace("image.tag", "office"),
            Some("has `.argocd-source.yaml`"),
        ),
        (
            &argo,
            "guards/policy.yaml",
            &format!("# +argocd:skip-file-rendering\n{POLICY}"),
            Some("skip-file-rendering"),
        ),
    ] {
        let folder = deployed("files", deployer);
        ["old", "new"].iter().for_each(|version| folder.write(&format!("{version}/source.yaml"), source("")));
        folder.write(&format!("new/{file}"), text);
        expect_gap(&folder, reason);
    }
}

#[test]
fn no_proof_rests_on_a_policy_that_is_not_deployed() {
    for (deployer, file, is_deployed) in [
        (flux(""), "guards/more/policy.yml", true),
        (flux(""), "guards/policy.json", false),
        (flux(""), "other/policy.yaml", false),
        (argo("directory: {recurse: true}"), "guards/more/policy.yaml", true),
        (argo(""), "guards/more/policy.yaml", false),
        (argo(""), "other/policy.yaml", false),
        (argo(""), "guards/policy.YAML", false),
    ] {
        let folder = deployed("moved", &deployer);
        folder.write("new/guards/policy.yaml", "");
        folder.write(&format!("new/{file}"), POLICY);
        expect(&folder, PROOF, (!is_deployed).into(), &[]);
        expect(&folder, "diff old new", if is_deployed { 0 } else { 3 }, &[]);
    }
    for (deployer, file, is_deployed) in [
        (flux(""), "more/policy.yaml", true),
        (flux(""), "policy.json", false),
        (argo("directory: {recurse: true}"), "more/policy.yaml", true),
        (argo(""), "more/policy.yaml", false),
    ] {
        let folder =
            versions("top", &[("all.yaml", &deployer.replace("guards", ".")), ("policy.yaml", POLICY)]);
        folder.write("new/policy.yaml", "");
        folder.write(&format!("new/{file}"), POLICY);
        expect(&folder, PROOF, (!is_deployed).into(), &[]);
    }
    edit(&deployed("removed", &flux("")), "all.yaml", [&flux(""), ""], 3);
}

#[test]
fn directory_settings_turn_off_the_kustomization_of_an_application() {
    for (directory, reason) in
        [("recurse: false", None), ("recurse: true", Some("`spec.source.directory` of Application all"))]
    {
        let files =
            [("guards/policy.yaml", POLICY), ("guards/kustomization.yaml", "resources: [policy.yaml]")];
        let folder = rooted("directory", &argo(&format!("directory: {{{directory}}}")), &files);
        expect(&folder, &format!("{PROOF} --root new/root"), reason.map_or(0, |_| 1), reason.as_slice());
    }
}

#[test]
fn only_argo_deploys_a_link() {
    for (deployer, reason) in [(argo(""), None), (flux(""), Some("may leave out `policy.yaml`"))] {
        let folder = deployed("link", &deployer);
        let file = folder.0.join("new/guards/policy.yaml");
        std::fs::rename(&file, file.with_extension("txt")).expect("the file is there");
        std::os::unix::fs::symlink("policy.txt", file).expect("a link");
        expect_gap(&folder, reason);
    }
}

#[test]
fn another_source_or_cluster_is_an_undecided_change() {
    let folder = deployed("argo-source", &argo("repoURL: 'https://git.test/own', targetRevision: main"));
    expect(&folder, PROOF, 0, &[]);
    edit(&folder, "all.yaml", ["https://git.test/own", "git@git.test:own.git"], 0);
    edit(&folder, "all.yaml", ["name: all", "name: renamed"], 0);
    edit(&folder, "all.yaml", ["/own", "/fork"], 3);
    edit(&folder, "all.yaml", ["main", "v1"], 3);
    edit(&folder, "all.yaml", ["destination: {}", "destination: {name: other}"], 3);
    edit(&folder, "all.yaml", ["spec: {", "spec: {ignoreDifferences: [{kind: Deployment}], "], 0);
    edit(&folder, "all.yaml", ["spec: {", "spec: {ignoreDifferences: [{kind: AccessPolicy}], "], 3);
    folder.write(
        "new/more.yaml",
        argo("targetRevision: main").replace("all", "more").replace("guards", "jobs"),
    );
    folder.write("new/jobs/job.yaml", "{apiVersion: batch/v1, kind: Job, metadata: {name: one}}");
    expect(&folder, "diff old new", 0, &[]);
    let source = "---\n{apiVersion: source.toolkit.fluxcd.io/v1, kind: GitRepository, metadata: {name: own}, \
                  spec: {interval: 1m, ref: {branch: main}}}";
    let folder = deployed("flux-source", &(flux("sourceRef: {kind: GitRepository, name: own}") + source));
    edit(&folder, "all.yaml", ["1m", "5m"], 0);
    edit(&folder, "all.yaml", ["name: own", "name: renamed"], 0);
    edit(&folder, "all.yaml", ["branch: main", "tag: v1"], 3);
    edit(&folder, "all.yaml", ["interval: 1m", "sparseCheckout: [apps]"], 3);
    edit(&folder, "all.yaml", ["path: guards", "path: guards, suspend: true"], 3);
}

#[test]
fn root_keeps_the_charts_that_its_releases_install() {
    let template = ROUTE.replace("app.test", "{{ .Values.host }}");
    for (chart, code) in [("./charts/shop", 3), ("database", 0)] {
        let release = release(&format!("chart: {{spec: {{chart: {chart}}}}}, values: {{office: true}}"));
        let application = [GATEWAY, ROUTE, SERVICE, POLICY, &release].join("---\n");
        let files = [
            ("live/all.yaml", &*application),
            ("charts/shop/Chart.yaml", "name: shop"),
            ("charts/shop/templates/a.yaml", &template),
        ];
        let folder = versions("root", &files);
        expect(&folder, &format!("{PROOF} --root live"), code.min(1), &[]);
        folder.write("new/live/all.yaml", application.replace("office: true", "office: false"));
        expect(&folder, "diff old new --root live", code, &[]);
        folder.write("new/live/all.yaml", application);
        folder.write("new/charts/shop/templates/_names.tpl", "{{ define \"host\" }}");
        expect(&folder, "diff old new --root live", code, &[]);
    }
}

#[test]
fn values_count_unless_they_are_read_and_have_no_route() {
    let secret = |values: &str| {
        format!(
            "---\n{{apiVersion: v1, kind: Secret, metadata: {{name: values}}, stringData: {{values.yaml: '{values}'}}}}"
        )
    };
    let from = |more: &str| release(&format!("valuesFrom: [{{kind: Secret, name: values, {more}}}]"));
    let of_argo =
        |helm: &str| argo(&format!("chart: database, helm: {{{helm}}}")).replace("path: guards, ", "");
    for (text, reason) in [
        (release("values: {replicas: 2}, kubeConfig: {secretRef: {name: other}}"), None),
        (from("") + &secret("replicas: 2"), None),
        (from("targetPath: auth.password"), None),
        (from("") + &secret("route: {enabled: true}"), Some("are not rendered")),
        (
            from("") + &secret("ENC[AES256_GCM,data:abc]"),
            Some("names Secret values, whose values are not read"),
        ),
        (from("optional: true"), Some("names Secret values, whose values are not read")),
        (of_argo("valueFiles: [$other/values.yaml]"), Some("names a file that is not in the input")),
        (of_argo("valueFiles: [$other/values.yaml], ignoreMissingValueFiles: true"), None),
    ] {
        let folder = versions("unread-values", &[]);
        folder.write("new/release.yaml", text);
        expect_gap(&folder, reason);
    }
}

#[test]
fn a_missing_source_of_variables_overrides_only_earlier_ones() {
    let policy = POLICY.replace("spec: {", "spec: {mode: '${MODE}', ");
    let map = "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {MODE: Enforce}}";
    let (read, missing) = ("{kind: ConfigMap, name: settings}", "{kind: Secret, name: missing}");
    for (first, last, code) in [(missing, read, 0), (read, missing, 1)] {
        let from = flux(&format!("postBuild: {{substituteFrom: [{first}, {last}]}}"));
        let files = [("guards/policy.yaml", &*policy), ("root/map.yaml", map)];
        expect(&rooted("overridden", &from, &files), &format!("{PROOF} --root new/root"), code, &[]);
    }
}

#[test]
fn a_default_does_not_replace_a_variable_that_was_not_read() {
    let policy = POLICY.replace("spec: {", "spec: {mode: '${MODE:=Enforce}', ");
    let from = flux("postBuild: {substituteFrom: [{kind: Secret, name: settings}]}");
    let secret = |key: &str| {
        format!(
            "{{apiVersion: v1, kind: Secret, metadata: {{name: settings}}, stringData: {{{key}: Audit}}}}"
        )
    };
    let reason = Some("`${MODE}` in `new/guards/policy.yaml` may come from a `substituteFrom`");
    for (text, reason) in [(secret("OTHER"), None), (secret("MODE"), reason), (String::new(), reason)] {
        let files = [("guards/policy.yaml", &*policy), ("root/secret.yaml", &secret("OTHER"))];
        let folder = rooted("variables", &from, &files);
        folder.write("new/root/secret.yaml", text);
        expect(&folder, &format!("{PROOF} --root new/root"), reason.map_or(0, |_| 1), reason.as_slice());
        expect(&folder, "diff old new", reason.map_or(0, |_| 3), reason.as_slice());
        expect(&folder, &format!("{PROOF} --root new/root --var MODE=Enforce"), 0, &[]);
    }
}

#[test]
fn a_generator_that_is_not_evaluated_matters_only_where_its_parameters_do() {
    for (source, reason) in [
        ("path: guards", None),
        ("path: guards, targetRevision: \"{{branch}}\"", Some("`argocd appset generate`")),
        ("path: \"clusters/{{name}}\"", Some("`argocd appset generate`")),
    ] {
        let set = format!(
            "{{apiVersion: argoproj.io/v1alpha1, kind: ApplicationSet, metadata: {{name: all}}, spec: {{generators: [{{clusters: {{}}}}], \
             template: {{metadata: {{name: '{{{{name}}}}'}}, spec: {{destination: {{server: '{{{{server}}}}'}}, source: {{{source}}}}}}}}}}}"
        );
        let folder = deployed("generators", &set);
        for options in ["", "--render"] {
            expect(&folder, &format!("{PROOF} {options}"), reason.map_or(0, |_| 1), reason.as_slice());
            expect(&folder, &format!("test -f new request.yaml {options}"), 0, &[]);
        }
        edit(&folder, "all.yaml", ["clusters: {}", "clusters: {selector: {matchLabels: {stage: live}}}"], 3);
    }
}
