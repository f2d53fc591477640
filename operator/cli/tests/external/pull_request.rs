//! Runs the step of the guide's workflow on a merge commit, as GitHub does. Needs bash, git, Helm and Kustomize.

use std::collections::BTreeMap;
use std::fs;
use std::process::{Command, Output};

use postern_support::folder::Folder;
use postern_support::run::{changed, program};
use serde::Deserialize;
use serde::de::DeserializeOwned;

use crate::render::PATH;

const POLICY: &str = "
apiVersion: postern.dev/v1alpha1
kind: AccessPolicy
metadata: {name: office, namespace: cafe}
spec:
  targetRefs: [{group: gateway.networking.k8s.io, kind: HTTPRoute, name: orders}]
  addresses: {allow: [192.0.2.0/24]}
";
const PATCHED: &str = "
resources: [cafe.yaml, policy.yaml]
patches: [{target: {kind: AccessPolicy}, patch: '[{\"op\": \"add\", \"path\": \"/spec/mode\", \"value\": \"Enforce\"}]'}]
";
const TESTS: &str = "- {every: {backend: cafe/orders}, expect: {protection: restricted}}";
const DATA: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/external/pull_requests");

/// A repository of `bases.yaml`, which explains the fields.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Base {
    copies: BTreeMap<String, Vec<String>>,
    folder: String,
    arguments: String,
    #[serde(default)]
    shared: BTreeMap<String, String>,
}

/// A pull request of `cases.yaml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Case {
    name: String,
    base: String,
    harmful: bool,
    reason: String,
    edit: String,
}

/// What a job shows.
struct Job {
    has_passed: bool,
    summary: String,
    log: String,
}

/// The guide's workflow.
struct Workflow {
    depth: u64,
    step: String,
}

impl Workflow {
    fn of_guide() -> Self {
        let guide = fs::read_to_string("../../docs/guides/changes.md").expect("the guide is there");
        let workflow =
            guide.split("```").find_map(|block| block.strip_prefix("yaml\n# .github/")).expect("a workflow");
        let workflow: serde_json::Value = serde_saphyr::from_str(&format!("#{workflow}")).expect("YAML");
        let steps = workflow["jobs"]["routes"]["steps"].as_array().expect("steps");
        let step = steps.last().and_then(|step| step["run"].as_str()).expect("a script");
        Self { depth: steps[0]["with"]["fetch-depth"].as_u64().expect("a depth"), step: step.to_owned() }
    }

    /// Runs the job for a pull request that runs a command in the repository `origin` of the folder.
    fn run(&self, folder: &Folder, edit: &str) -> Job {
        let depth = self.depth;
        let merge = format!(
            r#"cd origin; git init -qb main; git config user.name test; git config user.email test@example.com
            git add -A; git commit -qm base; git switch -qc edit
            ({edit}
            )
            git add -A; git commit -qm edit --allow-empty; git switch -q main; git merge -q --no-ff -m merge edit
            git clone -q --depth {depth} "file://$PWD" ../checkout
            git -C ../checkout remote set-url origin https://git.example.com/shop/deploy.git"#
        );
        let merged = bash(folder, &merge);
        assert!(merged.status.success(), "{edit}: {merged:?}");
        let output = bash(folder, &format!("cd checkout\n{}", self.step));
        let summary =
            fs::read_to_string(folder.0.join("summary.md")).unwrap_or_else(|_| panic!("{output:?}"));
        let log = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        Job { has_passed: output.status.success(), summary, log }
    }
}

impl Base {
    /// Runs the guide's workflow, with this repository's folder and arguments, for a pull request.
    fn review(&self, name: &str, edit: &str) -> Job {
        let folder = Folder::with(&format!("pull-request-{name}"), &[]);
        let mut script = String::from("mkdir origin; cp \"$DATA/parts/tests.yaml\" origin\n");
        for (place, parts) in &self.copies {
            script.extend(
                parts.iter().map(|part| {
                    format!("mkdir -p origin/{place}; cp -R \"$DATA/{part}/.\" origin/{place}\n")
                }),
            );
        }
        if !self.shared.is_empty() {
            script.push_str("cp -R \"$DATA/parts/edge\" platform");
        }
        let copied = bash(&folder, &script);
        assert!(copied.status.success(), "{name}: {copied:?}");

        let mut workflow = Workflow::of_guide();
        // Only the repositories that need it are rendered, so that no remote chart is downloaded.
        workflow.step = workflow.step.replace("k8s", &self.folder).replace(" --render", "");
        for command in ["diff", "lint", "test"] {
            let start = format!("postern {command} ");
            let shared = self.shared.get(command).map_or("", String::as_str);
            workflow.step = workflow.step.replace(&start, &format!("{start}{} {shared} ", self.arguments));
        }
        workflow.run(&folder, edit)
    }
}

fn bash(folder: &Folder, script: &str) -> Output {
    let program = program();
    let programs = program.parent().expect("it is in a folder");
    Command::new("bash")
        .args(["-ec", script])
        .current_dir(&folder.0)
        .env("PATH", format!("{}:{}", programs.display(), *PATH))
        .env("DATA", DATA)
        .env("GIT_CONFIG_GLOBAL", "/dev/null")
        .env("GITHUB_STEP_SUMMARY", folder.0.join("summary.md"))
        .output()
        .expect("bash is there")
}

fn read<T: DeserializeOwned>(file: &str) -> T {
    let text = fs::read_to_string(format!("{DATA}/{file}")).expect("the file is there");
    serde_saphyr::from_str(&text).unwrap_or_else(|error| panic!("{file}: {error}"))
}

#[test]
fn the_workflow_reports_changes_and_fails_for_mistakes() {
    let cafe = changed("../../../../docs/quickstart.yaml", &[]);
    for (edit, passes, start) in [
        ("true", true, "no request changes"),
        ("sed -i 's/weight: 90/weight: 50/' cafe.yaml", true, "## Changes (1)"),
        (
            "sed -i 's/weight: 90/weight: 50/' cafe.yaml; sed -i s/Enforce/Audit/ kustomization.yaml",
            false,
            "## Protection may be lost (1)",
        ),
        ("sed -i s/allow:/alow:/ policy.yaml", false, "**Some manifests are invalid"),
    ] {
        let files = [
            ("origin/k8s/cafe.yaml", cafe.as_str()),
            ("origin/k8s/policy.yaml", POLICY),
            ("origin/k8s/kustomization.yaml", PATCHED),
            ("origin/tests.yaml", TESTS),
        ];
        let folder = Folder::with("pull-request", &files);
        let Job { has_passed, summary, .. } = Workflow::of_guide().run(&folder, &format!("cd k8s; {edit}"));
        assert!(has_passed == passes && summary.starts_with(start), "{edit}: {has_passed}: {summary}");
    }
}

#[test]
#[expect(clippy::print_stdout, reason = "the names are a result of the test")]
fn the_workflow_stops_harmful_pull_requests_and_passes_harmless_ones() {
    let (bases, cases): (BTreeMap<String, Base>, Vec<Case>) = (read("bases.yaml"), read("cases.yaml"));
    assert_eq!((cases.len(), cases.iter().filter(|case| case.harmful).count()), (60, 30));
    for (name, base) in &bases {
        let job = base.review(name, "true");
        assert!(job.has_passed, "{name} fails without an edit:\n{}{}", job.summary, job.log);
    }
    let (mut passed, mut failed) = (Vec::new(), Vec::new());
    for Case { name, base, harmful, reason, edit } in &cases {
        // An edit that changes nothing is a mistake in the case.
        let edit = format!("{edit}\ngit status --porcelain | grep -q .");
        let job = bases[base].review(name, &edit);
        if job.has_passed == *harmful {
            println!("{base}/{name}: {reason}\n{}{}", job.summary, job.log);
            let names = if *harmful { &mut passed } else { &mut failed };
            names.push(name);
        }
    }
    let score = format!("harmful, but passed: {passed:?}\nharmless, but failed: {failed:?}");
    println!("{score}");
    assert!(passed.is_empty() && failed.len() <= 2, "{score}");
}
